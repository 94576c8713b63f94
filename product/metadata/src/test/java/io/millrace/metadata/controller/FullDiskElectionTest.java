package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerState;
import io.millrace.metadata.FullDisks;
import io.millrace.metadata.SinglePartitionCluster;
import org.junit.jupiter.api.Test;

class FullDiskElectionTest {
    private final SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(3);

    private int leaderAfterMark(int brokerId, boolean isFull) {
        cluster.apply(FullDisks.mark(brokerId, isFull));
        return cluster.partition().leader();
    }

    @Test
    void leadershipMovesOnlyFromAFullBrokerToOneWithSpace() {
        cluster.topic(0, 1, 2);

        assertThat(leaderAfterMark(0, true)).isEqualTo(1);
        assertThat(leaderAfterMark(2, true)).isEqualTo(1);
        assertThat(leaderAfterMark(1, true)).isEqualTo(1);
        assertThat(PreferredLeaderElection.plan(cluster.image(), 1)).isEmpty();
        assertThat(leaderAfterMark(2, false)).isEqualTo(2);
        assertThat(leaderAfterMark(0, false)).isEqualTo(2);
        assertThat(PreferredLeaderElection.plan(cluster.image(), 1)).isPresent();
    }

    @Test
    void fullBrokerLeadsOnlyIfNoOtherCan() {
        cluster.apply(FullDisks.mark(0, true));
        assertThat(cluster.topic(0, 1).partition().leader()).isEqualTo(1);

        cluster.changeState(1, BrokerState.FENCED);
        assertThat(cluster.partition().leader()).isZero();

        cluster.changeState(1, BrokerState.UNFENCED);
        cluster.apply(cluster.alterInSync(0, 1));
        assertThat(cluster.partition().leader()).isEqualTo(1);
    }
}
