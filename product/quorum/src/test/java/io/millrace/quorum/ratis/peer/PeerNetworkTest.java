package io.millrace.quorum.ratis.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.quorum.ratis.peer.HandshakeRejection.Kind;
import io.millrace.quorum.ratis.peer.PeerNetwork.Handler;
import io.millrace.quorum.ratis.peer.PeerNetwork.PositionCheck;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class PeerNetworkTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(50);
    private static final byte ECHO = 1;
    private static final byte FAIL = 2;
    private static final byte IGNORE = 3;

    private final List<PeerNetwork> networks = new ArrayList<>();
    private final List<HandshakeRejection> rejections = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        networks.forEach(PeerNetwork::close);
    }

    private final Handler handler = (from, kind, body) -> switch (kind) {
        case ECHO -> CompletableFuture.completedFuture(body);
        case FAIL -> CompletableFuture.failedFuture(new IOException("no such thing for " + from));
        default -> new CompletableFuture<>();
    };

    private class KnownPositions implements PositionCheck {
        private final PeerPosition own;
        /** What all other peers have confirmed. */
        private final PeerPosition others;

        KnownPositions(PeerPosition own, PeerPosition others) {
            this.own = own;
            this.others = others;
        }

        @Override
        public PositionVerdict judge(String peer, PeerPosition stated, PeerPosition confirmed) {
            return confirmed.isAheadOf(stated) ? PositionVerdict.REJECT : PositionVerdict.ACCEPT;
        }

        @Override
        public PeerPosition own() {
            return own;
        }

        @Override
        public PeerPosition confirmed(String peer) {
            return others;
        }

        @Override
        public void rejectedBy(String peer, HandshakeRejection rejection) {
            rejections.add(rejection);
        }
    }

    private PeerNetwork network(Uuid cluster, String self, PositionCheck positions) {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        PeerNetwork network = new PeerNetwork(
                new PeerSettings(cluster, self, any, TIMEOUT, Socket::new, ServerSocket::new, (_, _) -> true),
                positions,
                handler);
        networks.add(network);
        return network;
    }

    private PeerNetwork network(String self) {
        return network(Uuid.ONE_UUID, self, new KnownPositions(PeerPosition.NONE, PeerPosition.NONE));
    }

    private static String address(PeerNetwork server) throws IOException {
        return "127.0.0.1:" + server.listen().getPort();
    }

    private static byte[] call(PeerNetwork network, String peer, byte kind, byte[] body) throws Exception {
        return network.call(peer, kind, body, TIMEOUT).get(60, TimeUnit.SECONDS);
    }

    @Test
    void prefersAnUpdatedAddressToTheConfiguredOne() throws Exception {
        PeerNetwork caller = network("a");
        String configured = address(network("other"));
        caller.setConfiguredAddress("b", configured);
        caller.updateAddress("b", address(network("b")));
        caller.setConfiguredAddress("b", configured);
        assertThat(call(caller, "b", ECHO, new byte[] {1})).containsExactly(1);
    }

    @Test
    void reportsTheEndOfAConnectionInEitherDirection() throws Exception {
        PeerNetwork stopping = network("a");
        PeerNetwork caller = network("b");
        PeerNetwork called = network("c");
        caller.setConfiguredAddress("a", address(stopping));
        stopping.setConfiguredAddress("c", address(called));
        CompletableFuture<Void> outgoingEnded = new CompletableFuture<>();
        CompletableFuture<Boolean> isStillConnected = new CompletableFuture<>();
        caller.onDisconnect(() -> outgoingEnded.complete(null));
        called.onDisconnect(() -> isStillConnected.complete(called.isConnectedFrom("a")));
        call(caller, "a", ECHO, new byte[0]);
        call(stopping, "c", ECHO, new byte[0]);
        assertThat(outgoingEnded).isNotDone();

        stopping.close();

        assertThat(outgoingEnded).succeedsWithin(TIMEOUT);
        assertThat(isStillConnected).succeedsWithin(TIMEOUT).isEqualTo(false);
    }

    @Test
    void respondsToManyRequestsOfAllSizes() throws Exception {
        PeerNetwork caller = network("a");
        caller.setConfiguredAddress("b", address(network("b")));
        Random random = new Random(1);
        List<byte[]> bodies = new ArrayList<>();
        List<CompletableFuture<byte[]>> responses = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            byte[] body = new byte[random.nextInt(i % 20 == 0 ? 1 << 20 : 1000)];
            random.nextBytes(body);
            bodies.add(body);
            responses.add(caller.call("b", ECHO, body, TIMEOUT));
        }
        for (int i = 0; i < bodies.size(); i++) {
            assertThat(responses.get(i).get(60, TimeUnit.SECONDS)).isEqualTo(bodies.get(i));
        }
    }

    @Test
    void reportsAFailureAndKeepsTheConnection() throws Exception {
        PeerNetwork caller = network("a");
        caller.setConfiguredAddress("b", address(network("b")));
        assertThatThrownBy(() -> call(caller, "b", FAIL, new byte[0])).hasMessageContaining("no such thing for a");
        assertThat(call(caller, "b", ECHO, new byte[] {7})).containsExactly(7);
    }

    @Test
    void reconnectsAfterATimeout() throws Exception {
        PeerNetwork caller = network("a");
        caller.setConfiguredAddress("b", address(network("b")));
        assertThatThrownBy(() -> caller.call("b", IGNORE, new byte[0], Duration.ofMillis(100))
                        .get(60, TimeUnit.SECONDS))
                .isNotNull();
        await().ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(call(caller, "b", ECHO, new byte[] {7})).containsExactly(7));
    }

    @Test
    void connectsToTheNewAddressOfARestartedPeer() throws Exception {
        PeerNetwork caller = network("a");
        PeerNetwork first = network("b");
        caller.setConfiguredAddress("b", address(first));
        call(caller, "b", ECHO, new byte[0]);
        first.close();
        await().untilAsserted(() ->
                assertThatThrownBy(() -> call(caller, "b", ECHO, new byte[0])).isNotNull());
        caller.setConfiguredAddress("b", address(network("b")));
        assertThat(call(caller, "b", ECHO, new byte[] {1})).containsExactly(1);
    }

    @Test
    void noticesThatAPeerHasStoppedWithoutAnotherRequest() throws Exception {
        PeerNetwork caller = network("a");
        PeerNetwork peer = network("b");
        caller.setConfiguredAddress("b", address(peer));
        call(caller, "b", ECHO, new byte[0]);
        assertThat(caller.refusedSince("b")).isEmpty();

        peer.close();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(caller.refusedSince("b")).isPresent());
    }

    @Test
    void rejectsAPeerOfAnotherCluster() throws Exception {
        PeerNetwork caller = network("a");
        PeerNetwork other = network(new Uuid(5, 5), "b", new KnownPositions(PeerPosition.NONE, PeerPosition.NONE));
        caller.setConfiguredAddress("b", address(other));
        assertThatThrownBy(() -> call(caller, "b", ECHO, new byte[0]))
                .hasMessageContaining("belongs to cluster")
                .hasMessageContaining(Uuid.ONE_UUID.toString());
        assertThat(rejections).extracting(HandshakeRejection::kind).containsOnly(Kind.WRONG_CLUSTER);
    }

    @Test
    void rejectsAnotherPeerAtTheSameAddress() throws Exception {
        PeerNetwork caller = network("a");
        caller.setConfiguredAddress("b", address(network("c")));
        assertThatThrownBy(() -> call(caller, "b", ECHO, new byte[0]))
                .hasMessageContaining("Expected peer b, but found peer c");
    }

    @Test
    void rejectsAPeerThatHasLostConfirmedEntries() throws Exception {
        PeerNetwork outdated =
                network(Uuid.ONE_UUID, "old", new KnownPositions(new PeerPosition(3, 10), PeerPosition.NONE));
        PeerNetwork current =
                network(Uuid.ONE_UUID, "b", new KnownPositions(new PeerPosition(3, 20), new PeerPosition(3, 11)));
        outdated.setConfiguredAddress("b", address(current));
        current.setConfiguredAddress("old", address(outdated));
        assertThatThrownBy(() -> call(current, "old", ECHO, new byte[0]))
                .hasMessageContaining("peer old is an older copy");
        assertThat(rejections)
                .as("the peer that rejects is not rejected itself")
                .isEmpty();
        assertThatThrownBy(() -> call(outdated, "b", ECHO, new byte[0]))
                .hasMessageContaining("peer old is an older copy");
        assertThat(rejections).extracting(HandshakeRejection::kind).containsExactly(Kind.OUTDATED);
    }

    /** The leader goes on sending entries over its own connection while a handshake is on its way. */
    @Test
    void connectsAPeerThatConfirmsEntriesDuringItsHandshake() throws Exception {
        PeerNetwork caller =
                network(Uuid.ONE_UUID, "a", new KnownPositions(new PeerPosition(3, 10), PeerPosition.NONE) {
                    private final AtomicInteger index = new AtomicInteger(10);

                    @Override
                    public PeerPosition own() {
                        return new PeerPosition(3, index.getAndSet(11));
                    }
                });
        PeerNetwork leader =
                network(Uuid.ONE_UUID, "b", new KnownPositions(new PeerPosition(3, 20), new PeerPosition(3, 11)));
        caller.setConfiguredAddress("b", address(leader));
        await().until(() -> caller.isConnected("b"));
        assertThat(rejections).isEmpty();
    }

    @Test
    void closesConnectionsThatSendGarbage() throws Exception {
        PeerNetwork server = network("b");
        int port = server.listen().getPort();
        for (byte[] garbage : List.of(
                "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8), new byte[] {0, 0, 0, 1}, new byte[5000])) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(garbage);
                socket.shutdownOutput();
                assertThat(socket.getInputStream().read()).isNegative();
            }
        }
        PeerNetwork caller = network("a");
        caller.setConfiguredAddress("b", "127.0.0.1:" + port);
        assertThat(call(caller, "b", ECHO, new byte[] {7})).containsExactly(7);
    }

    @Test
    void closesAConnectionAfterAnInvalidFrameLength() throws Exception {
        PeerNetwork server = network("b");
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.listen().getPort())) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            new Handshake(Uuid.ONE_UUID, "a", "b", PeerPosition.NONE).write(out);
            assertThat(Handshake.read(new DataInputStream(socket.getInputStream()))
                            .from())
                    .isEqualTo("b");
            out.writeInt(Integer.MAX_VALUE);
            out.flush();
            assertThat(socket.getInputStream().read()).isNegative();
        }
    }

    @Test
    void failsRequestsToUnreachableOrUnknownPeers() throws Exception {
        int port;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        PeerNetwork caller = network("a");
        caller.setConfiguredAddress("b", "127.0.0.1:" + port);
        assertThatThrownBy(() -> call(caller, "b", ECHO, new byte[0])).hasMessageContaining("127.0.0.1:" + port);
        assertThatThrownBy(() -> call(caller, "c", ECHO, new byte[0]))
                .hasMessageContaining("address of peer c is unknown");
        caller.setConfiguredAddress("d", "nonsense");
        assertThatThrownBy(() -> call(caller, "d", ECHO, new byte[0])).hasMessageContaining("expected HOST:PORT");
    }
}
