package io.millrace.migration.records;

import io.millrace.api.registry.RegistryCall;
import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.RequestRetries;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.registry.RegistryTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reaches the schema registry of a cluster over the Kafka protocol, with the login of the command. Any broker serves it. Requests are
 * repeated while brokers restart, and while the user's quota is exceeded. If a broker cannot reach the registry's leader, others are
 * asked. Safe for any thread.
 */
public final class ClusterRegistry implements RegistryTransport {
    private static final int THROTTLED = 429;

    /** Each broker looks for the registry's leader for 15 seconds before it reports it as unavailable. */
    private static final int UNAVAILABLE_BROKERS_MAX = 3;

    private final Supplier<Collection<Node>> brokers;
    private final BiFunction<Node, RegistryRequest, RegistryResponse> exchange;
    private final Duration retryLimit;
    private final AtomicInteger turn = new AtomicInteger();

    /** The broker that has answered last. */
    private volatile @Nullable Node broker;

    /** The result of the last listing of brokers; empty if there was none. */
    private volatile List<Node> listed = List.of();

    /** @param cluster stays open until the caller closes it */
    public ClusterRegistry(ClusterLogs cluster) {
        this(cluster, RequestRetries.LIMIT);
    }

    /** @param retryLimit the time after which a request is not repeated */
    public ClusterRegistry(ClusterLogs cluster, Duration retryLimit) {
        this(cluster.admin(), retryLimit);
    }

    /** @param admin stays open until the caller closes it */
    public ClusterRegistry(ClusterAdmin admin) {
        this(admin, RequestRetries.LIMIT);
    }

    private ClusterRegistry(ClusterAdmin admin, Duration retryLimit) {
        this(
                () -> AdminResponses.await(admin.describeCluster().nodes()),
                (node, request) -> exchange(admin, node, request),
                retryLimit);
    }

    ClusterRegistry(
            Supplier<Collection<Node>> brokers,
            BiFunction<Node, RegistryRequest, RegistryResponse> exchange,
            Duration retryLimit) {
        this.brokers = brokers;
        this.exchange = exchange;
        this.retryLimit = retryLimit;
    }

    /** @throws AuthenticationException if the login fails */
    @Override
    public RegistryResponse send(RegistryRequest request) throws IOException {
        Set<Node> asked = new HashSet<>();
        for (int attempt = 1; ; attempt++) {
            boolean isLast = attempt == UNAVAILABLE_BROKERS_MAX || !request.isRepeatable();
            try {
                RegistryResponse response = RequestRetries.call(retryLimit, () -> sendOnce(request, asked));
                if (!response.isUnavailable() || isLast || asked.containsAll(listed)) {
                    return response;
                }
            } catch (RetriableException e) {
                // The time limit of a command can end before the broker answers with 503.
                if (e instanceof ThrottlingQuotaExceededException || isLast || asked.containsAll(listed)) {
                    throw new IOException("The schema registry does not answer: " + e.getMessage(), e);
                }
            }
        }
    }

    private RegistryResponse sendOnce(RegistryRequest request, Set<Node> asked) {
        Node node = Objects.requireNonNullElseGet(broker, () -> nextBroker(asked));
        broker = null;
        asked.add(node);
        RegistryResponse response = exchange.apply(node, request);
        if (!response.isUnavailable()) {
            broker = node;
        }
        if (response.status() == THROTTLED) {
            throw new ThrottlingQuotaExceededException("the request quota of this user is exceeded");
        }
        return response;
    }

    private static RegistryResponse exchange(ClusterAdmin admin, Node node, RegistryRequest request) {
        var call = new RegistryCall("", request.method(), request.target(), request.body());
        RegistryCall.Reply reply = admin.at(node)
                .find(RegistryCall.TYPE, call)
                .orElseGet(() -> new RegistryCall.Reply(
                        RegistryErrorException.NO_REGISTRY,
                        "{\"error_code\":50101,\"message\":\"Broker " + node.id()
                                + " has no schema registry. It needs a current version of Millrace\"}"));
        return new RegistryResponse(reply.status(), reply.body());
    }

    private Node nextBroker(Set<Node> asked) {
        listed = List.of();
        List<Node> all = List.copyOf(brokers.get());
        if (all.isEmpty()) {
            throw new TimeoutException("the cluster lists no broker");
        }
        listed = all;
        List<Node> choices = asked.containsAll(all)
                ? all
                : all.stream().filter(node -> !asked.contains(node)).toList();
        return choices.get(Math.floorMod(turn.getAndIncrement(), choices.size()));
    }
}
