package io.millrace.quorum.ratis.election;

import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides whether a follower starts an election without waiting for its timeout, because the process of the leader has ended. Only the first
 * of the remaining voters does, so that the votes are not split. If it loses, the timeouts apply as usual.
 *
 * @param hasStopped whether the process of a peer is known to have ended
 * @param isReachable whether this broker has a connection to a peer
 */
public record EarlyElection(String self, Predicate<String> hasStopped, Predicate<String> isReachable) {
    public boolean isDue(QuorumView view) {
        if (view.changing()
                || view.isLedBy(self)
                || view.leader().filter(hasStopped).isEmpty()) {
            return false;
        }
        List<String> voters =
                view.members().stream().map(QuorumMember::peer).sorted().toList();
        List<String> remaining = voters.stream()
                .filter(peer -> peer.equals(self) || !hasStopped.test(peer))
                .toList();
        // This election has no pre-vote. Without a majority it would only raise the term.
        long votes = remaining.stream()
                .filter(peer -> peer.equals(self) || isReachable.test(peer))
                .count();
        return votes > voters.size() / 2 && remaining.getFirst().equals(self);
    }
}
