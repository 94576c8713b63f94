package io.millrace.metadata.ratis.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Chooses the voters of the metadata quorum, and the next single change that leads to them. Pure.
 *
 * <ul>
 *   <li>One broker is the only voter. Two brokers both vote, so that an acknowledged change is on two disks, as long as both are running. From
 *       three brokers on there are three voters, from five on five. Four voters tolerate no more failures than three, and more than five
 *       slow down each commit.
 *   <li>Voters keep their role. A voter that fails is replaced first and removed then, if there is a replacement.
 *   <li>A change adds or removes one voter, so the majorities before and after it overlap.
 *   <li>A new peer starts as a listener, and becomes a voter when it has caught up. Brokers that do not vote stay listeners: Ratis shuts down a
 *       peer that is not in the group at all.
 * </ul>
 */
public final class VoterPlan {
    private static final int MAX_VOTERS = 5;

    private final Map<String, Candidate> candidates;
    private final List<QuorumMember> members;

    /**
     * A broker that belongs to the cluster.
     *
     * @param rack empty if unknown
     * @param mayVote whether the broker can be a voter. Otherwise it is always a listener
     */
    public record Candidate(String peer, String address, String rack, Availability availability, boolean mayVote) {
        private boolean isReachable() {
            return availability == Availability.REACHABLE;
        }

        private boolean isUsableVoter() {
            return mayVote && availability != Availability.LOST;
        }
    }

    /** Whether the plan can rely on a broker. */
    public enum Availability {
        /** The broker responds. Only such brokers are added or made voters, because the change waits for them. */
        REACHABLE,
        /** The broker does not respond, but has not been away for long. It keeps its role. */
        UNREACHABLE,
        /** The broker has been away for so long that another one replaces it as a voter. */
        LOST
    }

    private VoterPlan(List<QuorumMember> members, List<Candidate> candidates) {
        this.members = members;
        this.candidates = candidates.stream().collect(Collectors.toMap(Candidate::peer, Function.identity()));
    }

    /** Returns the members after the next change, or empty if none is needed. */
    public static Optional<List<QuorumMember>> next(List<QuorumMember> members, List<Candidate> candidates) {
        return new VoterPlan(members, candidates).next();
    }

    static int voters(int brokers) {
        if (brokers >= MAX_VOTERS) {
            return MAX_VOTERS;
        }
        return brokers == 4 ? 3 : brokers;
    }

    private Optional<List<QuorumMember>> next() {
        return addListener().or(this::promoteListener).or(this::removeVoter).or(this::removeListener);
    }

    private Optional<List<QuorumMember>> addListener() {
        return candidates.values().stream()
                .filter(Candidate::isReachable)
                .filter(candidate ->
                        members.stream().noneMatch(member -> member.peer().equals(candidate.peer())))
                .min(Comparator.comparing(Candidate::peer))
                .map(this::with);
    }

    private List<QuorumMember> with(Candidate added) {
        List<QuorumMember> more = new ArrayList<>(members);
        more.add(new QuorumMember(added.peer(), added.address(), QuorumMember.Role.LISTENER));
        return List.copyOf(more);
    }

    private Optional<List<QuorumMember>> promoteListener() {
        if (usableVoters() >= targetVoters()) {
            return Optional.empty();
        }
        return members.stream()
                .filter(member -> !member.isVoter() && isUsableVoter(member) && isReachable(member))
                .min(Comparator.comparingLong(this::votersInSameRack).thenComparing(QuorumMember::peer))
                .map(chosen -> withRole(chosen, QuorumMember.Role.VOTER));
    }

    private List<QuorumMember> withRole(QuorumMember changed, QuorumMember.Role role) {
        return members.stream()
                .map(member -> member.equals(changed) ? member.withRole(role) : member)
                .toList();
    }

    private long votersInSameRack(QuorumMember listener) {
        String rack = rack(listener);
        return members.stream()
                .filter(member -> member.isVoter() && isUsableVoter(member))
                .filter(member -> !rack.isEmpty() && rack(member).equals(rack))
                .count();
    }

    private String rack(QuorumMember member) {
        return candidate(member).map(Candidate::rack).orElse("");
    }

    /** A voter that may no longer vote is removed at once, a lost one only after its replacement. The last usable voter is never removed. */
    private Optional<List<QuorumMember>> removeVoter() {
        boolean isReplaced = usableVoters() >= targetVoters();
        return members.stream()
                .filter(member -> member.isVoter() && !isUsableVoter(member))
                .filter(member -> usableVoters() > 0 && (isReplaced || !mayVote(member)))
                .min(Comparator.comparing(QuorumMember::peer))
                .map(leaving -> candidate(leaving).isPresent()
                        ? withRole(leaving, QuorumMember.Role.LISTENER)
                        : without(leaving));
    }

    private Optional<List<QuorumMember>> removeListener() {
        return members.stream()
                .filter(member -> !member.isVoter() && candidate(member).isEmpty())
                .min(Comparator.comparing(QuorumMember::peer))
                .map(this::without);
    }

    private List<QuorumMember> without(QuorumMember leaving) {
        return members.stream().filter(member -> !member.equals(leaving)).toList();
    }

    private Optional<Candidate> candidate(QuorumMember member) {
        return Optional.ofNullable(candidates.get(member.peer()));
    }

    private boolean isUsableVoter(QuorumMember member) {
        return candidate(member).filter(Candidate::isUsableVoter).isPresent();
    }

    private boolean isReachable(QuorumMember member) {
        return candidate(member).filter(Candidate::isReachable).isPresent();
    }

    private boolean mayVote(QuorumMember member) {
        return candidate(member).filter(Candidate::mayVote).isPresent();
    }

    private long usableVoters() {
        return members.stream()
                .filter(member -> member.isVoter() && isUsableVoter(member))
                .count();
    }

    private int targetVoters() {
        List<Candidate> mayVote =
                candidates.values().stream().filter(Candidate::mayVote).toList();
        if (mayVote.size() != 2) {
            return voters(mayVote.size());
        }
        return Math.max(
                1, (int) mayVote.stream().filter(Candidate::isUsableVoter).count());
    }
}
