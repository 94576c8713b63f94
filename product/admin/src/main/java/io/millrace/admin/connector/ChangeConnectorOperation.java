package io.millrace.admin.connector;

import io.millrace.api.connector.ConnectorChange;
import io.millrace.api.connector.WorkerCall;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Passes a change to the leader of a group of workers, and waits for its reply. A connector runs code, so this takes an administrator. */
public final class ChangeConnectorOperation implements Operation<ConnectorChange, Empty> {
    private final WorkerRequests requests;

    public ChangeConnectorOperation(WorkerRequests requests) {
        this.requests = requests;
    }

    @Override
    public OperationType<ConnectorChange, Empty> type() {
        return ConnectorChange.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(ConnectorChange change) {
        return List.of(change.toString());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, ConnectorChange change) {
        var _ = requests.send(change.workers(), () -> call(change));
        return CompletableFuture.completedFuture(context.changed("connector", change.name(), change.action()));
    }

    /** The worker must not forward the call: it has no login with which another worker would accept it. */
    private static WorkerCall call(ConnectorChange change) {
        String path = WorkerRequests.path(change.name());
        return switch (change.action()) {
            case ConnectorChange.CREATE ->
                WorkerRequests.call(
                        "POST",
                        "connectors?forward=false",
                        RecordJson.write(Map.of("name", change.name(), "config", change.config())));
            case ConnectorChange.REPLACE ->
                WorkerRequests.call("PUT", path + "/config?forward=false", RecordJson.write(change.config()));
            case ConnectorChange.PAUSE, ConnectorChange.RESUME ->
                WorkerRequests.call("PUT", path + '/' + change.action(), "");
            case ConnectorChange.STOP -> WorkerRequests.call("PUT", path + "/stop?forward=false", "");
            case ConnectorChange.RESET -> WorkerRequests.call("DELETE", path + "/offsets?forward=false", "");
            case ConnectorChange.RESTART ->
                WorkerRequests.call("POST", path + "/restart?includeTasks=true&forward=false", "");
            case ConnectorChange.DELETE -> WorkerRequests.call("DELETE", path + "?forward=false", "");
            default -> throw new InvalidRequestException("There is no action '" + change.action() + "' for connectors");
        };
    }
}
