package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.cluster.join.PeerConnections;
import io.millrace.network.TestHandlers.EchoHandler;
import io.millrace.network.peer.BrokerConnections;
import io.millrace.network.peer.MixedPeerSockets;
import io.millrace.network.peer.PlainPeerSockets;
import io.millrace.network.peer.TlsPeerSockets;
import io.millrace.security.BrokerKey;
import io.millrace.security.ClusterKey;
import io.millrace.security.ClusterSecrets;
import io.millrace.security.tls.BrokerTls;
import io.millrace.security.tls.ClusterKeyRing;
import io.millrace.security.tls.ListenerTls;
import io.millrace.system.BlockingPool;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects brokers and clients to listeners of a broker that uses TLS with other brokers. */
class TlsListenerTest {
    /** First bytes of a broker's request to join the cluster. */
    private static final long JOIN_MAGIC = 0x4d525045_6a6f6931L;

    /** More than the buffers of two sockets hold. */
    private static final int FLOOD_BYTES = 8 << 20;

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
    private final CompletableFuture<EventExecutor> clientLoop = new CompletableFuture<>();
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
        return send(client(tls), new HeartbeatRequestData().setGenerationId(generationId));
    }

    private BrokerConnections client(BrokerTls tls) {
        BrokerConnections client = new BrokerConnections(
                0,
                broker -> Optional.of(address),
                _ -> false,
                new BrokerConnections.Encryption(tls, _ -> {
                    clientLoop.complete(ThreadExecutorMap.currentExecutor());
                    return true;
                }),
                null,
                TimeUnit.SECONDS.toMillis(20),
                1);
        connections.add(client);
        return client;
    }

    private static CompletableFuture<HeartbeatResponseData> send(
            BrokerConnections client, HeartbeatRequestData request) {
        return client.send(1, ApiKeys.HEARTBEAT, (short) 4, request, new HeartbeatResponseData());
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
            Socket received = handOver(socket);
            assertThat(new DataInputStream(received.getInputStream()).readLong())
                    .isEqualTo(JOIN_MAGIC);
            received.getOutputStream().write("welcome".getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readNBytes(7)).asString().isEqualTo("welcome");
        }
    }

    @Test
    void stoppingServerClosesConnectionWhosePeerDoesNotRead() throws Exception {
        try (Socket socket = new TlsPeerSockets(member, false).get()) {
            ChannelSocket received = handOver(socket);
            EventExecutor loop = eventLoopOf(received);
            received.send(new byte[FLOOD_BYTES], () -> {});
            keepBusyUntilShutdown(loop);

            server.close(0);

            assertThat(received.isClosed()).isTrue();
        }
    }

    @Test
    void stoppingClientClosesConnectionWhosePeerDoesNotRead() throws Exception {
        BrokerConnections client = client(member);
        send(client, new HeartbeatRequestData()).get(60, TimeUnit.SECONDS);
        var resume = new CompletableFuture<Void>();
        try (Socket socket = new TlsPeerSockets(member, false).get()) {
            var paused = new CompletableFuture<Void>();
            eventLoopOf(handOver(socket)).execute(() -> {
                paused.complete(null);
                resume.join();
            });
            paused.get(60, TimeUnit.SECONDS);
            var large = new HeartbeatRequestData();
            large.unknownTaggedFields().add(new RawTaggedField(0, new byte[FLOOD_BYTES]));
            var response = send(client, large);
            keepBusyUntilShutdown(clientLoop.join());

            client.close();

            assertThat(response).isCompletedExceptionally();
        } finally {
            resume.complete(null);
        }
    }

    private ChannelSocket handOver(Socket socket) throws Exception {
        socket.connect(address, 60_000);
        new DataOutputStream(socket.getOutputStream()).writeLong(JOIN_MAGIC);
        return (ChannelSocket) Objects.requireNonNull(accepted.poll(60, TimeUnit.SECONDS));
    }

    private static EventExecutor eventLoopOf(ChannelSocket socket) throws Exception {
        var loop = new CompletableFuture<EventExecutor>();
        socket.send(new byte[1], () -> loop.complete(ThreadExecutorMap.currentExecutor()));
        return loop.get(60, TimeUnit.SECONDS);
    }

    /** Netty closes the remaining channels only if the shutdown begins while the event loop runs no tasks. */
    private static void keepBusyUntilShutdown(EventExecutor loop) throws Exception {
        loop.submit(() -> repeatUntilShutdown(loop)).get(60, TimeUnit.SECONDS);
    }

    private static void repeatUntilShutdown(EventExecutor loop) {
        if (!loop.isShuttingDown()) {
            LockSupport.parkNanos(1_000_000);
            loop.execute(() -> repeatUntilShutdown(loop));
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
    void acceptsBothKeysDuringARotationAndThenClosesOnlyTheConnectionsOfTheOldOne(@TempDir Path meta) throws Exception {
        ClusterKey old = ClusterKey.random();
        ClusterKey next = ClusterKey.random();
        var keys = new ClusterKeyRing(meta, new ClusterSecrets(old, "").withNext(next));
        address = server.listen(
                "ROTATING",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new TlsListener(new ListenerTls("ROTATING", settings()), keys.brokers()),
                null);
        BrokerTls withBoth = new ClusterKeyRing(meta, keys.secrets()).brokers();
        try (Socket ofOld = new TlsPeerSockets(new BrokerTls(old), false).get();
                Socket ofBoth = new TlsPeerSockets(withBoth, false).get()) {
            ofOld.connect(address, 60_000);
            ofOld.setSoTimeout(60_000);
            ofBoth.connect(address, 60_000);
            assertThat(heartbeat(new BrokerTls(next), 7)).succeedsWithin(60, TimeUnit.SECONDS);

            keys.change(secrets -> secrets.withOnly(next.fingerprint()));

            assertThat(ofOld.getInputStream().read()).isEqualTo(-1);
            new DataOutputStream(ofBoth.getOutputStream()).writeLong((long) PeerConnections.MAGIC << Integer.SIZE);
            assertThat(accepted.poll(60, TimeUnit.SECONDS)).isNotNull();
        }
        assertThat(heartbeat(withBoth, 7)).succeedsWithin(60, TimeUnit.SECONDS);
        assertThat(heartbeat(new BrokerTls(old), 7))
                .failsWithin(60, TimeUnit.SECONDS)
                .withThrowableOfType(Exception.class)
                .withMessageContaining(BrokerTls.OTHER_KEY);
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
