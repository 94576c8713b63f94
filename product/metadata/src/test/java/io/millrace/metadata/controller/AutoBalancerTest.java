package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.SetMaintenance;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.load.ClusterLoad;
import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.load.LoadReport.Directory;
import io.millrace.metadata.load.LoadReport.PartitionId;
import io.millrace.metadata.load.LoadReport.Replica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker that has grown into three, and still leads all 12 partitions. */
@Tag("system")
class AutoBalancerTest {
    private static final Uuid TOPIC = new Uuid(2, 2);
    private static final long GIB = 1 << 30;
    private static final int PERIOD = 30;
    private static final long SECOND = 1_000_000_000;

    private final List<MoveReplicas> batches = new ArrayList<>();
    private final LeaderRamp ramp = new LeaderRamp(PERIOD * SECOND);
    private AutoBalancer balancer = new AutoBalancer(true, ramp, PERIOD * SECOND, 0);
    private ClusterImage image = ClusterImage.EMPTY;
    private long now;
    private boolean enabled = true;
    private boolean reportsAreComplete = true;
    private boolean copiesFinish = true;
    private IntToLongFunction usableGibOfBroker = _ -> 90;
    private IntToLongFunction trafficOfPartition = _ -> 0;

    AutoBalancerTest() {
        apply(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST));
        IntStream.range(0, 3).forEach(this::start);
        apply(new CreateTopic("t", TOPIC, Collections.nCopies(12, List.of(0, 1, 2)), Map.of()));
    }

    private void apply(MetadataCommand command) {
        image = CommandProcessor.apply(image, command).image();
    }

    private void start(int brokerId) {
        apply(new RegisterBroker(RandomCommands.broker(brokerId, "a", false)));
    }

    private long epoch(int brokerId) {
        return Objects.requireNonNull(image.brokers().get(brokerId)).epoch();
    }

    private List<PartitionImage> partitions() {
        return image.topic(TOPIC).orElseThrow().partitions();
    }

    private List<Long> leaders() {
        return IntStream.range(0, image.brokers().size())
                .mapToObj(id -> partitions().stream()
                        .filter(each -> each.leader() == id)
                        .count())
                .toList();
    }

    private LoadReport report(int brokerId) {
        Map<PartitionId, Replica> replicas = new HashMap<>();
        for (int index = 0; index < partitions().size(); index++) {
            PartitionImage partition = partitions().get(index);
            if (partition.inSync().contains(brokerId)) {
                long out = partition.leader() == brokerId ? trafficOfPartition.applyAsLong(index) : 0;
                replicas.put(new PartitionId(TOPIC, index), new Replica(0, 2 * GIB, 0, out));
            }
        }
        long usable = usableGibOfBroker.applyAsLong(brokerId) * GIB;
        return new LoadReport(
                brokerId, 0, 0, List.of(new Directory(new Uuid(7, brokerId), 100 * GIB, usable, false)), replicas);
    }

    /** Returns the number of partitions that were moved. */
    private int run(int seconds) {
        batches.clear();
        for (long end = now + seconds * SECOND; now < end; now += SECOND) {
            if (balancer.isDue(image, now)) {
                ClusterLoad load = new ClusterLoad(
                        image.brokers().keySet().stream().map(this::report).toList());
                balancer.next(image, enabled, Optional.of(load).filter(_ -> reportsAreComplete), now)
                        .ifPresent(batch -> {
                            batches.add(batch);
                            apply(batch);
                        });
            }
            IntStream.range(0, 12)
                    .filter(index -> copiesFinish && partitions().get(index).isReassigning())
                    .forEach(index -> setInSync(index, partitions().get(index).replicas()));
        }
        return batches.stream().mapToInt(batch -> batch.moves().size()).sum();
    }

    private void setInSync(int index, List<Integer> ids) {
        PartitionImage partition = partitions().get(index);
        List<InSyncReplica> inSync =
                ids.stream().map(id -> new InSyncReplica(id, epoch(id))).toList();
        apply(new AlterPartitions(
                partition.leader(),
                epoch(partition.leader()),
                List.of(new InSyncChange(
                        TOPIC, index, partition.leaderEpoch(), partition.partitionEpoch(), inSync, false))));
    }

    @Test
    void spreadsLeadersAfterOnePeriodAndThenRests() {
        assertThat(run(PERIOD)).isZero();
        assertThat(run(4)).isEqualTo(8);
        assertThat(batches).map(batch -> batch.moves().size()).containsExactly(1, 2, 4, 1);
        assertThat(batches.getFirst().reason())
                .isEqualTo("moving leaders, because of uneven leaders of topic t (12 on broker 0, 0 on broker 1)"
                        + "; figures count preferred leaders at the start of the plan");
        assertThat(leaders()).containsOnly(4L);
        assertThat(run(3_600)).isZero();
    }

    @Test
    void spreadsLeadersMoreSlowlyAfterAHighLatency() {
        assertThat(run(PERIOD + 2)).isEqualTo(3);
        ramp.report(SECOND);

        assertThat(run(3)).isZero();
        assertThat(run(3)).isEqualTo(5);
        assertThat(batches).map(batch -> batch.moves().size()).containsExactly(1, 2, 2);
    }

    @Test
    void dropsPlannedElectionsOfLeadersThatWereElectedMeanwhile() {
        run(60);
        apply(new ChangeBrokerState(2, epoch(2), BrokerState.FENCED));
        apply(new ChangeBrokerState(2, epoch(2), BrokerState.UNFENCED));
        IntStream.range(0, 12).forEach(index -> setInSync(index, List.of(0, 1, 2)));
        int moved = 0;
        for (int second = 0; moved == 0 && second < 3 * PERIOD; second++) {
            moved = run(1);
        }
        assertThat(moved).isOne();

        apply(PreferredLeaderElection.plan(image, 12).orElseThrow());

        assertThat(run(PERIOD)).isZero();
    }

    @Test
    void givesAFourthBrokerItsShareThreePartitionsAtATime() {
        run(60);
        start(3);
        copiesFinish = false;
        run(600);
        assertThat(partitions()).filteredOn(PartitionImage::isReassigning).hasSize(3);

        copiesFinish = true;
        run(20);
        assertThat(image.replicas().load(3).replicas()).isEqualTo(9);
        assertThat(leaders()).containsOnly(3L);
        assertThat(run(3_600)).isZero();
    }

    @Test
    void waitsForItsSettingAndForAllReports() {
        enabled = false;
        assertThat(run(600)).isZero();
        enabled = true;
        reportsAreComplete = false;
        assertThat(run(600)).isZero();
        reportsAreComplete = true;
        assertThat(run(4)).isEqualTo(8);
    }

    @Test
    void waitsForAbsentBrokerAndThenForAFullPeriod() {
        apply(new ChangeBrokerState(2, epoch(2), BrokerState.FENCED));
        assertThat(run(615)).isZero();
        apply(new ChangeBrokerState(2, epoch(2), BrokerState.UNFENCED));
        IntStream.range(0, 12).forEach(index -> setInSync(index, List.of(0, 1, 2)));

        assertThat(run(PERIOD)).isZero();
        assertThat(run(4)).isEqualTo(8);
    }

    @Test
    void doesNotWaitForAbsentBrokerWithoutReplicas() {
        start(3);
        apply(new ChangeBrokerState(3, epoch(3), BrokerState.FENCED));

        assertThat(run(60)).isEqualTo(8);
    }

    @Test
    void waitsForMaintenanceAndForReplicasThatAreBehind() {
        apply(new SetMaintenance(2, true, 0));
        assertThat(run(600)).isZero();
        apply(new SetMaintenance(2, false, 0));
        setInSync(0, List.of(0, 1));
        assertThat(run(600)).isZero();
        setInSync(0, List.of(0, 1, 2));
        assertThat(run(60)).isEqualTo(8);
    }

    @Test
    void waitsForReassignmentOfAUserAndLeavesItsResultAlone() {
        start(3);
        copiesFinish = false;
        apply(new AlterReassignments(
                IntStream.range(0, 5)
                        .mapToObj(index -> new ReplicaTarget("t", index, List.of(0, 1, 3)))
                        .toList(),
                false,
                true));
        assertThat(run(600)).isZero();

        copiesFinish = true;
        assertThat(run(600)).isPositive();
        assertThat(partitions().subList(0, 5))
                .extracting(PartitionImage::replicas)
                .containsOnly(List.of(0, 1, 3));
        assertThat(leaders().getFirst()).isEqualTo(5);
    }

    @Test
    void dropsPlannedMovesOfPartitionsThatArePinnedLater() {
        run(60);
        start(3);
        copiesFinish = false;
        run(60);
        List<ReplicaTarget> staying = IntStream.range(0, 12)
                .filter(index -> !partitions().get(index).isReassigning())
                .mapToObj(index ->
                        new ReplicaTarget("t", index, partitions().get(index).replicas()))
                .toList();
        apply(new AlterReassignments(staying, false, true));
        copiesFinish = true;
        run(600);

        assertThat(staying)
                .allSatisfy(target -> assertThat(
                                partitions().get(target.partition()).replicas())
                        .isEqualTo(target.replicas()));
    }

    @Test
    void changesNoLeaderWithoutAutomaticLeaderRebalancing() {
        balancer = new AutoBalancer(false, ramp, PERIOD * SECOND, 0);
        start(3);

        assertThat(run(600)).isPositive();
        assertThat(leaders()).containsExactly(12L, 0L, 0L, 0L);
    }

    @Test
    void movesForTrafficOnlyIfItLasts() {
        run(60);
        List<PartitionImage> even = partitions();
        IntToLongFunction onBrokerZero = index -> even.get(index).leader() == 0 ? 10 << 20 : 0;
        trafficOfPartition = onBrokerZero;
        assertThat(run(120)).isZero();
        trafficOfPartition = _ -> 0;
        assertThat(run(120)).isZero();

        trafficOfPartition = onBrokerZero;
        assertThat(run(240)).isPositive();
        assertThat(batches.getFirst().reason()).contains("uneven traffic (40.0 MiB/s on broker 0");
        assertThat(leaders()).containsOnly(4L);
        assertThat(run(3_600)).isZero();
    }

    /** The files of a moved replica are deleted later, so the disk is reported as filling for a while. */
    @Test
    void shedsWhileReplicasAreBehindAndThenWaitsForTheFreedSpace() {
        start(3);
        setInSync(0, List.of(0, 1));
        usableGibOfBroker = id -> id == 1 ? 13 : 90;

        assertThat(run(150)).isEqualTo(4);
        assertThat(image.replicas().load(1).replicas()).isEqualTo(8);
        usableGibOfBroker = id -> id == 1 ? 21 : 90;
        assertThat(run(3_600)).isZero();
    }

    @Test
    void plansRarelyForThousandsOfBalancedPartitionsUntilTheImageChangesOrADiskFills() {
        run(600);
        assertThat(plansWithin(600)).isEqualTo(600 / PERIOD);
        List<List<Integer>> balanced = IntStream.range(0, 9_900)
                .mapToObj(index -> List.of(index % 3, (index + 1) % 3, (index + 2) % 3))
                .toList();

        apply(new CreateTopic("wide", new Uuid(3, 3), balanced, Map.of()));
        assertThat(plansWithin(600)).isEqualTo(2);
        assertThat(plansWithin(PERIOD)).isEqualTo(1);

        apply(new CreateTopic("more", new Uuid(4, 4), balanced.subList(0, 3), Map.of()));
        assertThat(plansWithin(PERIOD)).isEqualTo(1);

        usableGibOfBroker = id -> id == 1 ? 13 : 90;
        assertThat(plansWithin(PERIOD)).isEqualTo(1);
    }

    private long plansWithin(int seconds) {
        long before = balancer.plans();
        assertThat(run(seconds)).isZero();
        return balancer.plans() - before;
    }

    @Test
    void startsNoPlannedCopyWhoseTargetHasRunOutOfSpace() {
        run(60);
        start(3);
        copiesFinish = false;
        run(60);
        usableGibOfBroker = id -> id == 3 ? 6 : 19;
        copiesFinish = true;
        run(600);

        assertThat(image.replicas().load(3).replicas()).isEqualTo(3);
    }
}
