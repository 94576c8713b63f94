package io.millrace.quorum.ratis.peer;

import java.util.Optional;

/** Checks the handshake of another peer. */
final class HandshakePolicy {
    private HandshakePolicy() {}

    /**
     * @param confirmed what the other peer is known to have confirmed
     * @param expectedPeer id of the peer that should be at this address, or empty if any peer may connect
     * @throws HandshakeRejectedException if the peers must not communicate
     */
    static void check(
            PeerSettings settings,
            PeerNetwork.PositionCheck positions,
            PeerPosition confirmed,
            Handshake other,
            String expectedPeer)
            throws HandshakeRejectedException {
        Optional<HandshakeRejection> rejection =
                checkIds(settings, other, expectedPeer).or(() -> checkPosition(positions, other, confirmed));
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

    private static Optional<HandshakeRejection> checkPosition(
            PeerNetwork.PositionCheck positions, Handshake other, PeerPosition confirmed) {
        PeerPosition position = other.position();
        PositionVerdict verdict = positions.judge(other.from(), position, confirmed);
        if (verdict == PositionVerdict.ACCEPT || verdict == PositionVerdict.EXCUSE) {
            return Optional.empty();
        }
        String message = "The data directory of peer " + other.from()
                + " is an older copy (a restored backup?): its metadata ends at entry " + position.index()
                + " of term " + position.term() + ", but the peer has confirmed entry " + confirmed.index()
                + " of term " + confirmed.term();
        return Optional.of(
                verdict == PositionVerdict.REJECT
                        ? new HandshakeRejection(HandshakeRejection.Kind.OUTDATED, message)
                        : new HandshakeRejection(
                                HandshakeRejection.Kind.UNDECIDED,
                                message
                                        + ". Start all other voters. If they are lost, see 'millrace cluster recover --help'"));
    }

    private static Optional<HandshakeRejection> wrongPeer(String expected, String actual) {
        return Optional.of(new HandshakeRejection(
                HandshakeRejection.Kind.WRONG_PEER, "Expected peer " + expected + ", but found peer " + actual));
    }
}
