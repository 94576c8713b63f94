package io.millrace.metadata;

import static io.millrace.metadata.PartitionImage.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.PartitionImage.Recovery;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Tests elections in states that take many commands to reach. Brokers 0 to 2 are registered, and broker 0 leads at first. */
class PartitionChangeBuilderTest {
    private final SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(3);

    private static PartitionImage partition(List<Integer> replicas, List<Integer> inSync) {
        return new PartitionImage(replicas, inSync, 0, 0, 0);
    }

    private PartitionChangeBuilder change(PartitionImage before, int minInSync) {
        var settings = new ElectionSettings(minInSync, false, Set.of(), Set.of(), Set.of());
        return new PartitionChangeBuilder(before, settings, cluster.image().brokers());
    }

    @Test
    void completesAReassignmentWhenItsOnlyTargetIsElectedUncleanly() {
        cluster.changeState(0, BrokerState.FENCED);

        PartitionImage after = change(partition(List.of(0), List.of(0)), 1)
                .reassign(List.of(1, 0), new Reassignment(List.of(1), List.of(0)))
                .removeFromInSync(0)
                .allowUnclean()
                .build();

        assertThat(after.leader()).isEqualTo(1);
        assertThat(after.replicas()).containsExactly(1);
        assertThat(after.isReassigning()).isFalse();
    }

    @Test
    void doesNotCompleteAReassignmentThatRemovesAllReplicas() {
        PartitionImage after = change(partition(List.of(0), List.of(0)), 1)
                .reassign(List.of(0), new Reassignment(List.of(), List.of(0)))
                .build();

        assertThat(after.replicas()).containsExactly(0);
        assertThat(after.leader()).isZero();
    }

    @Test
    void keepsOtherReplicasEligibleOnlyIfTheElectedOneCannotCommitAlone() {
        var recovery = new Recovery(List.of(0, 1), List.of(0), false);
        var offline =
                new PartitionImage(List.of(0, 1), List.of(), NO_LEADER, 0, 0, recovery, Reassignment.NONE, List.of());

        assertThat(change(offline, 2).build().recovery().eligible()).containsExactly(1);
        assertThat(change(offline, 1).build().recovery().eligible()).isEmpty();
    }

    @Test
    void waitsForAnEligibleReplicaInsteadOfElectingTheLastLeader() {
        cluster.changeState(1, BrokerState.FENCED);

        PartitionImage after = change(partition(List.of(0, 1), List.of(0, 1)), 2)
                .removeFromInSync(1)
                .lostLastRecords(0)
                .build();

        assertThat(after.hasLeader()).isFalse();
        assertThat(after.recovery().eligible()).containsExactly(1);
    }

    @Test
    void waitsForAnInSyncReplicaInsteadOfElectingTheLastLeader() {
        cluster.changeState(1, BrokerState.FENCED);

        PartitionImage after = change(partition(List.of(0, 1), List.of(0, 1)), 1)
                .lostLastRecords(0)
                .build();

        assertThat(after.hasLeader()).isFalse();
        assertThat(after.inSync()).containsExactly(1);
    }

    @Test
    void electsTheLastLeaderOnlyIfItIsStillAReplica() {
        PartitionImage before = partition(List.of(0, 1), List.of(0));
        assertThat(change(before, 1).lostLastRecords(0).build().leader()).isZero();

        PartitionImage after = change(before, 1)
                .lostLastRecords(0)
                .reassign(List.of(1), Reassignment.NONE)
                .build();
        assertThat(after.hasLeader()).isFalse();
    }

    @Test
    void doesNotElectAnUnregisteredBroker() {
        PartitionImage after = change(partition(List.of(0, 9, 1), List.of(0, 9, 1)), 1)
                .removeFromInSync(0)
                .build();

        assertThat(after.leader()).isEqualTo(1);
    }

    @Test
    void doesNotElectAReplicaInAnOfflineLogDirectory() {
        BrokerRegistration broker = RandomCommands.broker(1, null, false).withDirectories(List.of(new Uuid(8, 1)));
        cluster.apply(new MetadataCommand.RegisterBroker(broker));

        PartitionImage after = change(partition(List.of(0, 1, 2), List.of(0, 1, 2)), 1)
                .directory(1, new Uuid(8, 2))
                .removeFromInSync(0)
                .build();

        assertThat(after.leader()).isEqualTo(2);
    }
}
