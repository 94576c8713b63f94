package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AssignDirectories;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.metadata.MetadataCommand.DirectoryAssignment;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.MarkDirectoriesOffline;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.SinglePartitionCluster;
import io.millrace.metadata.legacy.LegacyLevel;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class BrokerCommandsTest {
    private static final Map<String, String> TWO_IN_SYNC = Map.of("min.insync.replicas", "2");
    private static final Uuid FIRST_DIRECTORY = new Uuid(8, 1);
    private static final Uuid SECOND_DIRECTORY = new Uuid(8, 2);

    @Test
    void fencedLeaderLosesLeadershipAndIsNoLongerInSync() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(3).topic(0, 1, 2);
        cluster.changeState(0, BrokerState.FENCED);
        assertThat(cluster.partition()).isEqualTo(new PartitionImage(List.of(0, 1, 2), List.of(1, 2), 1, 1, 1));
    }

    @Test
    void fencedFollowerIsNoLongerInSyncAndTheLeaderEpochStays() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(3).topic(0, 1, 2);
        cluster.changeState(2, BrokerState.FENCED);
        assertThat(cluster.partition()).isEqualTo(new PartitionImage(List.of(0, 1, 2), List.of(0, 1), 0, 0, 1));
    }

    @Test
    void replicaThatLeavesBelowTheMinimumStaysEligible() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(3).topic(List.of(0, 1, 2), TWO_IN_SYNC);
        cluster.changeState(0, BrokerState.FENCED);
        assertThat(cluster.partition().recovery().eligible()).isEmpty();
        cluster.changeState(1, BrokerState.FENCED);
        assertThat(cluster.partition().inSync()).containsExactly(2);
        assertThat(cluster.partition().recovery().eligible()).containsExactly(1);
        cluster.changeState(2, BrokerState.FENCED);
        assertThat(cluster.partition().inSync()).isEmpty();
        assertThat(cluster.partition().hasLeader()).isFalse();
        assertThat(cluster.partition().recovery().eligible()).containsExactly(1, 2);
        cluster.changeState(0, BrokerState.UNFENCED);
        assertThat(cluster.partition().hasLeader())
                .as("broker 0 may lack committed records")
                .isFalse();
        cluster.changeState(1, BrokerState.UNFENCED);
        assertThat(cluster.partition().leader()).isEqualTo(1);
        assertThat(cluster.partition().inSync()).containsExactly(1);
        assertThat(cluster.partition().recovery().eligible()).containsExactly(2);
        assertThat(cluster.partition().recovery().recovering()).isFalse();
    }

    @Test
    void electsUncleanlyOnlyIfTheTopicAllowsIt() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(2).topic(0, 1);
        cluster.apply(cluster.alterInSync(0));
        cluster.changeState(0, BrokerState.FENCED);
        assertThat(cluster.partition().leader()).isEqualTo(PartitionImage.NO_LEADER);
        assertThat(cluster.partition().recovery().lastLeader()).containsExactly(0);
        cluster.apply(new ChangeConfigs(List.of(new ConfigChange(
                new ConfigResource(ConfigResource.Type.TOPIC, "t"),
                Map.of("unclean.leader.election.enable", "true"),
                List.of()))));
        assertThat(cluster.partition().leader()).isEqualTo(1);
        assertThat(cluster.partition().inSync()).containsExactly(1);
        assertThat(cluster.partition().recovery().recovering()).isTrue();
        cluster.apply(cluster.alterInSync(1));
        assertThat(cluster.partition().recovery().recovering()).isFalse();
    }

    @Test
    void replicasAreNoLongerEligibleAfterTheMinimumIsLowered() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(2).topic(List.of(0, 1), TWO_IN_SYNC);
        cluster.changeState(1, BrokerState.FENCED);
        assertThat(cluster.partition().recovery().eligible()).containsExactly(1);
        cluster.apply(new ChangeConfigs(List.of(new ConfigChange(
                new ConfigResource(ConfigResource.Type.TOPIC, "t"), Map.of("min.insync.replicas", "1"), List.of()))));
        assertThat(cluster.partition().recovery().eligible()).isEmpty();
    }

    @Test
    void brokerInControlledShutdownLosesLeadershipAndCannotJoin() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(2).topic(0, 1);
        cluster.changeState(0, BrokerState.CONTROLLED_SHUTDOWN);
        assertThat(cluster.partition().leader()).isEqualTo(1);
        assertThat(cluster.partition().inSync()).containsExactly(1);
        assertThat(cluster.applyToPartition(cluster.alterInSync(1, 0))).isEqualTo(Errors.INELIGIBLE_REPLICA);
        cluster.assertRefused(
                new ChangeBrokerState(0, cluster.brokerEpoch(0), BrokerState.UNFENCED), Errors.INVALID_REQUEST);
        cluster.changeState(0, BrokerState.FENCED);
        cluster.assertRefused(
                new ChangeBrokerState(0, cluster.brokerEpoch(0), BrokerState.CONTROLLED_SHUTDOWN),
                Errors.INVALID_REQUEST);
    }

    @Test
    void rejectsCommandsWithTheEpochOfAnEarlierRun() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(1);
        long earlier = cluster.brokerEpoch(0);
        cluster.apply(new RegisterBroker(RandomCommands.broker(0, null, false)));
        cluster.assertRefused(new ChangeBrokerState(0, earlier, BrokerState.FENCED), Errors.STALE_BROKER_EPOCH);
        cluster.assertRefused(new ChangeBrokerState(7, 0, BrokerState.FENCED), Errors.STALE_BROKER_EPOCH);
    }

    @Test
    void unfencedBrokerLeadsWithANewEpochAfterARestart() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(1).topic(0);
        cluster.apply(new RegisterBroker(RandomCommands.broker(0, null, false)));
        assertThat(cluster.partition()).isEqualTo(new PartitionImage(List.of(0), List.of(0), 0, 1, 1));
    }

    @Test
    void brokerThatRegistersFencedLosesLeadership() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(2).topic(0, 1);
        cluster.apply(new RegisterBroker(RandomCommands.broker(0, null, true)));
        assertThat(cluster.partition()).isEqualTo(new PartitionImage(List.of(0, 1), List.of(1), 1, 1, 1));
    }

    @Test
    void replicaThatMayHaveLostRecordsIsNoLongerEligible() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(2)
                .topic(List.of(0, 1), Map.of("min.insync.replicas", "2", "durability", "memory"));
        cluster.changeState(0, BrokerState.FENCED);
        cluster.changeState(1, BrokerState.FENCED);
        assertThat(cluster.partition().recovery().eligible()).containsExactly(0, 1);
        cluster.apply(new RegisterBroker(RandomCommands.broker(0, null, true), DataLoss.MEMORY_TOPICS));
        assertThat(cluster.partition().recovery().eligible()).containsExactly(1);
    }

    @Test
    void replicaWithDurabilityDiskStaysEligibleAfterAMachineFailure() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(2)
                .topic(List.of(0, 1), Map.of("min.insync.replicas", "2", "durability", "disk"));
        cluster.apply(new RegisterBroker(RandomCommands.broker(0, null, true), DataLoss.ALL_BUT_DISK_TOPICS));
        assertThat(cluster.partition().recovery().eligible()).containsExactly(0);
    }

    @Test
    void lastLeaderIsElectedIfAllReplicasMayHaveLostRecords() {
        SinglePartitionCluster cluster =
                SinglePartitionCluster.withBrokers(2).topic(List.of(0, 1), Map.of("durability", "memory"));
        cluster.apply(cluster.alterInSync(0));
        cluster.apply(new RegisterBroker(RandomCommands.broker(0, null, true), DataLoss.MEMORY_TOPICS));
        assertThat(cluster.partition().hasLeader()).isFalse();
        cluster.changeState(0, BrokerState.UNFENCED);
        assertThat(cluster.partition().leader()).isZero();
        assertThat(cluster.partition().recovery().recovering()).isTrue();
    }

    @Test
    void offlineDirectoryAffectsOnlyItsOwnReplicas() {
        SinglePartitionCluster cluster = withDirectories();
        cluster.apply(new MarkDirectoriesOffline(0, cluster.brokerEpoch(0), List.of(SECOND_DIRECTORY)));
        assertThat(cluster.partition().leader()).isZero();
        cluster.assertRefused(
                new MarkDirectoriesOffline(0, cluster.brokerEpoch(0), List.of(FIRST_DIRECTORY)),
                Errors.INVALID_REQUEST);
        SinglePartitionCluster other = withDirectories();
        other.apply(new MarkDirectoriesOffline(0, other.brokerEpoch(0), List.of(FIRST_DIRECTORY)));
        assertThat(other.partition().leader()).isEqualTo(1);
        assertThat(other.partition().inSync()).containsExactly(1);
        assertThat(other.applyToPartition(other.alterInSync(1, 0))).isEqualTo(Errors.INELIGIBLE_REPLICA);
    }

    @Test
    void replicaOfARemovedDirectoryCanBeInSyncAgain() {
        SinglePartitionCluster cluster = withDirectories();
        cluster.apply(new MarkDirectoriesOffline(0, cluster.brokerEpoch(0), List.of(FIRST_DIRECTORY)));
        BrokerRegistration broker = RandomCommands.broker(0, null, true);
        cluster.apply(new RegisterBroker(broker.withDirectories(List.of(SECOND_DIRECTORY, new Uuid(8, 3)))));
        cluster.changeState(0, BrokerState.UNFENCED);
        assertThat(cluster.partition().directory(0)).isEqualTo(PartitionImage.UNASSIGNED);
        assertThat(cluster.applyToPartition(cluster.alterInSync(1, 0))).isEqualTo(Errors.NONE);
    }

    /** It would otherwise be elected, and the followers would truncate their logs to its empty one. */
    @Test
    void lastInSyncReplicaDoesNotLeadAfterItHasLostItsRecords() {
        SinglePartitionCluster cluster = withDirectories();
        cluster.apply(cluster.alterInSync(0));
        cluster.apply(new RegisterBroker(
                RandomCommands.broker(0, null, true).withDirectories(List.of(SECOND_DIRECTORY, new Uuid(8, 3)))));
        DirectoryAssignment lost =
                new DirectoryAssignment(PartitionImage.LOST, SinglePartitionCluster.TOPIC, List.of(0));
        assertThat(cluster.applyToPartition(new AssignDirectories(0, cluster.brokerEpoch(0), List.of(lost))))
                .isEqualTo(Errors.NONE);
        cluster.changeState(0, BrokerState.UNFENCED);
        assertThat(cluster.partition().hasLeader()).isFalse();
        assertThat(cluster.partition().recovery().eligible()).isEmpty();
        cluster.apply(new ElectLeaders(true, null));
        assertThat(cluster.partition().leader()).as("the replica with records").isEqualTo(1);
        assertThat(cluster.applyToPartition(cluster.alterInSync(1, 0))).isEqualTo(Errors.NONE);
        assertThat(cluster.partition().directories())
                .as("both replicas have records")
                .isEmpty();
    }

    private static SinglePartitionCluster withDirectories() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(2);
        BrokerRegistration broker = RandomCommands.broker(0, null, false);
        cluster.apply(new RegisterBroker(broker.withDirectories(List.of(FIRST_DIRECTORY, SECOND_DIRECTORY))));
        cluster.topic(0, 1);
        DirectoryAssignment assignment =
                new DirectoryAssignment(FIRST_DIRECTORY, SinglePartitionCluster.TOPIC, List.of(0));
        assertThat(cluster.applyToPartition(new AssignDirectories(0, cluster.brokerEpoch(0), List.of(assignment))))
                .isEqualTo(Errors.NONE);
        assertThat(cluster.partition().directory(0)).isEqualTo(FIRST_DIRECTORY);
        assertThat(cluster.partition().directory(1)).isEqualTo(PartitionImage.UNASSIGNED);
        return cluster;
    }

    @Test
    void unregisteredBrokerStaysAReplica() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(2).topic(0, 1);
        cluster.assertRefused(new UnregisterBroker(0), Errors.INVALID_REQUEST);
        cluster.changeState(0, BrokerState.FENCED);
        cluster.apply(new UnregisterBroker(0));
        assertThat(cluster.image().brokers()).containsOnlyKeys(1);
        assertThat(cluster.partition()).isEqualTo(new PartitionImage(List.of(0, 1), List.of(1), 1, 1, 1));
        cluster.assertRefused(new UnregisterBroker(0), Errors.BROKER_ID_NOT_REGISTERED);
    }

    /** After a disk failure, a broker is removed and returns with the same id and an empty disk. */
    @Test
    void brokerThatReturnsWithAnEmptyDiskIsNotEligible() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(3).topic(List.of(0, 1, 2), TWO_IN_SYNC);
        cluster.changeState(0, BrokerState.FENCED);
        cluster.changeState(1, BrokerState.FENCED);
        assertThat(cluster.partition().recovery().eligible()).containsExactly(1);
        returnWithEmptyDisk(cluster, 1);
        cluster.changeState(2, BrokerState.FENCED);
        assertThat(cluster.partition().recovery().eligible()).containsExactly(2);
        assertThat(cluster.partition().hasLeader()).isFalse();
    }

    @Test
    void lastLeaderThatReturnsWithAnEmptyDiskDoesNotLead() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(2).topic(0, 1);
        cluster.apply(cluster.alterInSync(0));
        cluster.changeState(0, BrokerState.FENCED);
        assertThat(cluster.partition().recovery().lastLeader()).containsExactly(0);
        returnWithEmptyDisk(cluster, 0);
        assertThat(cluster.partition().hasLeader()).isFalse();
    }

    private static void returnWithEmptyDisk(SinglePartitionCluster cluster, int id) {
        cluster.apply(new UnregisterBroker(id));
        cluster.apply(new RegisterBroker(RandomCommands.broker(id, null, true), DataLoss.ALL));
        cluster.changeState(id, BrokerState.UNFENCED);
    }

    @Test
    void removedBrokerThatReturnsWithItsDiskLeads() {
        SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(2).topic(1);
        cluster.changeState(1, BrokerState.FENCED);
        cluster.apply(new UnregisterBroker(1));
        cluster.apply(new RegisterBroker(RandomCommands.broker(1, null, true)));
        cluster.changeState(1, BrokerState.UNFENCED);
        assertThat(cluster.partition().leader()).isEqualTo(1);
        assertThat(cluster.partition().recovery().recovering()).isFalse();
    }

    @Test
    void raisesTheFeatureLevelOnlyIfAllBrokersSupportIt() {
        SinglePartitionCluster cluster = new SinglePartitionCluster();
        cluster.apply(new CreateCluster(new Uuid(1, 1), LegacyLevel.SINGLE_NODE));
        cluster.apply(new RegisterBroker(withLatestLevel(1)));
        cluster.assertRefused(new RaiseFeatureLevel(LegacyLevel.CLUSTER), Errors.INVALID_UPDATE_VERSION);
        cluster.assertRefused(
                new ChangeBrokerState(0, cluster.brokerEpoch(0), BrokerState.FENCED), Errors.UNSUPPORTED_VERSION);
        cluster.apply(new RegisterBroker(withLatestLevel(2)));
        cluster.apply(new RaiseFeatureLevel(LegacyLevel.CLUSTER));
        assertThat(cluster.image().featureLevel()).isEqualTo(LegacyLevel.CLUSTER);
        cluster.assertRefused(new RaiseFeatureLevel(LegacyLevel.SINGLE_NODE), Errors.INVALID_UPDATE_VERSION);
        cluster.assertRefused(new RaiseFeatureLevel(FeatureLevel.LATEST + 1), Errors.INVALID_UPDATE_VERSION);
        cluster.assertRefused(new RegisterBroker(withLatestLevel(1)), Errors.UNSUPPORTED_VERSION);
    }

    private static BrokerRegistration withLatestLevel(int latest) {
        return new BrokerRegistration(
                0,
                new Uuid(4, 4),
                0,
                List.of(),
                null,
                new FeatureLevelRange(0, latest),
                List.of(),
                BrokerState.UNFENCED);
    }
}
