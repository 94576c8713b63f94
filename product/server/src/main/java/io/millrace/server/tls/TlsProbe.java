package io.millrace.server.tls;

import io.millrace.network.peer.PlainPeerSockets;
import io.millrace.network.peer.TlsPeerSockets;
import io.millrace.security.ClusterKey;
import io.millrace.security.tls.BrokerTls;
import io.millrace.server.tls.TlsChangeCheck.TlsAnswer;
import io.millrace.system.HostAddresses;
import java.io.IOException;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how another broker accepts connections. Blocks.
 *
 * @param own null if this broker has no TLS. Every other key then counts as a different one
 */
public record TlsProbe(@Nullable BrokerTls own) implements TlsChangeCheck.Probe {
    private static final int TIMEOUT_MS = 10_000;

    @Override
    public TlsAnswer withTls(String address) {
        BrokerTls tls = own == null ? new BrokerTls(ClusterKey.random()) : own;
        try (Socket socket = new TlsPeerSockets(tls, false).get()) {
            socket.connect(HostAddresses.OF_PROCESS.resolve(address), TIMEOUT_MS);
            return TlsAnswer.SAME_KEY;
        } catch (IOException e) {
            return switch (e) {
                case TlsPeerSockets.OtherKeyException _ -> TlsAnswer.OTHER_KEY;
                case TlsPeerSockets.NoTlsException _ -> TlsAnswer.NO_TLS;
                default -> TlsAnswer.NONE;
            };
        }
    }

    @Override
    public boolean acceptsPlaintext(String address) {
        return PlainPeerSockets.isAcceptedAt(HostAddresses.OF_PROCESS.resolve(address), TIMEOUT_MS);
    }
}
