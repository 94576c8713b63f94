package io.millrace.admin.connector;

import io.millrace.api.connector.ConnectorChange;
import io.millrace.api.connector.WorkerCall;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.ConnectTopics;
import io.millrace.protocol.operation.RecordJson;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.utils.Utils;

/** Passes a call to the leader of a group of workers, and waits for its reply. The methods block. Safe for any thread. */
public final class WorkerRequests {
    private static final int BODY_CHARS_MAX = 500_000;
    private static final int FETCH_WAIT_MS = 500;
    private static final Duration REBALANCE_PAUSE = Duration.ofMillis(200);

    private final ConnectorReports reports;
    private final ConnectLog calls;

    public WorkerRequests(ConnectorReports reports, Supplier<ClusterImage> image, BrokerRequests brokers) {
        this.reports = reports;
        this.calls = new ConnectLog(image, brokers, ConnectTopics.CALLS);
    }

    ConnectorReports reports() {
        return reports;
    }

    /** The path of a connector in the REST API. */
    static String path(String connector) {
        if (connector.isBlank() || connector.matches("\\.\\.?")) {
            throw new InvalidConfigurationException("A connector cannot have the name '" + connector + "'");
        }
        return "connectors/"
                + URLEncoder.encode(connector, StandardCharsets.UTF_8).replace("+", "%20");
    }

    static WorkerCall call(String method, String path, String body) {
        if (body.length() > BODY_CHARS_MAX) {
            throw new InvalidConfigurationException(
                    "The configuration has " + body.length() + " characters, but the limit is " + BODY_CHARS_MAX);
        }
        return WorkerCall.of(method, path, Map.of(), body);
    }

    /**
     * Returns the body of a successful reply.
     *
     * @param call gives a call with a new id for each attempt
     */
    String send(String workers, Supplier<WorkerCall> call) {
        long deadlineNanos = System.nanoTime() + ConnectorChange.TIMEOUT.toNanos();
        WorkerCall.Reply reply = attempt(workers, call.get(), deadlineNanos);
        while (isRebalancing(reply) && System.nanoTime() - deadlineNanos < 0) {
            Utils.sleep(REBALANCE_PAUSE.toMillis());
            reply = attempt(workers, call.get(), deadlineNanos);
        }
        if (reply.isFailure()) {
            throw switch (reply.status()) {
                case 400 -> new InvalidConfigurationException(reply.message());
                case 404 -> new ResourceNotFoundException(reply.message());
                default -> new InvalidRequestException(reply.message());
            };
        }
        return reply.body();
    }

    /** Kafka Connect has the same status for a connector that exists. */
    private static boolean isRebalancing(WorkerCall.Reply reply) {
        return reply.status() == 409 && reply.message().startsWith("Cannot complete request");
    }

    private WorkerCall.Reply attempt(String workers, WorkerCall call, long deadlineNanos) {
        String worker = reports.leader(workers)
                .orElseThrow(() -> new InvalidRequestException(
                        "No worker of the group " + workers + " is running. Start one with 'millrace connect'"));
        long offset = calls.append(worker, RecordJson.encode(call));
        while (System.nanoTime() - deadlineNanos < 0) {
            ConnectLog.Page page = calls.read(offset, FETCH_WAIT_MS).orElseThrow(() -> unanswered(worker, call));
            for (ConnectLog.Entry entry : page.entries()) {
                if (entry.key().equals(call.id()) && entry.value() != null) {
                    return RecordJson.read(WorkerCall.Reply.class, Utils.utf8(entry.value()));
                }
            }
            offset = page.nextOffset();
            if (page.entries().isEmpty() && !reports.leader(workers).equals(Optional.of(worker))) {
                break;
            }
        }
        throw unanswered(worker, call);
    }

    private static InvalidRequestException unanswered(String worker, WorkerCall call) {
        return new InvalidRequestException("The worker " + worker
                + (call.method().equals("GET")
                        ? " has not answered"
                        : " has not answered, and may have made the change")
                + ". See 'millrace connector list', and try again");
    }
}
