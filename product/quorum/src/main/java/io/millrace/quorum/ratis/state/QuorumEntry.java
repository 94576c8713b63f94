package io.millrace.quorum.ratis.state;

import io.millrace.quorum.ratis.peer.PeerPosition;
import java.nio.ByteBuffer;
import java.util.Map;

/** An entry of the Raft log, without Ratis' own entries. */
public sealed interface QuorumEntry {
    /** {@link Submission#term} of a command that is valid in every term. */
    long ANY_TERM = -1;

    /**
     * A command of a broker. The session and the sequence identify it, so that it takes effect once even if it is sent several times.
     *
     * @param peer id of the peer that submitted the command
     * @param session higher at each start of the peer
     * @param sequence of the command in its session
     * @param firstPending lowest sequence that the peer may still send. Lower ones are ignored
     * @param term for a decision of the controller: its term. The command is refused if another leader orders it
     * @param command encoded command. Empty if only its position in the log matters
     */
    record Submission(String peer, long session, long sequence, long firstPending, long term, ByteBuffer command)
            implements QuorumEntry {}

    /**
     * Written by the leader at intervals, because Ratis needs regular entries (RATIS-2523), and so that all members know which entries each
     * peer has confirmed.
     *
     * @param positions for each voter and observer, the last committed entry it has confirmed. Other peers are forgotten
     */
    record Heartbeat(Map<String, PeerPosition> positions) implements QuorumEntry {}
}
