package io.millrace.quorum.ratis.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.TestSeed;
import io.millrace.quorum.ratis.state.VoterPlan.Availability;
import io.millrace.quorum.ratis.state.VoterPlan.Candidate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VoterPlanTest {
    private static final List<QuorumMember> SINGLE = List.of(new QuorumMember("1", "host-1"));

    private static Candidate candidate(int id, String rack, boolean isReachable) {
        return candidate(id, rack, isReachable ? Availability.REACHABLE : Availability.LOST);
    }

    private static Candidate candidate(int id, String rack, Availability availability) {
        return new Candidate("" + id, "host-" + id, rack, availability, true);
    }

    private static List<Candidate> brokers(int... ids) {
        return IntStream.of(ids).mapToObj(id -> candidate(id, "", true)).toList();
    }

    private static List<Candidate> brokersUpTo(int count) {
        return brokers(IntStream.rangeClosed(1, count).toArray());
    }

    /** The members after all changes of the plan. */
    private static List<QuorumMember> planned(List<QuorumMember> from, List<Candidate> candidates) {
        List<QuorumMember> members = from;
        Optional<List<QuorumMember>> next = VoterPlan.next(members, candidates);
        for (int steps = 0; next.isPresent(); steps++) {
            assertThat(steps).isLessThan(50);
            members = next.get();
            next = VoterPlan.next(members, candidates);
        }
        return members;
    }

    private static Set<String> voters(List<QuorumMember> members) {
        return members.stream().map(QuorumMember::peer).collect(Collectors.toSet());
    }

    @Test
    void choosesUpToFiveVoters() {
        int[] expected = {1, 2, 3, 3, 5, 5, 5, 5};
        for (int brokers = 1; brokers <= expected.length; brokers++) {
            List<QuorumMember> members = planned(SINGLE, brokersUpTo(brokers));
            assertThat(voters(members)).as("voters of %d", brokers).hasSize(expected[brokers - 1]);
        }
    }

    @Test
    void replacesTwoLostVotersOfTwelveBrokers() {
        List<QuorumMember> five = planned(SINGLE, brokersUpTo(12));
        List<String> lost = List.of(five.get(0).peer(), five.get(3).peer());
        List<Candidate> candidates = IntStream.rangeClosed(1, 12)
                .mapToObj(id -> candidate(id, "", !lost.contains("" + id)))
                .toList();

        assertThat(voters(planned(five, candidates))).hasSize(5).doesNotContainAnyElementsOf(lost);
    }

    @Test
    void skipsAnUnreachableNewBroker() {
        List<Candidate> candidates = new ArrayList<>(brokers(1, 3, 4));
        candidates.add(candidate(2, "", Availability.UNREACHABLE));
        List<QuorumMember> members = planned(SINGLE, candidates);
        assertThat(voters(members)).containsExactlyInAnyOrder("1", "3", "4");
        assertThat(members).extracting(QuorumMember::peer).doesNotContain("2");
    }

    @Test
    void addsOneBrokerAtATime() {
        assertThat(VoterPlan.next(SINGLE, brokersUpTo(4)).orElseThrow()).hasSize(2);
    }

    @Test
    void keepsTheRolesOfUnreachableBrokers() {
        List<QuorumMember> four = planned(SINGLE, brokersUpTo(4));
        List<Candidate> candidates = List.of(
                candidate(1, "", Availability.REACHABLE),
                candidate(2, "", Availability.UNREACHABLE),
                candidate(3, "", Availability.LOST),
                candidate(4, "", Availability.UNREACHABLE));
        assertThat(VoterPlan.next(four, candidates)).isEmpty();
    }

    @Test
    void keepsVotersWhenBrokersAreAdded() {
        List<QuorumMember> three = planned(SINGLE, brokersUpTo(3));
        assertThat(voters(planned(three, brokersUpTo(5)))).containsAll(voters(three));
    }

    @Test
    void replacesAVoterBeforeItIsRemoved() {
        List<QuorumMember> four = planned(SINGLE, brokersUpTo(4));
        List<Candidate> candidates = brokers(2, 3, 4);
        List<QuorumMember> withReplacement = VoterPlan.next(four, candidates).orElseThrow();
        assertThat(voters(withReplacement)).containsExactlyInAnyOrder("1", "2", "3", "4");
        assertThat(voters(planned(four, candidates))).containsExactlyInAnyOrder("2", "3", "4");

        assertThat(voters(planned(withReplacement, brokersUpTo(4))))
                .as("the lost voter has returned between the two steps")
                .containsExactlyInAnyOrder("1", "2", "3");
    }

    @Test
    void replacesALostVoterWhichReturnsAsAnObserver() {
        List<QuorumMember> four = planned(SINGLE, brokersUpTo(4));
        List<Candidate> oneLost = new ArrayList<>(brokers(1, 2, 4));
        oneLost.add(candidate(3, "", false));
        List<QuorumMember> replaced = planned(four, oneLost);
        assertThat(voters(replaced)).containsExactlyInAnyOrder("1", "2", "4");
        assertThat(replaced).hasSize(3);
        assertThat(planned(replaced, brokersUpTo(4))).isEqualTo(replaced);
    }

    @Test
    void keepsALostVoterWithoutAReplacement() {
        List<QuorumMember> three = planned(SINGLE, brokersUpTo(3));
        List<Candidate> oneLost = List.of(candidate(1, "", true), candidate(2, "", true), candidate(3, "", false));
        assertThat(voters(three)).hasSize(3);
        assertThat(VoterPlan.next(three, oneLost).map(VoterPlanTest::voters).orElse(Set.of("1", "2", "3")))
                .contains("3");
    }

    @Test
    void demotesTheLostOneOfTwoVoters() {
        List<QuorumMember> two = planned(SINGLE, brokersUpTo(2));
        List<Candidate> oneLost = List.of(candidate(1, "", false), candidate(2, "", true));
        assertThat(voters(planned(two, oneLost))).containsExactly("2");
        assertThat(voters(planned(planned(two, oneLost), brokersUpTo(2)))).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void removesTheFormerPeerOfARejoiningBrokerBeforeAFencedVoter() {
        List<QuorumMember> three = planned(SINGLE, brokersUpTo(3));
        List<Candidate> candidates = List.of(
                candidate(1, "", true),
                candidate(2, "", false),
                new Candidate("3.new", "host-3", "", Availability.UNREACHABLE, false));
        assertThat(voters(VoterPlan.next(three, candidates).orElseThrow())).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void removesALostVoterBeforeAReachableOne() {
        List<QuorumMember> three = planned(SINGLE, brokersUpTo(3));
        List<Candidate> candidates = List.of(
                candidate(1, "", true),
                new Candidate("2", "host-2", "", Availability.REACHABLE, false),
                candidate(3, "", false));
        assertThat(voters(VoterPlan.next(three, candidates).orElseThrow())).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void demotesAVoterThatMayNotVote() {
        List<QuorumMember> three = planned(SINGLE, brokersUpTo(3));
        List<Candidate> candidates = List.of(
                candidate(1, "", true),
                candidate(2, "", true),
                new Candidate("3", "host-3", "", Availability.REACHABLE, false));
        List<QuorumMember> members = planned(three, candidates);
        assertThat(voters(members)).containsExactlyInAnyOrder("1", "2");
        assertThat(members).hasSize(2);
    }

    @Test
    void spreadsVotersOverRacks() {
        List<Candidate> candidates = List.of(
                candidate(1, "x", true),
                candidate(2, "x", true),
                candidate(3, "x", true),
                candidate(4, "y", true),
                candidate(5, "z", true),
                candidate(6, "z", true));
        List<Candidate> four = List.of(candidates.get(0), candidates.get(1), candidates.get(3), candidates.get(4));
        assertThat(voters(planned(SINGLE, four))).containsExactlyInAnyOrder("1", "4", "5");
        assertThat(voters(planned(SINGLE, candidates))).contains("1", "4", "5");
    }

    /** Each letter is the rack of a broker, and a dash one without a rack. They join in this order, each after the plan has settled. */
    private static List<QuorumMember> afterJoining(String racks) {
        List<QuorumMember> members = SINGLE;
        for (int count = 1; count <= racks.length(); count++) {
            members = planned(members, inRacks(racks.substring(0, count)));
        }
        return members;
    }

    private static List<Candidate> inRacks(String racks) {
        return IntStream.range(0, racks.length())
                .mapToObj(i -> candidate(i + 1, racks.substring(i, i + 1).replace("-", ""), true))
                .toList();
    }

    private static boolean survivesAnyRack(String racks, List<Integer> voters) {
        return racks.chars()
                .filter(rack -> rack != '-')
                .allMatch(rack -> 2
                                * voters.stream()
                                        .filter(id -> racks.charAt(id - 1) != rack)
                                        .count()
                        > voters.size());
    }

    /** Tries all sets of three and five voters, without the arithmetic of the plan. */
    private static boolean anyVotersSurvive(String racks, int size) {
        return IntStream.range(0, 1 << racks.length())
                .filter(set -> Integer.bitCount(set) == size)
                .mapToObj(set -> IntStream.rangeClosed(1, racks.length())
                        .filter(id -> (set >> (id - 1) & 1) == 1)
                        .boxed()
                        .toList())
                .anyMatch(voters -> survivesAnyRack(racks, voters));
    }

    @Test
    void noRackHoldsAMajorityThatCouldBeAvoidedInAnyOrderOfJoining() {
        for (int brokers = 3; brokers <= 6; brokers++) {
            for (int order = 0; order < 1 << (2 * brokers); order++) {
                int digits = order;
                String racks = IntStream.range(0, brokers)
                        .mapToObj(i -> String.valueOf("abc-".charAt(digits >> (2 * i) & 3)))
                        .collect(Collectors.joining());
                List<Integer> voters = voters(afterJoining(racks)).stream()
                        .map(Integer::valueOf)
                        .toList();
                boolean withThree = anyVotersSurvive(racks, 3);
                boolean withFive = anyVotersSurvive(racks, 5);

                assertThat(survivesAnyRack(racks, voters)).as(racks).isEqualTo(withThree || withFive);
                assertThat(voters).as(racks).hasSize(brokers < 5 || (withThree && !withFive) ? 3 : 5);
            }
        }
    }

    @Test
    void exchangesNoVoterWhileOneIsAway() {
        List<QuorumMember> three = afterJoining("aab");
        List<Candidate> candidates = new ArrayList<>(inRacks("aabc"));
        candidates.set(2, candidate(3, "b", Availability.UNREACHABLE));

        assertThat(VoterPlan.next(three, candidates)).isEmpty();
    }

    @Test
    void returnsTheVoteToARackThatWasLost() {
        List<Candidate> withoutC = new ArrayList<>(inRacks("abca"));
        withoutC.set(2, candidate(3, "c", Availability.LOST));
        List<QuorumMember> replaced = planned(afterJoining("abca"), withoutC);
        assertThat(voters(replaced)).containsExactlyInAnyOrder("1", "2", "4");

        assertThat(voters(planned(replaced, inRacks("abca")))).containsExactlyInAnyOrder("1", "2", "3");
    }

    @Test
    void changesAtMostOneVoterAtATimeAndKeepsTheLast() {
        long seed = TestSeed.next();
        Random random = new Random(seed);
        List<QuorumMember> members = SINGLE;
        for (int round = 0; round < 500; round++) {
            List<Candidate> candidates = randomBrokers(random);
            Optional<List<QuorumMember>> next = VoterPlan.next(members, candidates);
            for (int steps = 0; next.isPresent(); steps++) {
                checkChange(members, next.get(), seed);
                assertThat(steps).as("-Dseed=%d round %d", seed, round).isLessThan(50);
                members = next.get();
                next = VoterPlan.next(members, candidates);
            }
        }
    }

    private static List<Candidate> randomBrokers(Random random) {
        List<Candidate> candidates = new ArrayList<>();
        for (int id = 1; id <= 8; id++) {
            if (random.nextInt(3) > 0) {
                candidates.add(candidate(id, "" + random.nextInt(3), random.nextInt(5) > 0));
            }
        }
        return candidates;
    }

    private static void checkChange(List<QuorumMember> before, List<QuorumMember> after, long seed) {
        Set<String> changed = new HashSet<>(voters(before));
        changed.addAll(voters(after));
        Set<String> kept = new HashSet<>(voters(before));
        kept.retainAll(voters(after));
        changed.removeAll(kept);
        assertThat(changed).as("-Dseed=%d, from %s to %s", seed, before, after).hasSizeLessThan(2);
        assertThat(voters(after)).as("-Dseed=%d", seed).isNotEmpty();
        assertThat(after.stream().map(QuorumMember::peer).distinct().count()).isEqualTo(after.size());
    }
}
