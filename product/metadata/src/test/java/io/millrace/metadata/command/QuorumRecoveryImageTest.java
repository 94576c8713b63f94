package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.SinglePartitionCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class QuorumRecoveryImageTest {
    private static final Uuid NEW_DIRECTORY = new Uuid(8, 8);

    private final SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(3);

    private ClusterImage recoverWithBroker(int id) {
        for (int broker = 0; broker < 3; broker++) {
            cluster.apply(new AdmitBroker(broker, new Uuid(broker, 1), "h:" + broker, null, FeatureLevelRange.KNOWN));
        }
        return QuorumRecoveryImage.of(cluster.image(), id, NEW_DIRECTORY);
    }

    private static PartitionImage partition(ClusterImage image) {
        return image.topic("t").orElseThrow().partitions().getFirst();
    }

    @Test
    void remainingBrokerLeadsPartitionsForWhichItWasInSync() {
        cluster.topic(0, 1, 2);
        ClusterImage recovered = recoverWithBroker(2);
        assertThat(recovered.brokers()).containsOnlyKeys(2);
        assertThat(recovered.members().values())
                .containsExactly(new ClusterMember(2, NEW_DIRECTORY, "h:2", null, true));
        assertThat(partition(recovered).leader()).isEqualTo(2);
        assertThat(partition(recovered).inSync()).containsExactly(2);
        assertThat(partition(recovered).replicas()).containsExactly(0, 1, 2);
    }

    @Test
    void partitionHasNoLeaderIfTheRemainingBrokerWasNotInSync() {
        cluster.topic(0, 2);
        cluster.apply(cluster.alterInSync(0));
        assertThat(partition(recoverWithBroker(2)).leader()).isEqualTo(PartitionImage.NO_LEADER);
    }

    @Test
    void remainingBrokerLeadsUncleanlyIfTheTopicAllowsIt() {
        cluster.topic(List.of(0, 2), Map.of("unclean.leader.election.enable", "true"));
        cluster.apply(cluster.alterInSync(0));
        assertThat(partition(recoverWithBroker(2)).leader()).isEqualTo(2);
    }

    /** Clients ignore metadata with a lower epoch than they have seen. */
    @Test
    void epochsAndVersionExceedThoseThatTheLostBrokersCanHaveReached() {
        cluster.topic(0, 2);
        ClusterImage recovered = recoverWithBroker(2);
        assertThat(partition(recovered).leaderEpoch())
                .isGreaterThan(cluster.partition().leaderEpoch() + 100);
        assertThat(partition(recovered).partitionEpoch())
                .isGreaterThan(cluster.partition().partitionEpoch() + 100);
        assertThat(recovered.version()).isGreaterThan(cluster.image().version() + 100_000);
    }
}
