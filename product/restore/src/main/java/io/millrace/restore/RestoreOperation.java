package io.millrace.restore;

import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.LatestOffsets;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.InheritRemoteLogs;
import io.millrace.metadata.MetadataCommand.InheritedLog;
import io.millrace.metadata.MetadataCommand.RecordOrigin;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.protocol.operation.OperationType;
import io.millrace.remote.restore.RestoreCall;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Records the restore point that a cluster comes from, and gives its empty partitions the remote segments of that point. */
public record RestoreOperation(MetadataLog metadata, LatestOffsets ends)
        implements Operation<RestoreCall, Optional<RestoreOrigin>> {
    @Override
    public OperationType<RestoreCall, Optional<RestoreOrigin>> type() {
        return RestoreCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(RestoreCall request) {
        return switch (request.validateOnly() ? null : request.command().orElse(null)) {
            case RecordOrigin(RestoreOrigin origin) ->
                List.of("cluster from point " + origin.point() + " of " + origin.clusterId());
            case InheritRemoteLogs inherit ->
                inherit.logs().stream()
                        .map(InheritedLog::topicId)
                        .distinct()
                        .map(id -> "topic " + metadata.image().topicNames().getOrDefault(id, "id " + id))
                        .toList();
            case null, default -> List.of();
        };
    }

    @Override
    public CompletableFuture<Optional<RestoreOrigin>> run(OperationContext context, RestoreCall request) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        return request.command()
                .map(command -> change(context, image, command, request.validateOnly()))
                .orElse(CompletableFuture.completedFuture(null))
                .thenApply(_ -> metadata.image().remote().restorePoints().origin());
    }

    private CompletableFuture<Void> change(
            OperationContext context, ClusterImage image, MetadataCommand command, boolean validateOnly) {
        if (!(command instanceof RecordOrigin || command instanceof InheritRemoteLogs)) {
            throw new InvalidRequestException(
                    "A restore cannot send " + command.getClass().getSimpleName());
        }
        if (validateOnly) {
            ApiError error = CommandResults.toError(
                    CommandProcessor.apply(image, command).result());
            return error.isFailure()
                    ? CompletableFuture.failedFuture(error.exception())
                    : CompletableFuture.completedFuture(null);
        }
        if (command instanceof RecordOrigin) {
            return context.submit(command);
        }
        List<InheritedLog> logs = ((InheritRemoteLogs) command)
                .logs().stream().filter(log -> !isInherited(image, log)).toList();
        List<TopicPartition> partitions =
                logs.stream().map(log -> partition(image, log)).toList();
        return ends.of(partitions).thenCompose(latest -> {
            latest.forEach(RestoreOperation::requireEmpty);
            return context.submit(new InheritRemoteLogs(logs));
        });
    }

    /** Retention may have shortened the log since an earlier run of the command. */
    private static boolean isInherited(ClusterImage image, InheritedLog inherited) {
        return image.remote()
                .log(inherited.topicId(), inherited.partition())
                .filter(log ->
                        log.endOffset() == inherited.log().endOffset() && log.inheritedBytes() == log.sizeInBytes())
                .isPresent();
    }

    private static TopicPartition partition(ClusterImage image, InheritedLog inherited) {
        if (inherited.log().manifest().startsWith(image.clusterId() + "/")) {
            throw new InvalidRequestException(
                    "A cluster cannot inherit its own object " + inherited.log().manifest());
        }
        return image.topic(inherited.topicId())
                .map(topic -> new TopicPartition(topic.name(), inherited.partition()))
                .orElseThrow(() -> Errors.UNKNOWN_TOPIC_ID.exception("No topic has the id " + inherited.topicId()));
    }

    private static void requireEmpty(TopicPartition partition, LatestOffsets.Latest latest) {
        if (latest.error() != Errors.NONE) {
            throw latest.error().exception(partition + ": " + latest.error().message());
        }
        if (latest.offset() != 0) {
            throw new InvalidRequestException(
                    partition + " already has records. Delete the topic, and run the command again");
        }
    }
}
