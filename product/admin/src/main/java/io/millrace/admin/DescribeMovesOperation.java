package io.millrace.admin;

import io.millrace.api.admin.DescribeMovesCall;
import io.millrace.api.admin.DescribeMovesCall.Plans;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Reports the progress of drains and rebalances. */
public record DescribeMovesOperation(MetadataLog metadata) implements Operation<Empty, DescribeMovesCall.Plans> {
    @Override
    public OperationType<Empty, Plans> type() {
        return DescribeMovesCall.TYPE;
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
    public CompletableFuture<Plans> run(OperationContext context, Empty request) {
        return CompletableFuture.completedFuture(Plans.of(metadata.image()));
    }
}
