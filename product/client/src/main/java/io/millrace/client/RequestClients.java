package io.millrace.client;

import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Sends single requests with Kafka's network client, which provides TLS and SASL. Kafka's consumer and producer cannot
 * serve here, because they hide batches and transaction markers. Safe for any thread: each request borrows a client.
 */
public final class RequestClients implements AutoCloseable {
    private static final long NEXT_BROKER_MS = 1_000;

    private final AdminClientConfig config;
    private final Metrics metrics = new Metrics();
    private final AtomicInteger created = new AtomicInteger();
    private final Queue<Client> idle = new ConcurrentLinkedQueue<>();

    private record Client(NetworkClient network, Selector selector, ResponseBuffers buffers) {}

    private interface Exchange {
        ClientResponse run(Client connected) throws IOException;
    }

    public RequestClients(Map<String, Object> properties) {
        Map<String, Object> all = new HashMap<>(properties);
        // The operating system then sizes the buffers, which matters between distant clusters.
        all.putIfAbsent(CommonClientConfigs.RECEIVE_BUFFER_CONFIG, Selectable.USE_DEFAULT_BUFFER_SIZE);
        all.putIfAbsent(CommonClientConfigs.SEND_BUFFER_CONFIG, Selectable.USE_DEFAULT_BUFFER_SIZE);
        this.config = new AdminClientConfig(all);
    }

    public int timeoutMs() {
        return config.getInt(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG);
    }

    /**
     * Returns a broker that accepts a connection, preferably a bootstrap server. While one is slow, it tries the next as well.
     *
     * @throws TimeoutException if none does
     */
    public Node connectToAny(Collection<Node> brokers) {
        List<String> bootstrap = config.getList(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        List<Node> ordered = brokers.stream()
                .sorted(Comparator.comparing(node -> !bootstrap.contains(node.host() + ':' + node.port())))
                .toList();
        Client borrowed = Objects.requireNonNullElseGet(idle.poll(), this::create);
        NetworkClient client = borrowed.network();
        try {
            for (var timer = Time.SYSTEM.timer(timeoutMs()); timer.notExpired(); timer.update()) {
                long tried = 1 + timer.elapsedMs() / NEXT_BROKER_MS;
                for (Node node : ordered.stream().limit(tried).toList()) {
                    if (client.authenticationException(node) != null) {
                        throw client.authenticationException(node);
                    }
                    if (client.ready(node, timer.currentTimeMs())) {
                        return node;
                    }
                }
                client.poll(NEXT_BROKER_MS / 10, timer.currentTimeMs());
            }
            throw new TimeoutException("Cannot connect to any of " + ordered);
        } finally {
            idle.add(borrowed);
        }
    }

    /** @throws ResponseBuffers.Refused if the response has to wait for memory */
    public AbstractResponse send(Node broker, AbstractRequest.Builder<?> request) {
        return exchange(broker, borrowed -> {
            NetworkClient client = borrowed.network();
            ClientRequest sent = client.newClientRequest(broker.idString(), request, Time.SYSTEM.milliseconds(), true);
            return NetworkClientUtils.sendAndReceive(client, sent, Time.SYSTEM);
        });
    }

    /** Like {@link #send}, but the time limit starts again whenever bytes arrive. On a slow link, a large response could never meet a fixed limit. */
    public AbstractResponse download(Node broker, AbstractRequest.Builder<?> request) {
        return exchange(broker, borrowed -> receiveWhileBytesArrive(borrowed, broker.idString(), request));
    }

    private ClientResponse receiveWhileBytesArrive(Client borrowed, String node, AbstractRequest.Builder<?> request)
            throws IOException {
        NetworkClient client = borrowed.network();
        var silence = Time.SYSTEM.timer(timeoutMs());
        long startMs = silence.currentTimeMs();
        ClientRequest sent = client.newClientRequest(node, request, startMs, true, Integer.MAX_VALUE, null);
        client.send(sent, startMs);
        int received = 0;
        while (silence.notExpired()) {
            for (ClientResponse response : client.poll(silence.remainingMs(), silence.currentTimeMs())) {
                if (response.requestHeader().correlationId() == sent.correlationId()) {
                    return requireBody(response);
                }
            }
            int bytes = Optional.ofNullable(borrowed.selector().channel(node))
                    .map(KafkaChannel::currentReceive)
                    .map(NetworkReceive::bytesRead)
                    .orElse(0);
            silence.update();
            if (bytes > received) {
                received = bytes;
                silence.reset(timeoutMs());
            }
        }
        client.close(node);
        throw new IOException("No bytes have arrived for " + timeoutMs() + " ms");
    }

    private static ClientResponse requireBody(ClientResponse response) throws IOException {
        if (response.wasDisconnected()) {
            throw new IOException("The connection was closed before the response was read");
        }
        if (response.versionMismatch() != null) {
            throw response.versionMismatch();
        }
        return response;
    }

    private AbstractResponse exchange(Node broker, Exchange exchange) {
        Client borrowed = Objects.requireNonNullElseGet(idle.poll(), this::create);
        NetworkClient client = borrowed.network();
        try {
            long throttleMs = client.throttleDelayMs(broker, Time.SYSTEM.milliseconds());
            Thread.sleep(throttleMs);
            if (!NetworkClientUtils.awaitReady(client, broker, Time.SYSTEM, timeoutMs())) {
                throw new TimeoutException("Cannot connect to " + broker.host() + ':' + broker.port());
            }
            return exchange.run(borrowed).responseBody();
        } catch (IOException e) {
            borrowed.buffers().rethrowRefusal();
            throw new DisconnectException(broker.host() + ':' + broker.port() + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            // An idle client would otherwise keep its last batches in memory.
            borrowed.selector().clearCompletedReceives();
            borrowed.selector().clearCompletedSends();
            idle.add(borrowed);
        }
    }

    private Client create() {
        var log = new LogContext();
        var buffers = new ResponseBuffers();
        var selector = new Selector(
                NetworkReceive.UNLIMITED,
                config.getLong(CommonClientConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG),
                metrics,
                Time.SYSTEM,
                "transfer-" + created.incrementAndGet(),
                Map.of(),
                false,
                false,
                ClientUtils.createChannelBuilder(config, Time.SYSTEM, log),
                buffers,
                log);
        var network = new NetworkClient(
                selector,
                new ManualMetadataUpdater(),
                config.getString(CommonClientConfigs.CLIENT_ID_CONFIG),
                1,
                config.getLong(CommonClientConfigs.RECONNECT_BACKOFF_MS_CONFIG),
                config.getLong(CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG),
                config.getInt(CommonClientConfigs.SEND_BUFFER_CONFIG),
                config.getInt(CommonClientConfigs.RECEIVE_BUFFER_CONFIG),
                timeoutMs(),
                config.getLong(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
                config.getLong(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG),
                Time.SYSTEM,
                true,
                new ApiVersions(),
                log,
                MetadataRecoveryStrategy.NONE,
                BootstrapConfiguration.DISABLED,
                false);
        return new Client(network, selector, buffers);
    }

    @Override
    public void close() {
        idle.forEach(client -> client.network().close());
        metrics.close();
    }
}
