package io.millrace.admin.connector;

import io.millrace.api.connector.ConnectorOffsets;
import io.millrace.api.connector.ConnectorOffsets.Request;
import io.millrace.api.connector.WorkerCall;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Asks the workers for the offsets of a connector. Those of a source can repeat its configuration, so they need the same permission. */
public record DescribeConnectorOffsetsOperation(WorkerRequests requests)
        implements Operation<Request, ConnectorOffsets> {
    @Override
    public OperationType<Request, ConnectorOffsets> type() {
        return ConnectorOffsets.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.DESCRIBE_CONFIGS);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<ConnectorOffsets> run(OperationContext context, Request request) {
        String path = WorkerRequests.path(request.name()) + "/offsets";
        return CompletableFuture.completedFuture(
                new ConnectorOffsets(requests.send(request.workers(), () -> WorkerCall.of("GET", path, Map.of(), ""))));
    }
}
