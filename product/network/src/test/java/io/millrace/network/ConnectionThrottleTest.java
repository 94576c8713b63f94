package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.metadata.access.QuotaKey;
import io.millrace.network.TestHandlers.EchoHandler;
import io.millrace.network.TestHandlers.ManualProduceHandler;
import io.millrace.network.limit.AcceptLimits;
import io.millrace.network.limit.ConnectionQuota;
import io.millrace.protocol.ProduceAcknowledgement;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConnectionThrottleTest {
    private static final int VERSION = 4;
    private static final int PRODUCE_VERSION = 9;

    private final ManualProduceHandler produces = new ManualProduceHandler();
    private NetworkServer server;
    private InetSocketAddress address;

    @BeforeEach
    void start() throws IOException {
        server = new NetworkServer(
                NetworkConfig.DEFAULTS, (magic, socket) -> {}, new BlockingPool("request", BlockingPool.MANY_TASKS));
        server.serve(new RequestDispatcher(List.of(new EchoHandler(), produces)));
        address = server.listen("TEST", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void mutesClientAboveItsQuotaUntilTheQuotaIsRemoved() throws IOException {
        set(ClientQuotaEntity.CLIENT_ID, "test", QuotaKey.PRODUCER_BYTE_RATE);
        try (TestClient client = new TestClient(address)) {
            client.send(
                    ApiKeys.PRODUCE, PRODUCE_VERSION, 1, new ProduceRequestData().setTransactionalId("x".repeat(5000)));
            await().until(() -> !produces.pending.isEmpty());
            produces.answerNext(new ProduceAcknowledgement(List.of()));

            ProduceResponseData response = new ProduceResponseData();
            client.receive(ApiKeys.PRODUCE, PRODUCE_VERSION, response);
            assertThat(response.throttleTimeMs()).isGreaterThan(4_000_000);
            client.send(ApiKeys.HEARTBEAT, VERSION, 2, new HeartbeatRequestData());
            client.socket().setSoTimeout(300);
            assertThatThrownBy(client::receive).isInstanceOf(SocketTimeoutException.class);

            server.clientQuotas().update(Map.of());
            client.socket().setSoTimeout(20_000);
            assertThat(client.receive(ApiKeys.HEARTBEAT, VERSION, new HeartbeatResponseData()))
                    .isEqualTo(2);
        }
    }

    @Test
    void doesNotDelayClientsWithoutAQuota() throws IOException {
        set(ClientQuotaEntity.CLIENT_ID, "other", QuotaKey.PRODUCER_BYTE_RATE);
        try (TestClient client = new TestClient(address)) {
            client.send(
                    ApiKeys.PRODUCE, PRODUCE_VERSION, 1, new ProduceRequestData().setTransactionalId("x".repeat(5000)));
            await().until(() -> !produces.pending.isEmpty());
            produces.answerNext(new ProduceAcknowledgement(List.of()));

            ProduceResponseData response = new ProduceResponseData();
            client.receive(ApiKeys.PRODUCE, PRODUCE_VERSION, response);
            assertThat(response.throttleTimeMs()).isZero();
        }
    }

    @Test
    void closesConnectionsOfAnAddressAboveItsQuota() throws IOException {
        set(ClientQuotaEntity.IP, address.getAddress().getHostAddress(), QuotaKey.CONNECTION_CREATION_RATE);
        try (TestClient first = new TestClient(address)) {
            await().pollInterval(Duration.ofMillis(1)).until(this::closesNewConnection);

            first.send(ApiKeys.HEARTBEAT, VERSION, 1, new HeartbeatRequestData());
            assertThat(first.receive(ApiKeys.HEARTBEAT, VERSION, new HeartbeatResponseData()))
                    .isEqualTo(1);
        }
    }

    private boolean closesNewConnection() throws IOException {
        try (TestClient client = new TestClient(address)) {
            client.send(ApiKeys.HEARTBEAT, VERSION, 1, new HeartbeatRequestData());
            return client.isClosedByServer();
        }
    }

    @Test
    void acceptsNoConnectionsAboveTheRateOfTheListener() throws IOException {
        server.updateQuota(quota(new AcceptLimits(Integer.MAX_VALUE, Map.of("TEST", 1))));
        List<TestClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 50; i++) {
                clients.add(new TestClient(address)); // the operating system accepts it for the broker
            }
            TestClient last = clients.getLast();
            last.send(ApiKeys.HEARTBEAT, VERSION, 1, new HeartbeatRequestData());
            last.socket().setSoTimeout(300);
            assertThatThrownBy(last::receive).isInstanceOf(SocketTimeoutException.class);

            server.updateQuota(quota(AcceptLimits.NONE));
            last.socket().setSoTimeout(20_000);
            assertThat(last.receive(ApiKeys.HEARTBEAT, VERSION, new HeartbeatResponseData()))
                    .isEqualTo(1);
        } finally {
            for (TestClient client : clients) {
                client.close();
            }
        }
    }

    private static ConnectionQuota quota(AcceptLimits rates) {
        return new ConnectionQuota(100, Map.of(), 100, Map.of(), rates);
    }

    /** Sets the quota to 1 a second. */
    private void set(String type, String name, QuotaKey key) {
        server.clientQuotas().update(Map.of(new ClientQuotaEntity(Map.of(type, name)), Map.of(key.key(), 1.0)));
    }
}
