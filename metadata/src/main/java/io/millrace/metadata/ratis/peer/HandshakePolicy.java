package io.millrace.metadata.ratis.peer;

import java.util.Optional;

/** Checks the handshake of another peer. */
final class HandshakePolicy {
    private HandshakePolicy() {}

    /**
     * @param expectedPeer id of the peer that should be at this address, or empty if any peer may connect
     * @throws HandshakeRejectedException if the peers must not communicate
     */
    static void check(PeerSettings settings, PeerNetwork.PositionCheck positions, Handshake other, String expectedPeer)
            throws HandshakeRejectedException {
        Optional<HandshakeRejection> rejection =
                checkIds(settings, other, expectedPeer).or(() -> positions.check(other.from(), other.position()));
        if (rejection.isPresent()) {
            throw new HandshakeRejectedException(rejection.get());
        }
    }

    private static Optional<HandshakeRejection> checkIds(PeerSettings settings, Handshake other, String expectedPeer) {
        if (!other.cluster().equals(settings.cluster())) {
            return Optional.of(new HandshakeRejection(
                    HandshakeRejection.Kind.WRONG_CLUSTER,
                    "Peer " + other.from() + " belongs to cluster " + other.cluster() + ", but peer " + settings.self()
                            + " belongs to cluster " + settings.cluster()));
        }
        if (!other.to().equals(settings.self())) {
            return wrongPeer(other.to(), settings.self());
        }
        return expectedPeer.isEmpty() || other.from().equals(expectedPeer)
                ? Optional.empty()
                : wrongPeer(expectedPeer, other.from());
    }

    private static Optional<HandshakeRejection> wrongPeer(String expected, String actual) {
        return Optional.of(new HandshakeRejection(
                HandshakeRejection.Kind.WRONG_PEER, "Expected peer " + expected + ", but found peer " + actual));
    }
}
