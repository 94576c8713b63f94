package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.ScheduledCluster.DELAY_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.PartitionMove;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.RestoreTopic;
import io.millrace.metadata.MetadataCommand.SetMaintenance;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.command.ExplicitReplicationFactor;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.legacy.LegacyLevel;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.Outage.State;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The controller's repair of lost replicas, its automatic moves, and maintenance. */
class ReplicaRebuildTest {
    private static final List<List<Integer>> ONE_PARTITION = List.of(List.of(0, 1, 2));

    private ScheduledCluster cluster = new ScheduledCluster(7, ONE_PARTITION);

    private List<Integer> target() {
        return cluster.partition(0).targetReplicas();
    }

    private void loseBroker(int id) {
        cluster.stop(id);
        cluster.passDelay();
    }

    @Test
    void rebuildsInTheSameRackAfterTheDelayAndThenRests() {
        cluster.stop(2);
        cluster.run(DELAY_SECONDS);
        assertThat(cluster.batches).isEmpty();
        assertThat(cluster.states()).containsExactly(State.DELAY);

        cluster.run(1);
        assertThat(cluster.partition(0).replicas()).containsExactly(0, 1, 5, 2);
        assertThat(cluster.states()).containsExactly(State.COPYING);
        assertThat(cluster.image.moves().latestBatch().orElseThrow().reason()).contains("broker 2 is absent");

        cluster.catchUp(0);
        cluster.run(1);
        assertThat(cluster.partition(0).replicas()).containsExactly(0, 1, 5);
        assertThat(cluster.image.moves().inProgress()).isEmpty();
        assertThat(cluster.states()).isEmpty();
        assertThat(cluster.image.state().parts())
                .as("marks of explicit replicas")
                .doesNotContain(ExplicitReplicationFactor.mark("t").part());
        long version = cluster.image.version();
        cluster.passDelay();
        assertThat(cluster.image.version()).isEqualTo(version);
    }

    @Test
    void rebuildsTheReplicasOfRemovedBrokersWithoutTheDelay() {
        cluster.stop(1, 2);
        cluster.apply(new UnregisterBroker(1));
        cluster.apply(new UnregisterBroker(2));
        cluster.run(2);
        assertThat(target()).as("while new disks may take their places").containsExactly(0, 1, 2);
        cluster.run(6);

        assertThat(target()).hasSize(3).contains(0).doesNotContain(1, 2);
    }

    @Test
    void deletionDropsTheCopyOfARepairThatAUserHasReplaced() {
        Uuid topic = cluster.image.topic("t").orElseThrow().id();
        loseBroker(2);
        assertThat(target()).containsExactly(0, 1, 5);
        cluster.apply(new AlterReassignments(List.of(new ReplicaTarget("t", 0, List.of(0, 1, 3))), true));

        cluster.apply(new KeepDeletedTopic(topic, 0, Long.MAX_VALUE));
        cluster.apply(new RestoreTopic(topic, "t", topic));
        assertThat(cluster.partition(0).replicas()).containsExactly(0, 1, 2);
    }

    @Test
    void revisesAMoveThatADeletionCouldNotCancel() {
        Uuid topic = cluster.image.topic("t").orElseThrow().id();
        cluster.move(MoveKind.BALANCE, 0, List.of(0, 1, 5));
        cluster.stop(0, 1, 2);
        cluster.apply(new KeepDeletedTopic(topic, 0, Long.MAX_VALUE));
        List.of(0, 1, 2).forEach(cluster::start);
        cluster.apply(new RestoreTopic(topic, "t", topic));
        assertThat(cluster.partition(0).isReassigning()).isTrue();

        loseBroker(5);

        assertThat(cluster.partition(0).replicas()).containsExactly(0, 1, 2);
    }

    @Test
    void cancellationDropsTheFinishedCopyOfAnEarlierTarget() {
        cluster.move(MoveKind.BALANCE, 0, List.of(0, 3, 4));
        cluster.stop(4);
        cluster.catchUp(0);
        cluster.move(MoveKind.BALANCE, 0, List.of(0, 1, 5));
        assertThat(cluster.partition(0).inSync()).contains(3);

        cluster.apply(new AlterReassignments(List.of(new ReplicaTarget("t", 0, null)), true));
        assertThat(cluster.partition(0).replicas()).containsExactly(0, 1, 2);
    }

    @Test
    void continuesTheDelayUnderNewControllers() {
        cluster.stop(2);
        for (int i = 0; i < 4; i++) {
            cluster.run(DELAY_SECONDS / 4);
            cluster.changeController();
        }
        assertThat(cluster.batches).isEmpty();
        cluster.run(DELAY_SECONDS / 4);
        assertThat(target()).containsExactly(0, 1, 5);
    }

    @Test
    void startsTheDelayAgainAfterTheBrokerHasReturned() {
        cluster.stop(2);
        cluster.run(DELAY_SECONDS - 1);
        cluster.start(2);
        cluster.run(1);
        cluster.stop(2);
        cluster.run(DELAY_SECONDS - 1);
        assertThat(cluster.batches).isEmpty();
    }

    @Test
    void stopsTheCopyWhenTheBrokerReturnsUnderANewController() {
        loseBroker(2);
        cluster.changeController();
        cluster.start(2);
        cluster.run(2);
        assertThat(cluster.partition(0).replicas()).containsExactly(0, 1, 2);
        assertThat(cluster.image.moves().inProgress()).isEmpty();
        assertThat(cluster.batches.getLast().reason()).contains("broker 2 are available again");
    }

    @Test
    void choosesAnotherTargetIfTheFirstStaysAway() {
        loseBroker(2);
        cluster.stop(5);
        cluster.run(30);
        assertThat(target()).as("while the target may only be restarting").containsExactly(0, 1, 5);
        cluster.run(35);
        assertThat(cluster.partition(0).replicas()).containsExactly(0, 1, 3, 2);
    }

    @Test
    void cancelsAMoveOfTheBalancerWhoseTargetStaysAway() {
        cluster.isRepairEnabled = false;
        cluster.move(MoveKind.BALANCE, 0, List.of(3, 1, 2));
        loseBroker(3);
        assertThat(cluster.partition(0).replicas()).containsExactly(0, 1, 2);
    }

    @ParameterizedTest
    @CsvSource({"4, 1, true", "12, 2, true", "12, 3, true", "12, 4, false", "5, 2, false", "6, 2, false"})
    void holdsRepairsWhileAThirdOfTheBrokersIsAbsent(int brokers, int absent, boolean repairs) {
        cluster = new ScheduledCluster(
                brokers,
                IntStream.range(0, absent)
                        .mapToObj(id -> List.of(id, brokers - 1))
                        .toList());
        cluster.stop(IntStream.range(0, absent).toArray());
        cluster.passDelay();
        assertThat(cluster.states()).hasSize(absent).containsOnly(repairs ? State.COPYING : State.TOO_MANY_ABSENT);
        assertThat(cluster.batches).hasSize(repairs ? 1 : 0);
    }

    @Test
    void waitsForBrokersThatReturnOneByOneAfterANetworkFault() {
        cluster = new ScheduledCluster(5, ONE_PARTITION);
        cluster.stop(1, 2);
        cluster.passDelay();
        cluster.start(1);
        cluster.run(DELAY_SECONDS / 2);
        assertThat(cluster.batches).isEmpty();
        cluster.passDelay();
        assertThat(target()).doesNotContain(2);
    }

    @Test
    void copiesTheMostEndangeredPartitionsFirstInFewBatches() {
        cluster = new ScheduledCluster(7, Collections.nCopies(102, List.of(0, 1, 2)));
        cluster.apply(new AlterReassignments(List.of(new ReplicaTarget("t", 100, List.of(0, 2))), true));
        loseBroker(2);
        assertThat(cluster.batches).hasSize(1);
        assertThat(cluster.batches.getFirst().moves())
                .hasSize(50)
                .first()
                .extracting(PartitionMove::partition)
                .isEqualTo(100);

        IntStream.range(0, 24).forEach(cluster::catchUp);
        cluster.run(2);
        assertThat(cluster.batches).hasSize(1);
        cluster.catchUp(24);
        cluster.run(2);
        assertThat(cluster.batches).hasSize(2);
    }

    @Test
    void copiesOnlyToBrokersWithSpace() {
        cluster = new ScheduledCluster(5, List.of(List.of(0, 1, 2), List.of(0, 1, 2)));
        cluster.hasLoadReports = false;
        loseBroker(2);
        assertThat(cluster.states()).containsExactly(State.NO_LOAD_REPORTS);

        cluster.hasLoadReports = true;
        cluster.usableBytes.putAll(Map.of(3, 0L, 4, 0L));
        cluster.run(1);
        assertThat(cluster.states()).containsExactly(State.NO_SPACE);

        cluster.usableBytes.put(4, 6 * ScheduledCluster.PARTITION_BYTES);
        cluster.run(30);
        assertThat(target()).containsExactly(0, 1, 4);
        assertThat(cluster.partition(1).isReassigning())
                .as("a second copy would use the reserve")
                .isFalse();
    }

    @Test
    void rebuildsOnlyTheReplicasOfAFailedDisk() {
        cluster = new ScheduledCluster(4, List.of(List.of(0, 1, 2), List.of(0, 1, 2)));
        cluster.failDisk(2, 0);
        cluster.passDelay();
        assertThat(target()).containsExactly(0, 1, 3);

        cluster.stop(2);
        cluster.run(DELAY_SECONDS / 2);
        assertThat(cluster.partition(1).isReassigning())
                .as("after a restart for the new disk")
                .isFalse();
    }

    @Test
    void copiesNothingToABrokerWithAFailedDiskUntilItRestarts() {
        cluster = new ScheduledCluster(4, ONE_PARTITION);
        BrokerRegistration intact =
                Objects.requireNonNull(cluster.image.brokers().get(3));
        cluster.failDisk(3, 0);
        loseBroker(2);
        assertThat(cluster.states()).containsExactly(State.NO_BROKER);
        cluster.apply(new RegisterBroker(intact));
        cluster.run(1);
        assertThat(target()).containsExactly(0, 1, 3);
    }

    @Test
    void keepsReplicasThatCannotBeRebuilt() {
        cluster = new ScheduledCluster(3, ONE_PARTITION);
        loseBroker(2);
        assertThat(cluster.states()).containsExactly(State.NO_BROKER);
        assertThat(cluster.batches).isEmpty();

        cluster = new ScheduledCluster(4, List.of(List.of(2)));
        loseBroker(2);
        assertThat(cluster.states()).containsExactly(State.NO_LEADER);
        assertThat(cluster.batches).isEmpty();
    }

    @Test
    void keepsTheLastCompleteCopyIfTheSourceDiesDuringTheRepair() {
        cluster = new ScheduledCluster(7, List.of(List.of(0, 2)));
        loseBroker(2);
        loseBroker(0);
        cluster.passDelay();
        assertThat(cluster.partition(0).replicas()).contains(0);
        cluster.start(0);
        assertThat(cluster.partition(0).leader()).isZero();
    }

    @Test
    void completesARepairAlthoughAnotherReplicaIsAbsent() {
        loseBroker(2);
        cluster.apply(new SetMaintenance(1, true, 0));
        cluster.stop(1);
        cluster.catchUp(0);
        cluster.run(2);
        assertThat(cluster.partition(0).replicas()).containsExactly(0, 1, 5);
        assertThat(cluster.states()).containsExactly(State.MAINTENANCE);
    }

    @Test
    void leavesTheReassignmentOfAUserAlone() {
        loseBroker(2);
        cluster.apply(new AlterReassignments(List.of(new ReplicaTarget("t", 0, List.of(0, 3, 2))), false));
        PartitionImage ofUser = cluster.partition(0);
        cluster.passDelay();
        assertThat(cluster.states()).containsExactly(State.USER_REASSIGNMENT);
        assertThat(error(cluster.move(MoveKind.BALANCE, 0, List.of(0, 1, 4))))
                .isEqualTo(Errors.REASSIGNMENT_IN_PROGRESS);
        assertThat(cluster.partition(0)).isEqualTo(ofUser);
    }

    @Test
    void refusesAMoveThatWasPlannedBeforeThePartitionChanged() {
        loseBroker(2);
        MoveReplicas planned = cluster.batches.getFirst();
        assertThat(error(cluster.apply(planned))).isEqualTo(Errors.INVALID_UPDATE_VERSION);
    }

    private static Errors error(CommandResult result) {
        return ((CommandResult.PartitionResults) result).results().getFirst().error();
    }

    @Test
    void repairsOnlyWhileItIsEnabled() {
        cluster.isRepairEnabled = false;
        loseBroker(2);
        assertThat(cluster.batches).isEmpty();
        assertThat(cluster.states()).isEmpty();
        cluster.isRepairEnabled = true;
        cluster.run(1);
        assertThat(target()).containsExactly(0, 1, 5);
    }

    @Test
    void replacesLostReplicasAfterTheTimeOfTheOlderKey() {
        cluster = new ScheduledCluster(4, ONE_PARTITION, false, 5);
        cluster.isRepairEnabled = false;
        cluster.stop(2);
        cluster.run(7);
        assertThat(target()).containsExactly(0, 1, 3);
        assertThat(cluster.batches.getFirst().reason()).contains("lost.replica.replace.after.ms");
    }

    @Test
    void addsMissingReplicasAsAutomaticMovesWithoutMakingThemExplicit() {
        cluster = new ScheduledCluster(3, List.of(List.of(0)), true, -1);
        cluster.run(1);
        assertThat(cluster.image.moves().countMoves(MoveKind.GROWTH)).isOne();
        loseBroker(2);
        assertThat(target()).containsExactlyInAnyOrder(0, 1);
        cluster.catchUp(0);
        cluster.start(2);
        cluster.run(1);
        assertThat(target()).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void maintenanceMovesLeadersAwayUnlessNoOtherReplicaCanLead() {
        cluster = new ScheduledCluster(3, List.of(List.of(0, 1), List.of(0, 2)));
        cluster.stop(2);
        cluster.apply(new SetMaintenance(0, true, 0));
        assertThat(cluster.partitions()).extracting(PartitionImage::leader).containsExactly(1, 0);
        assertThat(cluster.partition(0).inSync()).contains(0);
        assertThat(PreferredLeaderElection.plan(cluster.image, 10)).isEmpty();

        cluster.start(2);
        cluster.catchUp(1);
        cluster.apply(new CreatePartitions(new Uuid(2, 2), 2, List.of(List.of(0, 1)), false));
        assertThat(cluster.partitions()).extracting(PartitionImage::leader).containsExactly(1, 2, 1);

        cluster.apply(new SetMaintenance(0, false, 0));
        assertThat(cluster.partitions()).extracting(PartitionImage::leader).containsOnly(0);
    }

    @Test
    void maintenanceHoldsTheRepairOfThatBrokerAndKeepsCopiesAwayFromIt() {
        cluster.apply(new SetMaintenance(2, true, 0));
        cluster.apply(new SetMaintenance(5, true, 0));
        loseBroker(2);
        assertThat(cluster.states()).containsExactly(State.MAINTENANCE);

        cluster.apply(new SetMaintenance(2, false, 0));
        cluster.run(DELAY_SECONDS / 2);
        assertThat(cluster.batches).isEmpty();
        cluster.passDelay();
        assertThat(target()).containsExactly(0, 1, 3);
    }

    @ParameterizedTest
    @CsvSource({"6, false", "7, true"})
    void isOnByDefaultOnlyInClustersThatWereCreatedWithIt(int level, boolean isOn) {
        cluster.image = ClusterImage.EMPTY;
        cluster.apply(new CreateCluster(new Uuid(1, 1), level));
        cluster.apply(new RegisterBroker(RandomCommands.broker(0, null, false)));
        cluster.apply(new RaiseFeatureLevel(LegacyLevel.SELF_REPAIR));
        assertThat(AutomationSettings.of(EffectiveConfig.clusterValues(StaticConfig.EMPTY, cluster.image)))
                .isEqualTo(new AutomationSettings(isOn, TimeUnit.MINUTES.toNanos(15), isOn));

        cluster.apply(new ChangeConfigs(List.of(new ConfigChange(
                ElectionSettings.ALL_BROKERS, Map.of("auto.repair.enable", Boolean.toString(!isOn)), List.of()))));
        assertThat(AutomationSettings.of(EffectiveConfig.clusterValues(StaticConfig.EMPTY, cluster.image))
                        .repair())
                .isEqualTo(!isOn);
    }
}
