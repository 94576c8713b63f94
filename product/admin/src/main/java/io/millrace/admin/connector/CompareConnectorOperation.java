package io.millrace.admin.connector;

import io.millrace.api.connector.ConnectorComparison;
import io.millrace.api.connector.ConnectorComparison.Request;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Lets the workers compare values that they hide. That tells if a guess of a password is right, so it is authorised and audited like a change. */
public record CompareConnectorOperation(WorkerRequests requests) implements Operation<Request, ConnectorComparison> {
    @Override
    public OperationType<Request, ConnectorComparison> type() {
        return ConnectorComparison.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of(request.toString());
    }

    @Override
    public CompletableFuture<ConnectorComparison> run(OperationContext context, Request request) {
        String body = RecordJson.write(request);
        return CompletableFuture.completedFuture(RecordJson.read(
                ConnectorComparison.class,
                requests.send(request.workers(), () -> WorkerRequests.call("GET", ConnectorComparison.PATH, body))));
    }
}
