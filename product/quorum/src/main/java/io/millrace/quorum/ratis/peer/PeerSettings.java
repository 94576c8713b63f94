package io.millrace.quorum.ratis.peer;

import io.millrace.system.IoSupplier;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * Network settings of a peer.
 *
 * @param cluster id of the cluster
 * @param self id of this peer
 * @param listen address to listen at. Port 0 chooses a free port
 * @param connectTimeout for connecting and the handshake together
 * @param clientSockets creates unconnected sockets, plain or TLS
 * @param serverSockets plain or TLS
 */
public record PeerSettings(
        Uuid cluster,
        String self,
        InetSocketAddress listen,
        Duration connectTimeout,
        Supplier<Socket> clientSockets,
        IoSupplier<ServerSocket> serverSockets,
        FrameFilter filter) {

    /** Drops frames between two peers. Tests use it to partition the network; otherwise all frames pass. */
    public interface FrameFilter {
        boolean passes(String from, String to);
    }
}
