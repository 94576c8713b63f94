package io.millrace.quorum.ratis.peer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides about peers that lack entries which they have confirmed. Such a peer must not vote while the other voters can form a majority. They
 * cannot after all disks were restored from snapshots of different times. The voter with the longest log then accepts the others, because no
 * voter has more. Pure; not thread-safe.
 */
public final class OlderCopies {
    /** This broker can win the next election again. But if all other voters are older copies too, no election helps. */
    private static final int STEP_DOWNS_MAX = 5;

    private final String self;

    /** The handshakes of other voters since this broker last had a leader or a new entry. */
    private final Map<String, Heard> heard = new HashMap<>();

    /** The confirmations that no longer count, by peer. */
    private final Map<String, PeerPosition> excused = new HashMap<>();

    private long heardAtIndex = -1;
    private long rejectionsAsLeader;

    private record Heard(PeerPosition stated, PeerPosition confirmed) {
        boolean isOlderCopy() {
            return confirmed.isAheadOf(stated);
        }
    }

    /** The quorum as this broker knows it. */
    public record Quorum(PeerPosition own, boolean hasLeader, Set<String> voters) {}

    /** The reaction of a broker that a peer has rejected as an older copy. */
    public enum Reaction {
        STOP_BROKER,
        STEP_DOWN,
        /** Tells the operator to replace the metadata of that peer. */
        WARN,
        NONE
    }

    public OlderCopies(String self) {
        this.self = self;
    }

    /**
     * @param stated the position in the peer's handshake
     * @param confirmed the position that it is known to have had
     */
    public PositionVerdict judge(String peer, PeerPosition stated, PeerPosition confirmed, Quorum quorum) {
        var handshake = new Heard(stated, confirmed);
        boolean isElecting = !quorum.hasLeader && quorum.voters.contains(self);
        if (!isElecting || heardAtIndex != quorum.own.index()) {
            heard.clear();
            heardAtIndex = quorum.own.index();
        }
        if (isElecting && quorum.voters.contains(peer)) {
            heard.put(peer, handshake);
        }
        if (!handshake.isOlderCopy() || !confirmed.isAheadOf(excused.getOrDefault(peer, PeerPosition.NONE))) {
            return PositionVerdict.ACCEPT;
        }
        // With a later term, the peer may belong to a majority that has begun another history.
        if (!heard.containsKey(peer) || stated.term() > quorum.own.term()) {
            return PositionVerdict.REJECT;
        }
        if (!isNewestOfOlderCopies(quorum)) {
            return PositionVerdict.WAIT;
        }
        heard.forEach((voter, each) -> excused.put(voter, each.confirmed));
        return PositionVerdict.EXCUSE;
    }

    /**
     * Once a majority has continued with this broker, the peer has the history that must end. It learns that from the entries of a leader, but
     * accepts none from this broker. So another voter has to lead.
     *
     * @param hasCommittedWithOthers whether a group of several voters has committed an entry since Ratis started here
     */
    public Reaction rejected(boolean hasCommittedWithOthers, boolean isLeader) {
        if (!hasCommittedWithOthers) {
            return Reaction.STOP_BROKER;
        }
        if (!isLeader) {
            return Reaction.NONE;
        }
        long earlier = rejectionsAsLeader++;
        if (earlier < STEP_DOWNS_MAX) {
            return Reaction.STEP_DOWN;
        }
        return earlier == STEP_DOWNS_MAX ? Reaction.WARN : Reaction.NONE;
    }

    private boolean isNewestOfOlderCopies(Quorum quorum) {
        List<Heard> others = quorum.voters.stream()
                .filter(heard::containsKey)
                .map(heard::get)
                .toList();
        int voters = quorum.voters.size();
        return others.size() == voters - 1
                && others.stream().noneMatch(other -> other.stated.isAheadOf(quorum.own))
                && 2 * others.stream().filter(Heard::isOlderCopy).count() >= voters;
    }
}
