package io.millrace.broker.connector;

import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.connector.ConnectTopics;
import io.millrace.protocol.connector.ConnectorChange;
import io.millrace.protocol.connector.WorkerCall;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.protocol.operation.RecordJson;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.utils.Utils;

/** Passes a change to the leader of a group of workers, and waits for its reply. A connector runs code, so this takes an administrator. */
public final class ChangeConnectorOperation implements Operation<ConnectorChange, Empty> {
    private static final int FETCH_WAIT_MS = 500;
    private static final Duration REBALANCE_PAUSE = Duration.ofMillis(200);
    private static final int BODY_CHARS_MAX = 500_000;

    private final ConnectorReports reports;
    private final ConnectLog calls;

    public ChangeConnectorOperation(ConnectorReports reports, Supplier<ClusterImage> image, BrokerRequests brokers) {
        this.reports = reports;
        this.calls = new ConnectLog(image, brokers, ConnectTopics.CALLS);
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
        long deadlineNanos = System.nanoTime() + ConnectorChange.TIMEOUT.toNanos();
        WorkerCall.Reply reply = send(change, deadlineNanos);
        while (isRebalancing(reply) && System.nanoTime() - deadlineNanos < 0) {
            Utils.sleep(REBALANCE_PAUSE.toMillis());
            reply = send(change, deadlineNanos);
        }
        if (reply.isFailure()) {
            throw switch (reply.status()) {
                case 400 -> new InvalidConfigurationException(reply.message());
                case 404 -> new ResourceNotFoundException(reply.message());
                default -> new InvalidRequestException(reply.message());
            };
        }
        return CompletableFuture.completedFuture(context.changed("connector", change.name(), change.action()));
    }

    /** Kafka Connect has the same status for a connector that exists. */
    private static boolean isRebalancing(WorkerCall.Reply reply) {
        return reply.status() == 409 && reply.message().startsWith("Cannot complete request");
    }

    private WorkerCall.Reply send(ConnectorChange change, long deadlineNanos) {
        WorkerCall call = call(change);
        String worker = reports.leader(change.workers())
                .orElseThrow(() -> new InvalidRequestException("No worker of the group " + change.workers()
                        + " is running. Start one with 'millrace connect'"));
        long offset = calls.append(worker, RecordJson.encode(call));
        while (System.nanoTime() - deadlineNanos < 0) {
            ConnectLog.Page page = calls.read(offset, FETCH_WAIT_MS).orElseThrow(() -> unanswered(worker));
            for (ConnectLog.Entry entry : page.entries()) {
                if (entry.key().equals(call.id()) && entry.value() != null) {
                    return RecordJson.read(WorkerCall.Reply.class, Utils.utf8(entry.value()));
                }
            }
            offset = page.nextOffset();
            if (page.entries().isEmpty() && !reports.leader(change.workers()).equals(Optional.of(worker))) {
                break;
            }
        }
        throw unanswered(worker);
    }

    private static InvalidRequestException unanswered(String worker) {
        return new InvalidRequestException("The worker " + worker
                + " has not answered, and may have made the change. See 'millrace connector list', and try again");
    }

    /** The worker must not forward the call: it has no login with which another worker would accept it. */
    private static WorkerCall call(ConnectorChange change) {
        if (change.name().isBlank() || change.name().matches("\\.\\.?")) {
            throw new InvalidConfigurationException("A connector cannot have the name '" + change.name() + "'");
        }
        String path = "connectors/"
                + URLEncoder.encode(change.name(), StandardCharsets.UTF_8).replace("+", "%20");
        return switch (change.action()) {
            case ConnectorChange.CREATE ->
                call(
                        "POST",
                        "connectors?forward=false",
                        RecordJson.write(Map.of("name", change.name(), "config", change.config())));
            case ConnectorChange.REPLACE ->
                call("PUT", path + "/config?forward=false", RecordJson.write(change.config()));
            case ConnectorChange.PAUSE, ConnectorChange.RESUME -> call("PUT", path + '/' + change.action(), "");
            case ConnectorChange.RESTART -> call("POST", path + "/restart?includeTasks=true&forward=false", "");
            case ConnectorChange.DELETE -> call("DELETE", path + "?forward=false", "");
            default -> throw new InvalidRequestException("There is no action '" + change.action() + "' for connectors");
        };
    }

    private static WorkerCall call(String method, String path, String body) {
        if (body.length() > BODY_CHARS_MAX) {
            throw new InvalidConfigurationException(
                    "The configuration has " + body.length() + " characters, but the limit is " + BODY_CHARS_MAX);
        }
        return WorkerCall.of(method, path, Map.of(), body);
    }
}
