package io.millrace.client;

import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationReply;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.jspecify.annotations.Nullable;

/** Kafka's admin client, which can also call Millrace's operations, with the same login. Safe for any thread. */
public final class ClusterAdmin extends ForwardingAdmin implements OperationClient {
    private final RequestClients clients;

    /** The broker that has answered last. */
    private volatile @Nullable Node broker;

    public ClusterAdmin(Map<String, Object> properties) {
        super(properties);
        this.clients = new RequestClients(properties);
    }

    /** @param admin that of a command, which is always of this class */
    public static OperationClient operations(Admin admin) {
        return (OperationClient) admin;
    }

    /** Like Kafka's requests, a call is repeated after a lost connection, and while the controller changes. */
    @Override
    public Optional<OperationReply> exchange(OperationCall call) {
        return RequestRetries.call(Duration.ofMillis(clients.timeoutMs()), () -> {
            Node node = Objects.requireNonNullElseGet(broker, () -> clients.connectToAny(brokers()));
            broker = null;
            Optional<OperationReply> reply = at(node).exchange(call);
            if (reply.isPresent() && reply.get().error() == Errors.NOT_CONTROLLER) {
                throw new NotControllerException(reply.get().errorMessage());
            }
            broker = node;
            return reply;
        });
    }

    /** Sends a request that Kafka's admin client cannot build, and that any broker answers. Makes one attempt. */
    public AbstractResponse sendToAny(AbstractRequest.Builder<?> request) {
        return clients.send(clients.connectToAny(brokers()), request);
    }

    /** A client that sends each call once, to this broker. */
    public OperationClient at(Node node) {
        return call -> {
            try {
                return OperationReply.in(clients.send(node, new IncrementalAlterConfigsRequest.Builder(call.request()))
                        .data());
            } catch (UnsupportedVersionException kafkaWithoutTaggedFields) {
                return Optional.empty();
            }
        };
    }

    private Collection<Node> brokers() {
        return AdminResponses.await(describeCluster().nodes());
    }

    public RequestClients clients() {
        return clients;
    }

    @Override
    public void close(Duration timeout) {
        clients.close();
        super.close(timeout);
    }
}
