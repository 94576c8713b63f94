package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerState;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.TopicPartitions;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.SinglePartitionCluster;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Also tests {@link ElectionCommands}. */
class ReassignmentCommandsTest {
    private final SinglePartitionCluster cluster =
            SinglePartitionCluster.withBrokers(5).topic(0, 1);

    private static AlterReassignments to(Integer... replicas) {
        return new AlterReassignments(List.of(new ReplicaTarget("t", 0, List.of(replicas))), true);
    }

    private static final AlterReassignments CANCEL =
            new AlterReassignments(List.of(new ReplicaTarget("t", 0, null)), true);

    @Test
    void completesWhenAllTargetReplicasAreInSync() {
        assertThat(cluster.applyToPartition(to(2, 3))).isEqualTo(Errors.NONE);
        assertThat(cluster.partition().replicas()).containsExactly(2, 3, 0, 1);
        assertThat(cluster.partition().reassignment()).isEqualTo(new Reassignment(List.of(2, 3), List.of(0, 1)));
        assertThat(cluster.applyToPartition(cluster.alterInSync(0, 1, 2))).isEqualTo(Errors.NONE);
        assertThat(cluster.partition().isReassigning()).isTrue();
        int before = cluster.partition().leaderEpoch();
        assertThat(cluster.applyToPartition(cluster.alterInSync(0, 1, 2, 3)))
                .as("the leader was removed")
                .isEqualTo(Errors.NEW_LEADER_ELECTED);
        assertThat(cluster.partition().replicas()).containsExactly(2, 3);
        assertThat(cluster.partition().inSync()).containsExactly(2, 3);
        assertThat(cluster.partition().leader()).isEqualTo(2);
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(before + 1);
        assertThat(cluster.partition().isReassigning()).isFalse();
    }

    @Test
    void completesAtOnceIfNoReplicaIsAdded() {
        assertThat(cluster.applyToPartition(to(1, 0))).isEqualTo(Errors.NONE);
        assertThat(cluster.partition()).isEqualTo(new PartitionImage(List.of(1, 0), List.of(0, 1), 0, 0, 1));
        assertThat(cluster.applyToPartition(to(1))).isEqualTo(Errors.NONE);
        assertThat(cluster.partition()).isEqualTo(new PartitionImage(List.of(1), List.of(1), 1, 1, 2));
    }

    @Test
    void cancellationRestoresThePreviousReplicas() {
        cluster.apply(to(2, 3));
        assertThat(cluster.applyToPartition(cluster.alterInSync(0, 1, 2))).isEqualTo(Errors.NONE);
        assertThat(cluster.applyToPartition(CANCEL)).isEqualTo(Errors.NONE);
        assertThat(cluster.partition().replicas()).containsExactly(0, 1);
        assertThat(cluster.partition().inSync()).containsExactly(0, 1);
        assertThat(cluster.partition().isReassigning()).isFalse();
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(1);
        assertThat(cluster.applyToPartition(CANCEL)).isEqualTo(Errors.NO_REASSIGNMENT_IN_PROGRESS);
    }

    @Test
    void rejectsCancellationThatRemovesTheOnlyCompleteReplica() {
        cluster.apply(to(2, 3));
        cluster.apply(cluster.alterInSync(0, 1, 2));
        cluster.changeState(1, BrokerState.FENCED);
        cluster.changeState(0, BrokerState.FENCED);
        assertThat(cluster.partition().inSync()).containsExactly(2);
        assertThat(cluster.applyToPartition(CANCEL)).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
    }

    @Test
    void replacesAReassignmentInProgress() {
        cluster.apply(to(2, 3));
        cluster.apply(to(0, 4));
        assertThat(cluster.partition().replicas()).containsExactly(0, 4, 1, 2, 3);
        assertThat(cluster.partition().reassignment()).isEqualTo(new Reassignment(List.of(2, 3, 4), List.of(1, 2, 3)));
        assertThat(cluster.partition().reassignment().newTargets()).containsExactly(4);

        cluster.apply(CANCEL);
        assertThat(cluster.partition().replicas()).containsExactly(0, 1);
    }

    @Test
    void rejectsInvalidTargets() {
        assertThat(cluster.applyToPartition(to(0, 9))).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(cluster.applyToPartition(to(0, 0))).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(cluster.applyToPartition(to())).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(cluster.applyToPartition(
                        new AlterReassignments(List.of(new ReplicaTarget("none", 0, List.of(0))), true)))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(cluster.applyToPartition(
                        new AlterReassignments(List.of(new ReplicaTarget("t", 1, List.of(0))), true)))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(cluster.applyToPartition(
                        new AlterReassignments(List.of(new ReplicaTarget("t", 0, List.of(0))), false)))
                .isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
    }

    private static ElectLeaders elect(boolean unclean) {
        return new ElectLeaders(unclean, List.of(new TopicPartitions("t", List.of(0))));
    }

    @Test
    void electsThePreferredLeader() {
        cluster.changeState(0, BrokerState.FENCED);
        assertThat(cluster.applyToPartition(elect(false))).isEqualTo(Errors.PREFERRED_LEADER_NOT_AVAILABLE);
        cluster.changeState(0, BrokerState.UNFENCED);
        cluster.apply(cluster.alterInSync(0, 1));
        assertThat(cluster.applyToPartition(elect(false))).isEqualTo(Errors.NONE);
        assertThat(cluster.partition().leader()).isZero();
        assertThat(cluster.applyToPartition(elect(false))).isEqualTo(Errors.ELECTION_NOT_NEEDED);
    }

    @Test
    void electsAnUncleanLeaderOnlyForPartitionsWithoutLeader() {
        assertThat(cluster.applyToPartition(elect(true))).isEqualTo(Errors.ELECTION_NOT_NEEDED);
        cluster.apply(cluster.alterInSync(0));
        cluster.changeState(0, BrokerState.FENCED);
        cluster.changeState(1, BrokerState.FENCED);
        assertThat(cluster.applyToPartition(elect(true))).isEqualTo(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE);
        cluster.changeState(1, BrokerState.UNFENCED);
        assertThat(cluster.partition().hasLeader()).isFalse();
        assertThat(cluster.applyToPartition(elect(true))).isEqualTo(Errors.NONE);
        assertThat(cluster.partition().leader()).isEqualTo(1);
        assertThat(cluster.partition().recovery().recovering()).isTrue();
    }

    @Test
    void rejectsElectionsForUnknownPartitions() {
        assertThat(cluster.applyToPartition(new ElectLeaders(false, List.of(new TopicPartitions("none", List.of(0))))))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(cluster.applyToPartition(new ElectLeaders(false, List.of(new TopicPartitions("t", List.of(3))))))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
}
