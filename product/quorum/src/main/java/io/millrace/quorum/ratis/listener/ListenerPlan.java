package io.millrace.quorum.ratis.listener;

import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.VoterPlan;
import io.millrace.quorum.ratis.state.VoterPlan.Candidate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the next change of a Raft group with listeners. {@link VoterPlan} chooses the voters. A new broker starts as a listener, and a voter
 * that stays in the cluster becomes one. Pure.
 */
public final class ListenerPlan {
    private ListenerPlan() {}

    /** Returns the members after the next change, or empty if none is needed. */
    public static Optional<List<QuorumMember>> next(List<QuorumMember> members, List<Candidate> candidates) {
        Set<String> brokers = candidates.stream().map(Candidate::peer).collect(Collectors.toSet());
        return addListener(members, candidates)
                .or(() -> VoterPlan.next(
                                members.stream().filter(QuorumMember::isVoter).toList(), candidates)
                        .map(voters -> withVoters(members, voters, brokers)))
                .or(() -> removeListener(members, brokers));
    }

    private static Optional<List<QuorumMember>> addListener(List<QuorumMember> members, List<Candidate> candidates) {
        return candidates.stream()
                .filter(candidate -> candidate.isReachable() && !contains(members, candidate.peer()))
                .min(Comparator.comparing(Candidate::peer))
                .map(added -> new QuorumMember(added.peer(), added.address(), QuorumMember.Role.LISTENER))
                .map(added -> Stream.concat(members.stream(), Stream.of(added)).toList());
    }

    /** A new voter is reachable, so it is a listener already. */
    private static List<QuorumMember> withVoters(
            List<QuorumMember> members, List<QuorumMember> voters, Set<String> brokers) {
        return members.stream()
                .filter(member ->
                        !member.isVoter() || contains(voters, member.peer()) || brokers.contains(member.peer()))
                .map(member -> member.withRole(
                        contains(voters, member.peer()) ? QuorumMember.Role.VOTER : QuorumMember.Role.LISTENER))
                .toList();
    }

    private static Optional<List<QuorumMember>> removeListener(List<QuorumMember> members, Set<String> brokers) {
        return members.stream()
                .filter(member -> !member.isVoter() && !brokers.contains(member.peer()))
                .min(Comparator.comparing(QuorumMember::peer))
                .map(leaving -> members.stream()
                        .filter(member -> !member.equals(leaving))
                        .toList());
    }

    private static boolean contains(List<QuorumMember> members, String peer) {
        return members.stream().anyMatch(member -> member.peer().equals(peer));
    }
}
