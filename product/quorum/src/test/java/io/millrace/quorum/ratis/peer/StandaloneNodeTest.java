package io.millrace.quorum.ratis.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class StandaloneNodeTest {
    private static final Uuid CLUSTER = new Uuid(1, 1);

    /** Connects as peer 1.b of a cluster, and expects peer {@code to}. */
    private static StandaloneNode.Caller connect(Uuid cluster, String to) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket peer = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket served = server.accept()) {
            new Handshake(cluster, "1.b", to, new PeerPosition(3, 100))
                    .write(new DataOutputStream(peer.getOutputStream()));
            StandaloneNode.Caller caller = new StandaloneNode(CLUSTER, "0.a").reject(served);
            assertThatThrownBy(() -> Handshake.read(new DataInputStream(peer.getInputStream())))
                    .isInstanceOfSatisfying(
                            HandshakeRejectedException.class,
                            rejected -> assertThat(rejected.rejection().kind())
                                    .as("does not stop the other broker")
                                    .isEqualTo(HandshakeRejection.Kind.WRONG_PEER));
            return caller;
        }
    }

    @Test
    void reportsWhomTheCallerExpects() throws IOException {
        assertThat(connect(CLUSTER, "0.a")).isEqualTo(new StandaloneNode.Caller(CLUSTER, "1.b", "0.a", true));
        assertThat(connect(CLUSTER, "0.c").expectsThisBroker()).isFalse();
        assertThat(connect(new Uuid(2, 2), "0.a").expectsThisBroker()).isFalse();
    }
}
