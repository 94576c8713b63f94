package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.cluster.join.PeerConnections;
import io.millrace.network.TestHandlers.EchoHandler;
import io.millrace.network.TestHandlers.ManualFetchHandler;
import io.millrace.network.limit.ConnectionQuota;
import io.millrace.network.limit.ConnectionSlots;
import io.millrace.network.peer.BrokerConnections;
import io.millrace.security.BrokerKey;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers and clients at one port. */
class ConnectionLimitsTest {
    private static final short VERSION = 4;

    private final ManualFetchHandler fetches = new ManualFetchHandler();
    private final List<TestClient> clients = new ArrayList<>();
    private NetworkServer server;
    private InetSocketAddress address;
    private BrokerConnections broker;

    private record Peers(BrokerKey key) implements PeerConnections {
        @Override
        public void accepted(long magic, Socket socket) {}
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        BrokerKey key = BrokerKey.open(directory, Optional.empty(), true);
        key.agreeOn(key.getOrCreate());
        server = new NetworkServer(
                NetworkConfig.DEFAULTS, new Peers(key), new BlockingPool("request", BlockingPool.MANY_TASKS));
        server.serve(new RequestDispatcher(List.of(new EchoHandler(), fetches)));
        address = server.listen("PLAINTEXT", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null);
        server.updateQuota(new ConnectionQuota(2, 1_000));
        broker = new BrokerConnections(0, _ -> Optional.of(address), _ -> false, null, key, 600_000, 1);
    }

    @AfterEach
    void stop() throws IOException {
        for (TestClient client : clients) {
            client.close();
        }
        broker.close();
        server.close(0);
    }

    private TestClient connect() throws IOException {
        TestClient client = new TestClient(address);
        clients.add(client);
        client.send(ApiKeys.HEARTBEAT, VERSION, 7, new HeartbeatRequestData());
        return client;
    }

    private static void assertServed(TestClient client) throws IOException {
        assertThat(client.receive(ApiKeys.HEARTBEAT, VERSION, new HeartbeatResponseData()))
                .isEqualTo(7);
    }

    private void assertBrokerIsServed(int brokerId) {
        assertThat(broker.send(
                        brokerId, ApiKeys.HEARTBEAT, VERSION, new HeartbeatRequestData(), new HeartbeatResponseData()))
                .succeedsWithin(60, TimeUnit.SECONDS);
    }

    @Test
    void exemptsFromQuotasByTheProofAndNotByTheClientId(@TempDir Path directory) throws Exception {
        server.clientQuotas()
                .update(Map.of(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "broker")),
                        Map.of("request_percentage", 1e-9)));
        assertThat(throttleMs(broker, 1)).as("another broker").isZero();
        assertThat(throttleMs(broker, 0)).as("the broker itself").isZero();
        BrokerKey otherKey = BrokerKey.open(directory, Optional.empty(), false);
        try (var client = new BrokerConnections(0, _ -> Optional.of(address), _ -> false, null, otherKey, 600_000, 1)) {
            assertThat(throttleMs(client, 1)).as("without a proof").isPositive();
            assertThat(throttleMs(client, 0))
                    .as("with the proof of another process")
                    .isPositive();
        }
    }

    private static int throttleMs(BrokerConnections sender, int brokerId) throws Exception {
        return sender.send(
                        brokerId, ApiKeys.HEARTBEAT, VERSION, new HeartbeatRequestData(), new HeartbeatResponseData())
                .get(60, TimeUnit.SECONDS)
                .throttleTimeMs();
    }

    @Test
    void servesBrokersWhileClientsExceedTheLimit() throws IOException {
        for (int i = 0; i < 3 * ConnectionSlots.WAITING_MAX; i++) {
            connect();
        }

        assertBrokerIsServed(1);
        assertThat(server.connectionCount()).isEqualTo(2);
    }

    @Test
    void servesBrokersWhileClientsAtTheirAddressHaveReachedItsLimit() throws IOException {
        server.updateQuota(new ConnectionQuota(10, 1));
        assertBrokerIsServed(1);
        assertServed(connect());

        assertBrokerIsServed(2);
        assertThat(connect().isClosedByServer()).isTrue();
    }

    @Test
    void servesClientsFollowersAndOtherRequestsBesideSlowRequestsOfABroker() throws IOException {
        for (int i = 0; i < 100; i++) {
            var _ = broker.send(1, ApiKeys.FETCH, (short) 12, new FetchRequestData(), new FetchResponseData());
        }
        await().until(() -> fetches.pending.size() == 8);

        assertServed(connect());
        assertServed(connect());
        assertBrokerIsServed(1);
        var _ = broker.fetch(1, new FetchRequestData());
        await().until(() -> fetches.pending.size() == 9);
    }
}
