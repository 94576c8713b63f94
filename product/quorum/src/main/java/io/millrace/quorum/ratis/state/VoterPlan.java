package io.millrace.quorum.ratis.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
 *   <li>The loss of one rack leaves a majority, if any choice of voters achieves that. For this, running voters are exchanged, and three
 *       are preferred to five. A broker without a rack counts as a rack of its own.
 *   <li>A change adds or removes one voter, so the majorities before and after it overlap.
 *   <li>All other brokers are observers, outside the Raft group.
 * </ul>
 */
public final class VoterPlan {
    private static final int MAX_VOTERS = 5;
    private static final int MIN_VOTERS_FOR_A_FAILURE = 3;

    private final Map<String, Candidate> candidates;
    private final List<QuorumMember> members;

    /**
     * A broker that belongs to the cluster.
     *
     * @param rack empty if unknown
     * @param mayVote whether the broker can be a voter. Otherwise it is always an observer
     */
    public record Candidate(String peer, String address, String rack, Availability availability, boolean mayVote) {
        public boolean isReachable() {
            return availability == Availability.REACHABLE;
        }

        private boolean isUsableVoter() {
            return mayVote && availability != Availability.LOST;
        }
    }

    /** Whether the plan can rely on a broker. */
    public enum Availability {
        /** The broker responds. Only such brokers are made voters, because the change waits for them. */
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

    /**
     * Returns the number of voters.
     *
     * @param racks of all brokers that may vote; empty where unknown
     */
    public static int voters(List<String> racks) {
        if (racks.size() < MAX_VOTERS) {
            return Math.min(racks.size(), MIN_VOTERS_FOR_A_FAILURE);
        }
        return !canSurviveAnyRack(racks, MAX_VOTERS) && canSurviveAnyRack(racks, MIN_VOTERS_FOR_A_FAILURE)
                ? MIN_VOTERS_FOR_A_FAILURE
                : MAX_VOTERS;
    }

    /** Whether this many voters can be chosen so that a majority is left without any one rack. */
    private static boolean canSurviveAnyRack(List<String> racks, int voters) {
        long usable = racks.stream().filter(String::isEmpty).count();
        for (String rack : Set.copyOf(racks)) {
            usable += rack.isEmpty() ? 0 : Math.min(Collections.frequency(racks, rack), minority(voters));
        }
        return voters >= MIN_VOTERS_FOR_A_FAILURE && usable >= voters;
    }

    /** The most voters whose loss leaves a majority. */
    private static int minority(int voters) {
        return (voters - 1) / 2;
    }

    private Optional<List<QuorumMember>> next() {
        return addVoter().or(this::removeVoter).or(this::spreadOverRacks).or(this::removeSurplusVoter);
    }

    /** A lost voter can return between the two steps of its replacement. An even number needs a larger majority, and tolerates no more. */
    private Optional<List<QuorumMember>> removeSurplusVoter() {
        List<Candidate> voters = reachableVoters();
        int count = members.size();
        if (voters.size() < count || count <= Math.max(targetVoters(), MIN_VOTERS_FOR_A_FAILURE) || count % 2 != 0) {
            return Optional.empty();
        }
        return inMostCrowdedRack(voters).map(surplus -> without(surplus.peer()));
    }

    private List<Candidate> reachableVoters() {
        return members.stream()
                .flatMap(member -> candidate(member).stream())
                .filter(Candidate::isReachable)
                .toList();
    }

    private Optional<Candidate> inMostCrowdedRack(List<Candidate> voters) {
        return voters.stream()
                .max(Comparator.comparingLong(this::votersInSameRack).thenComparing(Candidate::peer));
    }

    private Optional<List<QuorumMember>> addVoter() {
        return usableVoters() < targetVoters() ? bestObserver().map(this::with) : Optional.empty();
    }

    private Optional<Candidate> bestObserver() {
        return candidates.values().stream()
                .filter(candidate -> candidate.isUsableVoter() && candidate.isReachable())
                .filter(candidate ->
                        members.stream().noneMatch(member -> member.peer().equals(candidate.peer())))
                .min(Comparator.comparingLong(this::votersInSameRack).thenComparing(Candidate::peer));
    }

    /**
     * Moves a vote away from a rack whose loss would leave no majority: first adds an observer of another rack, then removes a voter. It
     * waits while any voter is away, because the quorum tolerates less during the exchange.
     */
    private Optional<List<QuorumMember>> spreadOverRacks() {
        List<Candidate> voters = reachableVoters();
        int target = targetVoters();
        if (voters.size() < members.size() || !canSurviveAnyRack(racks(), target)) {
            return Optional.empty();
        }
        return inMostCrowdedRack(voters)
                .filter(crowded -> votersInSameRack(crowded) > minority(Math.min(voters.size(), target)))
                .flatMap(crowded -> voters.size() > target
                        ? Optional.of(without(crowded.peer()))
                        : bestObserver()
                                .filter(observer -> votersInSameRack(observer) < minority(target))
                                .map(this::with));
    }

    private List<QuorumMember> without(String peer) {
        return members.stream().filter(member -> !member.peer().equals(peer)).toList();
    }

    private List<String> racks() {
        return candidates.values().stream()
                .filter(Candidate::mayVote)
                .map(Candidate::rack)
                .toList();
    }

    private List<QuorumMember> with(Candidate added) {
        List<QuorumMember> more = new ArrayList<>(members);
        more.add(new QuorumMember(added.peer(), added.address()));
        return List.copyOf(more);
    }

    private long votersInSameRack(Candidate broker) {
        return members.stream()
                .flatMap(member -> candidate(member).stream())
                .filter(voter -> voter.isUsableVoter()
                        && !voter.rack().isEmpty()
                        && voter.rack().equals(broker.rack()))
                .count();
    }

    /** A voter that may no longer vote is removed at once, a lost one only after its replacement. The last usable voter is never removed. */
    private Optional<List<QuorumMember>> removeVoter() {
        boolean isReplaced = usableVoters() >= targetVoters();
        return members.stream()
                .filter(member -> !isUsableVoter(member))
                .filter(member -> usableVoters() > 0 && (isReplaced || !mayVote(member)))
                .min(Comparator.comparingInt(this::removalOrder).thenComparing(QuorumMember::peer))
                .map(leaving -> without(leaving.peer()));
    }

    /** The remaining voters must commit the change. A peer that has left the cluster never votes again, and an absent one may not. */
    private int removalOrder(QuorumMember member) {
        return candidate(member).map(broker -> broker.isReachable() ? 2 : 1).orElse(0);
    }

    private Optional<Candidate> candidate(QuorumMember member) {
        return Optional.ofNullable(candidates.get(member.peer()));
    }

    private boolean isUsableVoter(QuorumMember member) {
        return candidate(member).filter(Candidate::isUsableVoter).isPresent();
    }

    private boolean mayVote(QuorumMember member) {
        return candidate(member).filter(Candidate::mayVote).isPresent();
    }

    private long usableVoters() {
        return members.stream().filter(this::isUsableVoter).count();
    }

    private int targetVoters() {
        List<Candidate> mayVote =
                candidates.values().stream().filter(Candidate::mayVote).toList();
        if (mayVote.size() != 2) {
            return voters(racks());
        }
        return Math.max(
                1, (int) mayVote.stream().filter(Candidate::isUsableVoter).count());
    }
}
