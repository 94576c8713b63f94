package io.millrace.admin.connector;

import io.millrace.api.connector.ConnectorClasses;
import io.millrace.api.connector.ConnectorClasses.Request;
import io.millrace.api.connector.WorkerCall;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Asks the workers for their connector classes. It needs the same permission as in their REST API. */
public record ListConnectorClassesOperation(WorkerRequests requests) implements Operation<Request, ConnectorClasses> {
    @Override
    public OperationType<Request, ConnectorClasses> type() {
        return ConnectorClasses.TYPE;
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
    public CompletableFuture<ConnectorClasses> run(OperationContext context, Request request) {
        return CompletableFuture.completedFuture(ConnectorClasses.parse(
                requests.send(request.workers(), () -> WorkerCall.of("GET", "connector-plugins", Map.of(), ""))));
    }
}
