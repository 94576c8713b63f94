package io.millrace.quorum.ratis.state;

import java.util.List;
import java.util.Optional;

/**
 * The Raft group as one broker knows it.
 *
 * @param leader peer id; empty if the broker has no contact with a leader
 * @param members the voters
 * @param changing whether the members are the result of a change that is not complete, or the leader is bringing a new one up to date
 */
public record QuorumView(Optional<String> leader, long term, List<QuorumMember> members, boolean changing) {
    /** The view of a broker that knows nothing of the group. */
    public static final QuorumView NONE = new QuorumView(Optional.empty(), 0, List.of(), false);

    public QuorumView {
        members = List.copyOf(members);
    }

    public boolean isLedBy(String peer) {
        return leader.filter(peer::equals).isPresent();
    }

    public boolean hasVoter(String peer) {
        return members.stream().anyMatch(member -> member.peer().equals(peer));
    }

    public QuorumView withoutLeader() {
        return new QuorumView(Optional.empty(), term, members, changing);
    }
}
