package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.network.TestHandlers.EchoHandler;
import io.millrace.network.peer.BrokerConnections;
import io.millrace.network.peer.MixedPeerSockets;
import io.millrace.network.peer.PlainPeerSockets;
import io.millrace.network.peer.TlsPeerSockets;
import io.millrace.security.BrokerKey;
import io.millrace.security.ClusterKey;
import io.millrace.security.tls.BrokerTls;
import io.millrace.security.tls.ListenerTls;
import io.millrace.system.BlockingPool;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects brokers and clients to listeners of a broker that uses TLS with other brokers. */
class TlsListenerTest {
    /** First bytes of a broker's request to join the cluster. */
    private static final long JOIN_MAGIC = 0x4d525045_6a6f6931L;

    private static final NetworkConfig TLS_BETWEEN_BROKERS =
            new NetworkConfig(1, 1 << 20, 1 << 20, NetworkConfig.DEFAULTS.connections(), -1, -1, false);

    @TempDir
    static Path folder = Path.of("");

    private final BrokerTls member = new BrokerTls(ClusterKey.random());
    private final BrokerTls otherCluster = new BrokerTls(ClusterKey.random());
    private final LinkedBlockingQueue<Socket> accepted = new LinkedBlockingQueue<>();
    private final List<BrokerConnections> connections = new ArrayList<>();
    private final NetworkServer server = new NetworkServer(
            TLS_BETWEEN_BROKERS,
            (magic, socket) -> accepted.add(socket),
            new BlockingPool("request", BlockingPool.MANY_TASKS));
    private InetSocketAddress address = new InetSocketAddress(0);

    @BeforeAll
    static void makeCertificate() throws IOException, InterruptedException {
        new TestCertificate(folder.resolve("a.p12")).create();
    }

    @BeforeEach
    void serve() throws IOException {
        server.serve(new RequestDispatcher(List.of(new EchoHandler())));
        ListenerTls tls = new ListenerTls("SSL", settings());
        address = server.listen(
                "SSL", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), new TlsListener(tls, member), null);
    }

    private static Map<String, Object> settings() {
        return new TestCertificate(folder.resolve("a.p12")).settings("required");
    }

    @AfterEach
    void close() {
        connections.forEach(BrokerConnections::close);
        server.close();
    }

    private CompletableFuture<HeartbeatResponseData> heartbeat(BrokerTls tls, int generationId) {
        BrokerConnections client = new BrokerConnections(
                0,
                broker -> Optional.of(address),
                _ -> false,
                new BrokerConnections.Encryption(tls, _ -> true),
                null,
                TimeUnit.SECONDS.toMillis(20),
                1);
        connections.add(client);
        return client.send(
                1,
                ApiKeys.HEARTBEAT,
                (short) 4,
                new HeartbeatRequestData().setGenerationId(generationId),
                new HeartbeatResponseData());
    }

    @Test
    void servesBrokerWithClusterKeyButWithoutCertificate() throws Exception {
        assertThat(heartbeat(member, 7).get(60, TimeUnit.SECONDS).throttleTimeMs())
                .isEqualTo(7);
    }

    @Test
    void refusesBrokerOfAnotherClusterAndNamesTheReason() {
        assertThat(heartbeat(otherCluster, 7))
                .failsWithin(60, TimeUnit.SECONDS)
                .withThrowableOfType(Exception.class)
                .withMessageContaining(BrokerTls.OTHER_KEY);
    }

    @Test
    void handsOverConnectionOfAuthenticatedBroker() throws Exception {
        try (Socket socket = new TlsPeerSockets(member, false).get()) {
            socket.connect(address, 20_000);
            new DataOutputStream(socket.getOutputStream()).writeLong(JOIN_MAGIC);
            Socket received = accepted.poll(60, TimeUnit.SECONDS);
            assertThat(received).isNotNull();
            assertThat(new DataInputStream(received.getInputStream()).readLong())
                    .isEqualTo(JOIN_MAGIC);
            received.getOutputStream().write("welcome".getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readNBytes(7)).asString().isEqualTo("welcome");
        }
    }

    @Test
    void refusesBrokerProtocolWithoutProofOfClusterKey() throws Exception {
        try (Socket plaintext = new Socket(address.getAddress(), address.getPort());
                Socket client = otherCluster.sockets().createSocket(address.getAddress(), address.getPort())) {
            for (Socket socket : List.of(plaintext, client)) {
                socket.setSoTimeout(20_000);
                assertThat(responseToJoin(socket)).isEmpty();
            }
        }
        assertThat(accepted).isEmpty();
    }

    @Test
    void refusesBrokerProtocolAtPlaintextListener() throws Exception {
        InetSocketAddress plaintext =
                server.listen("PLAINTEXT", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null);
        try (Socket socket = new Socket(plaintext.getAddress(), plaintext.getPort())) {
            socket.setSoTimeout(20_000);
            assertThat(responseToJoin(socket)).isEmpty();
        }
        assertThat(accepted).isEmpty();
        try (TestClient client = new TestClient(plaintext)) {
            client.send(ApiKeys.HEARTBEAT, 4, 1, new HeartbeatRequestData().setGenerationId(7));
            assertThat(client.receive()).isNotNull();
        }
    }

    private InetSocketAddress listenWithTlsOnlyForBrokers() throws IOException {
        return server.listen(
                "PLAINTEXT",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                TlsListener.onlyForBrokers(new ListenerTls("SSL", settings()), member),
                null);
    }

    @Test
    void servesPlaintextClientsAndBrokersWithTlsAtOnePort() throws Exception {
        address = listenWithTlsOnlyForBrokers();
        assertThat(heartbeat(member, 7).get(60, TimeUnit.SECONDS).throttleTimeMs())
                .isEqualTo(7);
        try (TestClient client = new TestClient(address)) {
            client.send(ApiKeys.HEARTBEAT, 4, 1, new HeartbeatRequestData().setGenerationId(7));
            assertThat(client.receive()).isNotNull();
        }
    }

    @Test
    void refusesOtherKeysAndTlsOfClientsAtPlaintextPort() throws Exception {
        address = listenWithTlsOnlyForBrokers();
        assertThat(heartbeat(otherCluster, 7))
                .failsWithin(60, TimeUnit.SECONDS)
                .withThrowableOfType(Exception.class)
                .withMessageContaining(BrokerTls.OTHER_KEY);
        try (var client = (SSLSocket) member.sockets().createSocket(address.getAddress(), address.getPort())) {
            client.setSoTimeout(60_000);
            assertThatThrownBy(client::startHandshake).isInstanceOfAny(SSLException.class, SocketException.class);
        }
    }

    @Test
    void brokerWithBothKindsOfListenersFallsBackToTls(@TempDir Path meta) throws Exception {
        var plain = new PlainPeerSockets(BrokerKey.open(meta, Optional.of(ClusterKey.random()), false));
        var sockets = new MixedPeerSockets(plain, new TlsPeerSockets(member, false), () -> false);
        for (int connection = 0; connection < 3; connection++) {
            try (Socket socket = sockets.get()) {
                socket.connect(address, 60_000);
                new DataOutputStream(socket.getOutputStream()).writeLong(JOIN_MAGIC);
                assertThat(accepted.poll(60, TimeUnit.SECONDS)).isNotNull();
            }
        }
        assertThat(PlainPeerSockets.isAcceptedAt(address, 60_000)).isFalse();
    }

    @Test
    void rejectsUnknownCipherSuite() {
        Map<String, Object> misspelt = new HashMap<>(settings());
        misspelt.put("ssl.cipher.suites", List.of("TLS_AES_127"));
        assertThatThrownBy(() -> new ListenerTls("SSL", misspelt))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("TLS_AES_127");
    }

    private static byte[] responseToJoin(Socket socket) {
        try {
            new DataOutputStream(socket.getOutputStream()).writeLong(JOIN_MAGIC);
            return socket.getInputStream().readAllBytes();
        } catch (java.net.SocketTimeoutException e) {
            throw new AssertionError("The connection stays open", e);
        } catch (IOException closed) {
            return new byte[0];
        }
    }
}
