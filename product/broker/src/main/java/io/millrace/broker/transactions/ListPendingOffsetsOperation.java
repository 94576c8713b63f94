package io.millrace.broker.transactions;

import io.millrace.api.standby.ListPendingOffsetsCall;
import io.millrace.api.standby.ListPendingOffsetsCall.PendingOffset;
import io.millrace.api.standby.ListPendingOffsetsCall.Request;
import io.millrace.api.standby.ListPendingOffsetsCall.Result;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.internals.Topic;

/** Serves {@link ListPendingOffsetsCall} on the leader of the shard. */
public record ListPendingOffsetsOperation(MetadataLog metadata, GroupCoordinator groups)
        implements Operation<Request, Result> {
    @Override
    public OperationType<Request, Result> type() {
        return ListPendingOffsetsCall.TYPE;
    }

    /** It shows all groups, as a cut does. */
    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public Place<Result> place(OperationContext context, Request request) {
        return new Place.Broker<>(leader(metadata.image(), request.shard()));
    }

    /** @throws CoordinatorNotAvailableException if the shard does not exist, or has no leader */
    public static int leader(ClusterImage image, int shard) {
        return image.topic(Topic.GROUP_METADATA_TOPIC_NAME)
                .filter(topic -> topic.hasPartition(shard))
                .map(topic -> topic.partitions().get(shard).leader())
                .filter(leader -> leader >= 0)
                .orElseThrow(() -> new CoordinatorNotAvailableException(
                        Topic.GROUP_METADATA_TOPIC_NAME + '-' + shard + " has no leader"));
    }

    @Override
    public CompletableFuture<Result> run(OperationContext context, Request request) {
        return groups.pendingOffsets(request.shard(), Set.copyOf(request.producerIds()))
                .thenApply(offsets -> new Result(offsets.stream()
                        .map(each -> new PendingOffset(
                                each.producerId(),
                                each.key().group(),
                                each.key().topic()))
                        .distinct()
                        .toList()));
    }
}
