package io.millrace.metadata.slow;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerState;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.SinglePartitionCluster;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.SlowBrokers.Evidence;
import io.millrace.metadata.SlowBrokers.Mark;
import io.millrace.metadata.SlowBrokers.Symptom;
import io.millrace.metadata.controller.PreferredLeaderElection;
import io.millrace.metadata.slow.DemotionPolicy.Decision;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each broker leads partitions that all others follow, unless a test says otherwise. A flush takes 2 ms, and replication 5 ms. */
class DemotionPolicyTest {
    private static final long FLUSH_MS = 2;
    private static final long REPLICATION_MS = 5;
    private static final long HEAVY = 100_000_000;

    private final DemotionPolicy policy = new DemotionPolicy();
    private final Map<Integer, Long> diskMs = new HashMap<>();

    /** By leader and follower. */
    private final Map<List<Integer>, Long> linkMs = new HashMap<>();

    private final Map<Integer, Long> diskLoad = new HashMap<>();
    private final Map<Integer, Long> networkLoad = new HashMap<>();
    private final Set<Integer> rare = new HashSet<>();
    private final Set<Integer> warmingUp = new HashSet<>();
    private final Set<Integer> withoutPartitions = new HashSet<>();
    private SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(3);
    private long minWaitMs = 40;
    private long nowNanos;

    private WorkReport report(int id) {
        Map<Integer, Long> waits = new HashMap<>(Map.of(id, diskMs.getOrDefault(id, FLUSH_MS)));
        if (!withoutPartitions.contains(id) && !demoted().contains(id)) {
            for (int follower : cluster.image().brokers().keySet()) {
                waits.putIfAbsent(
                        follower,
                        diskMs.getOrDefault(follower, 0L) + linkMs.getOrDefault(List.of(id, follower), REPLICATION_MS));
            }
        }
        return new WorkReport(
                id,
                warmingUp.contains(id),
                diskLoad.getOrDefault(id, 0L),
                networkLoad.getOrDefault(id, 0L),
                waits,
                rare);
    }

    /** Returns the demoted brokers after some seconds. */
    private Set<Integer> after(long seconds) {
        for (long second = 0; second < seconds; second++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            cluster.image().brokers().keySet().forEach(id -> policy.add(report(id), nowNanos));
            policy.decide(cluster.image(), minWaitMs, nowNanos)
                    .ifPresent(decision -> cluster.apply(
                            switch (decision) {
                                case Decision.Demote(Mark mark) -> SlowBrokers.mark(mark);
                                case Decision.Return(int id) -> SlowBrokers.unmark(id);
                            }));
        }
        return demoted();
    }

    private Set<Integer> demoted() {
        return SlowBrokers.brokers(cluster.image());
    }

    private Evidence evidence() {
        return SlowBrokers.marks(cluster.image()).getFirst().evidence();
    }

    private void slowDownSending(int leader, long ms) {
        cluster.image().brokers().keySet().forEach(follower -> linkMs.put(List.of(leader, follower), ms));
    }

    @ParameterizedTest
    @ValueSource(longs = {50, 6_000, 60_000})
    void demotesABrokerWithASlowDiskAfterThreeReports(long ms) {
        cluster.topic(1, 2, 0);
        diskMs.put(1, ms);

        assertThat(after(2)).isEmpty();
        assertThat(after(1)).containsExactly(1);
        assertThat(evidence()).isEqualTo(new Evidence(Symptom.DISK, ms, FLUSH_MS));
        assertThat(cluster.partition().leader()).isEqualTo(2);
        assertThat(PreferredLeaderElection.plan(cluster.image(), 1)).isEmpty();
        assertThat(after(600)).containsExactly(1);
    }

    @Test
    void demotesALeaderFromWhichItsFollowersCannotFetch() {
        slowDownSending(2, 4_000);

        assertThat(after(3)).containsExactly(2);
        assertThat(evidence()).isEqualTo(new Evidence(Symptom.LEADER, 4_000, REPLICATION_MS));
    }

    @Test
    void demotesTheOnlyLeaderIfItIsStuckButNotIfAllLinksAreLong() {
        withoutPartitions.addAll(Set.of(1, 2));
        slowDownSending(0, 300);
        assertThat(after(10)).isEmpty();

        slowDownSending(0, WaitComparison.STUCK_MS);
        assertThat(after(3)).containsExactly(0);
        assertThat(evidence().describe()).isEqualTo("its followers confirm its records after 2000 ms");
    }

    @Test
    void blamesTheFollowerIfTheOnlyLeaderWaitsForOneOfTwo() {
        withoutPartitions.addAll(Set.of(0, 1));
        linkMs.put(List.of(2, 0), 5_000L);

        assertThat(after(3)).containsExactly(0);
        assertThat(evidence().symptom()).isEqualTo(Symptom.FOLLOWER);
    }

    @Test
    void blamesNoFollowerForTheWaitsOfALeaderThatWasJustFenced() {
        cluster.changeState(0, BrokerState.FENCED);
        assertThat(after(1)).isEmpty();
        cluster.changeState(0, BrokerState.UNFENCED);
        linkMs.put(List.of(0, 2), 11_000L);

        assertThat(after(17)).isEmpty();
        assertThat(after(1)).containsExactly(2);
    }

    @Test
    void demotesABrokerThatWasJustFencedForItsOwnDisk() {
        cluster.changeState(0, BrokerState.FENCED);
        assertThat(after(1)).isEmpty();
        cluster.changeState(0, BrokerState.UNFENCED);
        diskMs.put(0, 6_000L);

        assertThat(after(3)).containsExactly(0);
        assertThat(evidence().symptom()).isEqualTo(Symptom.DISK);
    }

    @Test
    void demotesOneEndOfASlowLink() {
        linkMs.put(List.of(0, 1), 200L);
        linkMs.put(List.of(1, 0), 200L);

        assertThat(after(600)).containsExactly(1);
    }

    @Test
    void demotesNobodyIfMostDisksAreSlow() {
        diskMs.putAll(Map.of(1, 6_000L, 2, 6_000L));
        assertThat(after(10)).isEmpty();

        withoutPartitions.addAll(Set.of(1, 2));
        assertThat(after(10)).isEmpty();

        diskMs.put(0, 4_000L);
        assertThat(after(10)).isEmpty();
    }

    @Test
    void demotesNobodyIfOneBrokerReportsAFaultOfAllFirst() {
        diskMs.put(0, 500L);
        assertThat(after(2)).isEmpty();

        diskMs.putAll(Map.of(1, 500L, 2, 500L));
        assertThat(after(10)).isEmpty();
    }

    /** A producer that waits for each acknowledgement sends rarely while one broker is slow. */
    @Test
    void comparesWithRareWaitsButDoesNotHoldThemAgainstABroker() {
        rare.addAll(Set.of(0, 1, 2));
        diskMs.put(0, 6_000L);
        assertThat(after(10)).isEmpty();

        rare.remove(0);
        assertThat(after(3)).containsExactly(0);
    }

    @Test
    void keepsABrokerThatHasFarMoreToDo() {
        diskLoad.put(0, HEAVY);
        networkLoad.put(0, HEAVY);
        diskMs.put(0, 300L);
        slowDownSending(0, 3_000);
        assertThat(after(10)).isEmpty();

        diskLoad.putAll(Map.of(1, HEAVY, 2, HEAVY));
        assertThat(after(3)).containsExactly(0);
    }

    @Test
    void toleratesShortWaitsAndLongerOnesDuringAWarmUp() {
        diskMs.put(0, 30L);
        assertThat(after(10)).isEmpty();

        warmingUp.add(0);
        diskMs.put(0, 300L);
        assertThat(after(10)).isEmpty();

        diskMs.put(0, 400L);
        assertThat(after(3)).containsExactly(0);
    }

    @Test
    void waitsFourTimesAsLongAfterEachRelapseWithinAnHour() {
        for (long seconds : List.of(10L, 40L, 160L, 640L, 2_560L, 3_600L)) {
            assertReturnsAfter(seconds);
        }
        assertThat(after(DemotionPolicy.RETURN_MAX.toSeconds() + 1)).isEmpty();
        assertReturnsAfter(DemotionPolicy.FIRST_RETURN.toSeconds());
    }

    private void assertReturnsAfter(long seconds) {
        diskMs.put(0, 100L);
        assertThat(after(3)).containsExactly(0);
        diskMs.put(0, 35L);
        assertThat(after(seconds + 5)).as("it is only a little faster").containsExactly(0);
        diskMs.clear();
        assertThat(after(seconds)).containsExactly(0);
        assertThat(after(1)).isEmpty();
    }

    @Test
    void demotesOnlyOneBrokerOrRackAtATime() {
        cluster = SinglePartitionCluster.withBrokers(0);
        for (int id = 0; id < 12; id++) {
            cluster.apply(new RegisterBroker(RandomCommands.broker(id, "rack-" + id % 3, false)));
        }
        diskMs.put(0, 100L);
        assertThat(after(3)).containsExactly(0);

        diskMs.putAll(Map.of(1, 100L, 3, 100L, 4, 100L));
        assertThat(after(60)).containsExactlyInAnyOrder(0, 3);
    }

    @ParameterizedTest
    @CsvSource({"45, 0", "100, -1", "290, -1", "300, 1"})
    void replacesTheDemotedBrokerOnlyByOneThatIsThreeTimesAsSlow(long secondMs, int demoted) {
        demoteBrokerZero();
        diskMs.put(1, secondMs);

        Set<Integer> settled = after(20);

        assertThat(settled).isEqualTo(demoted < 0 ? Set.of() : Set.of(demoted));
        for (int second = 0; second < 600; second++) {
            assertThat(after(1)).isEqualTo(settled);
        }
    }

    @ParameterizedTest
    @CsvSource({"DISK, 100, 1", "FOLLOWER, 100, 1", "LEADER, 2999, 0", "LEADER, 3000, 1"})
    void endsALongBackOffForAnotherSlowBroker(Symptom symptom, long secondMs, int demoted) {
        cluster.apply(SlowBrokers.mark(
                new Mark(0, new Evidence(symptom, 1_000, FLUSH_MS), DemotionPolicy.RETURN_MAX.toMillis())));
        diskMs.put(1, secondMs);

        assertThat(after(10)).containsExactly(0);
        assertThat(after(2)).containsExactly(demoted);
    }

    @Test
    void endsAllDemotionsWhenItIsTurnedOff() {
        diskMs.put(0, 100L);
        assertThat(after(3)).containsExactly(0);

        minWaitMs = DemotionPolicy.OFF;
        assertThat(after(1)).isEmpty();
        assertThat(after(10)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'a,a,b,b', 2", "'a,a,a,b,b', 1", "'a,a,a,a', 1"})
    void demotesASecondBrokerOnlyInARackWithAtMostHalfOfTheBrokers(String racks, int demotions) {
        cluster = SinglePartitionCluster.withBrokers(0);
        for (String rack : racks.split(",", -1)) {
            cluster.apply(new RegisterBroker(
                    RandomCommands.broker(cluster.image().brokers().size(), rack, false)));
        }
        diskMs.put(0, 100L);
        assertThat(after(3)).containsExactly(0);

        diskMs.put(1, 100L);
        assertThat(after(10)).hasSize(demotions);
    }

    @Test
    void demotesNoSecondBrokerWithoutRacks() {
        cluster = SinglePartitionCluster.withBrokers(5);
        demoteBrokerZero();

        diskMs.put(1, 100L);
        assertThat(after(10)).containsExactly(0);
    }

    private void demoteBrokerZero() {
        diskMs.put(0, 100L);
        assertThat(after(3)).containsExactly(0);
    }

    @Test
    void startsTheConfirmationAgainForAnotherBroker() {
        diskMs.put(0, 100L);
        assertThat(after(2)).isEmpty();

        diskMs.clear();
        diskMs.put(1, 100L);
        assertThat(after(2)).isEmpty();
        assertThat(after(1)).containsExactly(1);
    }

    @Test
    void endsADemotionOnlyBelowThreeQuartersOfTheConfiguredWait() {
        demoteBrokerZero();
        withoutPartitions.addAll(Set.of(1, 2));

        diskMs.put(0, 30L);
        assertThat(after(20)).containsExactly(0);
        diskMs.put(0, 29L);
        assertThat(after(11)).isEmpty();
    }

    @Test
    void removesTheMarkOfAnUnregisteredBrokerAtOnce() {
        cluster.apply(new RegisterBroker(RandomCommands.broker(1, "a", false)));
        demoteBrokerZero();
        diskMs.clear();
        diskMs.put(1, 100L);
        assertThat(after(3)).containsExactly(0);

        cluster.changeState(0, BrokerState.FENCED);
        cluster.apply(new UnregisterBroker(0));
        assertThat(after(1)).isEmpty();
    }

    @Test
    void isIdleOnlyWithoutMarksAndReportsOfTheLastFourSeconds() {
        assertThat(policy.isIdle(cluster.image())).isTrue();

        policy.add(report(0), 0);
        long expiry = TimeUnit.SECONDS.toNanos(4);
        assertThat(policy.decide(cluster.image(), minWaitMs, expiry)).isEmpty();
        assertThat(policy.isIdle(cluster.image())).isFalse();
        assertThat(policy.decide(cluster.image(), minWaitMs, expiry + 1)).isEmpty();
        assertThat(policy.isIdle(cluster.image())).isTrue();

        markByAnotherController();
        assertThat(policy.isIdle(cluster.image())).isFalse();
    }

    private void markByAnotherController() {
        var evidence = new Evidence(Symptom.DISK, 100, FLUSH_MS);
        cluster.apply(SlowBrokers.mark(new Mark(0, evidence, DemotionPolicy.FIRST_RETURN.toMillis())));
    }

    @ParameterizedTest
    @CsvSource({"3600, 40000", "3601, 10000"})
    void remembersTheDemotionsOfAnotherControllerForAnHour(long secondsToRelapse, long returnAfterMs) {
        markByAnotherController();
        policy.observe(cluster.image(), nowNanos);
        cluster.apply(SlowBrokers.unmark(0));

        nowNanos += TimeUnit.SECONDS.toNanos(secondsToRelapse - 3);
        demoteBrokerZero();
        assertThat(SlowBrokers.marks(cluster.image()).getFirst().returnAfterMs())
                .isEqualTo(returnAfterMs);
    }

    @Test
    void dropsItsReportsWhenAnotherBrokerIsTheController() {
        policy.add(report(0), nowNanos);
        policy.observe(cluster.image(), nowNanos);

        assertThat(policy.isIdle(cluster.image())).isTrue();
    }

    @Test
    void measuresTheTimeToReturnAgainAfterAControllerChange() {
        demoteBrokerZero();
        diskMs.clear();
        assertThat(after(10)).containsExactly(0);

        policy.observe(cluster.image(), nowNanos);
        assertThat(after(10)).containsExactly(0);
        assertThat(after(1)).isEmpty();
    }
}
