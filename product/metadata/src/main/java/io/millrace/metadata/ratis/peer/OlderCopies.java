package io.millrace.metadata.ratis.peer;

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
    private final String self;

    /** The handshakes of other voters since this broker last had a leader or a new entry. */
    private final Map<String, Heard> heard = new HashMap<>();

    /** The confirmations that no longer count, by peer. */
    private final Map<String, PeerPosition> excused = new HashMap<>();

    private long heardAtIndex = -1;

    private record Heard(PeerPosition stated, PeerPosition confirmed) {
        boolean isOlderCopy() {
            return confirmed.isAheadOf(stated);
        }
    }

    /** The quorum as this broker knows it. */
    public record Quorum(PeerPosition own, boolean hasLeader, Set<String> voters) {}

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

    private boolean isNewestOfOlderCopies(Quorum quorum) {
        List<Heard> others = quorum.voters.stream()
                .filter(voter -> !voter.equals(self) && heard.containsKey(voter))
                .map(heard::get)
                .toList();
        int voters = quorum.voters.size();
        return others.size() == voters - 1
                && others.stream().noneMatch(other -> other.stated.isAheadOf(quorum.own))
                && 2 * others.stream().filter(Heard::isOlderCopy).count() >= voters;
    }
}
