package io.millrace.quorum.ratis.state;

import io.millrace.metadata.ClusterImage;
import io.millrace.quorum.ratis.peer.PeerPosition;

/**
 * The state after an entry of the Raft log.
 *
 * @param term of the entry
 * @param index of the entry
 */
public record AppliedState(QuorumLogState state, long term, long index) {
    /** The state before the first entry. */
    public static final AppliedState NONE = new AppliedState(QuorumLogState.of(ClusterImage.EMPTY), 0, -1);

    public ClusterImage image() {
        return state.image();
    }

    public PeerPosition position() {
        return new PeerPosition(term, index);
    }
}
