package io.millrace.metadata.ratis.peer;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A stand-alone broker, as seen by other brokers. If they connect to it as a member of their cluster, its data directory is a copy from before
 * it became one. Does not load Ratis.
 *
 * @param self id that the broker has as a peer
 */
public record StandaloneNode(Uuid cluster, String self) {
    /** Rejects the handshake on a new connection. Returns the id of the other peer if it considers this broker a member of its cluster. */
    public Optional<String> reject(Socket socket) throws IOException {
        Handshake other = Handshake.read(new DataInputStream(socket.getInputStream()));
        boolean isExpected = other.cluster().equals(cluster) && other.to().equals(self);
        // not OUTDATED: that would stop the other broker, whose data is newer
        Handshake.reject(
                new DataOutputStream(new BufferedOutputStream(socket.getOutputStream())),
                new HandshakeRejection(
                        HandshakeRejection.Kind.WRONG_PEER,
                        isExpected
                                ? "Broker " + self
                                        + " runs with an old data directory, from before it had other brokers"
                                : "Broker " + self + " is the only one of cluster " + cluster));
        return isExpected ? Optional.of(other.from()) : Optional.empty();
    }
}
