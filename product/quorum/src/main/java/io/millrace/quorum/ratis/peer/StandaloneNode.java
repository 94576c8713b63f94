package io.millrace.quorum.ratis.peer;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import org.apache.kafka.common.Uuid;

/**
 * A stand-alone broker, as seen by other brokers. If they connect to it as a member of their cluster, its data directory is a copy from before
 * it became one. Does not load Ratis.
 *
 * @param self id that the broker has as a peer
 */
public record StandaloneNode(Uuid cluster, String self) {
    /**
     * A peer that has connected.
     *
     * @param expected id of the peer that it expects at this address
     * @param expectsThisBroker whether that is this very broker, of this cluster
     */
    public record Caller(Uuid cluster, String peer, String expected, boolean expectsThisBroker) {}

    /** Rejects the handshake on a new connection. */
    public Caller reject(Socket socket) throws IOException {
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
        return new Caller(other.cluster(), other.from(), other.to(), isExpected);
    }
}
