package io.millrace.admin.connector;

import io.millrace.api.connector.ConnectorChange;
import io.millrace.api.connector.WorkerCall;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.UntrustedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes a change to the leader of a group of workers, and waits for its reply. A connector runs code, so this takes an administrator. */
public final class ChangeConnectorOperation implements Operation<ConnectorChange, Empty> {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeConnectorOperation.class);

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
        boolean replaces = change.action().equals(ConnectorChange.REPLACE);
        Optional<Map<String, String>> before = replaces ? shownConfig(change) : Optional.empty();
        var _ = requests.send(change.workers(), () -> call(change));
        List<String> settings = before.flatMap(
                        old -> shownConfig(change).map(now -> differences(old, now, change.config())))
                .orElse(List.of());
        (settings.isEmpty() ? List.of(change.action()) : settings)
                .forEach(line -> context.changed("connector", change.name(), line));
        return CompletableFuture.completedFuture(new Empty());
    }

    /** The configuration in the latest report, which hides secrets. A worker reports before it replies. */
    private Optional<Map<String, String>> shownConfig(ConnectorChange change) {
        try {
            return requests.reports().list().rows().stream()
                    .filter(row -> row.workers().equals(change.workers())
                            && row.connector().name().equals(change.name()))
                    .map(row -> row.connector().config())
                    .findFirst();
        } catch (ApiException e) {
            LOG.warn(
                    "The history of changes will lack the settings of '{}': {}",
                    UntrustedText.oneLine(change.toString()),
                    e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns a line for each changed key. Submitted values only tell whether a hidden one was set, and are never shown. */
    static List<String> differences(
            Map<String, String> before, Map<String, String> after, Map<String, String> submitted) {
        List<String> lines = new ArrayList<>();
        Set<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        for (String key : keys) {
            String old = before.getOrDefault(key, "(none)");
            String now = after.getOrDefault(key, "(none)");
            if (!old.equals(now)) {
                lines.add(key + ": " + old + " -> " + now);
            } else if (!submitted.getOrDefault(key, now).equals(now)) {
                lines.add(key + " was set, and its value is hidden");
            }
        }
        return lines;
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
