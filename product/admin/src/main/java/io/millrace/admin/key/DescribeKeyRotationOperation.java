package io.millrace.admin.key;

import io.millrace.api.admin.KeyRotationCalls;
import io.millrace.api.admin.KeyRotationCalls.Status;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Describes the latest rotation of the cluster key. */
public record DescribeKeyRotationOperation(LocalKeys keys) implements Operation<Empty, Status> {
    @Override
    public OperationType<Empty, Status> type() {
        return KeyRotationCalls.DESCRIBE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.DESCRIBE);
    }

    @Override
    public List<String> audited(Empty request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Status> run(OperationContext context, Empty request) {
        return CommandResults.latestImage(keys.metadata()).thenApply(_ -> keys.status());
    }
}
