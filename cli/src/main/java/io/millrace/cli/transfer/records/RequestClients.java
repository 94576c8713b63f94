package io.millrace.cli.transfer.records;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Sends single requests with Kafka's network client, which provides TLS and SASL. Kafka's consumer and producer cannot
 * serve here, because they hide batches and transaction markers. Safe for any thread: each request borrows a client.
 */
final class RequestClients implements AutoCloseable {
    private final AdminClientConfig config;
    private final Metrics metrics = new Metrics();
    private final AtomicInteger created = new AtomicInteger();
    private final Queue<NetworkClient> idle = new ConcurrentLinkedQueue<>();

    RequestClients(Map<String, Object> properties) {
        Map<String, Object> all = new HashMap<>(properties);
        // The operating system then sizes the buffers, which matters between distant clusters.
        all.putIfAbsent(CommonClientConfigs.RECEIVE_BUFFER_CONFIG, Selectable.USE_DEFAULT_BUFFER_SIZE);
        all.putIfAbsent(CommonClientConfigs.SEND_BUFFER_CONFIG, Selectable.USE_DEFAULT_BUFFER_SIZE);
        all.put(CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG, "none");
        this.config = new AdminClientConfig(all);
    }

    int timeoutMs() {
        return config.getInt(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG);
    }

    AbstractResponse send(Node broker, AbstractRequest.Builder<?> request) {
        NetworkClient client = Objects.requireNonNullElseGet(idle.poll(), this::create);
        try {
            long throttleMs = client.throttleDelayMs(broker, Time.SYSTEM.milliseconds());
            Thread.sleep(throttleMs);
            if (!NetworkClientUtils.awaitReady(client, broker, Time.SYSTEM, timeoutMs())) {
                throw new TimeoutException("Cannot connect to " + broker.host() + ':' + broker.port());
            }
            ClientRequest sent = client.newClientRequest(broker.idString(), request, Time.SYSTEM.milliseconds(), true);
            return NetworkClientUtils.sendAndReceive(client, sent, Time.SYSTEM).responseBody();
        } catch (IOException e) {
            throw new DisconnectException(broker.host() + ':' + broker.port() + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            idle.add(client);
        }
    }

    private NetworkClient create() {
        return ClientUtils.createNetworkClient(
                config,
                config.getList(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG),
                config.getString(CommonClientConfigs.CLIENT_ID_CONFIG),
                metrics,
                "transfer-" + created.incrementAndGet(),
                new LogContext(),
                new ApiVersions(),
                Time.SYSTEM,
                1,
                timeoutMs(),
                null,
                new ManualMetadataUpdater(),
                new DefaultHostResolver(),
                null,
                null);
    }

    @Override
    public void close() {
        idle.forEach(NetworkClient::close);
        metrics.close();
    }
}
