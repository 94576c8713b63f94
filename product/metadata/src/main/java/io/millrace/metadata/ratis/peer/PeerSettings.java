package io.millrace.metadata.ratis.peer;

import java.net.InetSocketAddress;
import java.time.Duration;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import org.apache.kafka.common.Uuid;

/**
 * Network settings of a peer.
 *
 * @param cluster id of the cluster
 * @param self id of this peer
 * @param listen address to listen at. Port 0 chooses a free port
 * @param connectTimeout for connecting and the handshake together
 * @param clientSockets plain or TLS
 * @param serverSockets plain or TLS
 */
public record PeerSettings(
        Uuid cluster,
        String self,
        InetSocketAddress listen,
        Duration connectTimeout,
        SocketFactory clientSockets,
        ServerSocketFactory serverSockets,
        FrameFilter filter) {

    /** Drops frames between two peers. Tests use it to partition the network; otherwise all frames pass. */
    public interface FrameFilter {
        boolean passes(String from, String to);
    }
}
