package io.millrace.broker.api.topics;

import io.millrace.api.admin.ReassignCall;
import io.millrace.api.admin.ReassignCall.Request;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.CommandResult.PartitionResult;
import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Starts reassignments that a command has planned. Unlike AlterPartitionReassignments it pins nothing, because the user has not chosen the
 * brokers. It skips partitions that no longer exist.
 */
public record ReassignOperation(MetadataLog metadata) implements Operation<Request, Empty> {
    private static final int TIMEOUT_MS = 30_000;

    @Override
    public OperationType<Request, Empty> type() {
        return ReassignCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Request request) {
        return request.targets().stream()
                .map(target -> "topic " + target.topic())
                .distinct()
                .toList();
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        List<ReplicaTarget> targets = request.targets().stream()
                .map(target -> new ReplicaTarget(target.topic(), target.partition(), target.replicas()))
                .toList();
        return new AlterPartitionReassignmentsHandler(metadata)
                .reassign(new AlterReassignments(targets, true, false), TIMEOUT_MS)
                .thenApply(result -> report(context, result));
    }

    private static Empty report(OperationContext context, CommandResult result) {
        if (!(result instanceof PartitionResults all)) {
            throw CommandResults.toError(result).exception();
        }
        all.results().stream()
                .filter(each -> each.error() == Errors.NONE)
                .forEach(each -> context.changed("topic", each.topic(), "reassigned partition " + each.partition()));
        for (PartitionResult each : all.results()) {
            if (each.error() != Errors.NONE && each.error() != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                throw each.error().exception(each.message());
            }
        }
        return new Empty();
    }
}
