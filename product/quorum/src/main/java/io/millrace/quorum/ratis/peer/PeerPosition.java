package io.millrace.quorum.ratis.peer;

/**
 * Position of the end of a peer's storage.
 *
 * @param term latest term that the peer has taken part in
 * @param index last entry in its log or snapshot
 */
public record PeerPosition(long term, long index) {
    /** Position of an empty storage. */
    public static final PeerPosition NONE = new PeerPosition(0, -1);

    /** Whether a storage that was at this position has lost something if it is at the other one now. */
    public boolean isAheadOf(PeerPosition other) {
        return term > other.term || index > other.index;
    }

    /** The higher term and the higher index of both. */
    public PeerPosition max(PeerPosition other) {
        return new PeerPosition(Math.max(term, other.term), Math.max(index, other.index));
    }
}
