package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerState;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.TopicPartitions;
import io.millrace.metadata.SinglePartitionCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

class PreferredLeaderElectionTest {
    private final SinglePartitionCluster cluster =
            SinglePartitionCluster.withBrokers(2).topic(0, 1);

    @Test
    void electsThePreferredLeaderWhenItIsInSyncAgain() {
        assertThat(PreferredLeaderElection.plan(cluster.image(), 100)).isEmpty();
        cluster.changeState(0, BrokerState.FENCED);
        cluster.changeState(0, BrokerState.UNFENCED);
        assertThat(PreferredLeaderElection.plan(cluster.image(), 100))
                .as("not in sync yet")
                .isEmpty();
        cluster.apply(cluster.alterInSync(0, 1));
        ElectLeaders expected = new ElectLeaders(false, List.of(new TopicPartitions("t", List.of(0))));
        assertThat(PreferredLeaderElection.plan(cluster.image(), 100)).contains(expected);
        cluster.apply(expected);
        assertThat(cluster.partition().leader()).isZero();
    }
}
