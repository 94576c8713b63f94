package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ReportDamage;
import io.millrace.metadata.SinglePartitionCluster;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.ImageCodec;
import io.millrace.metadata.controller.PreferredLeaderElection;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ReportDamageTest {
    private final SinglePartitionCluster cluster =
            SinglePartitionCluster.withBrokers(3).topic(0, 1, 2);

    private ReportDamage report(int broker, boolean damaged) {
        return new ReportDamage(broker, cluster.brokerEpoch(broker), SinglePartitionCluster.TOPIC, 0, damaged);
    }

    @Test
    void damagedLeaderHandsOverToAnIntactReplicaAndStaysInSync() {
        cluster.apply(report(1, true));
        cluster.apply(report(0, true));
        assertThat(cluster.partition().leader()).isEqualTo(2);
        assertThat(cluster.partition().inSync()).containsExactly(0, 1, 2);
    }

    @Test
    void leaderStaysWhileAllReplicasAreDamaged() {
        cluster.apply(report(0, true));
        cluster.apply(report(2, true));
        int epoch = cluster.partition().leaderEpoch();
        cluster.apply(report(1, true));
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(epoch);
        assertThat(PreferredLeaderElection.plan(cluster.image(), 10)).isEmpty();

        cluster.apply(report(2, false));
        assertThat(cluster.partition().leader()).isEqualTo(2);
    }

    @Test
    void damagedLeaderHandsOverOnlyWhenAnIntactReplicaIsInSync() {
        cluster.apply(cluster.alterInSync(0));
        cluster.apply(report(0, true));
        assertThat(cluster.partition().leader()).isZero();

        assertThat(cluster.applyToPartition(cluster.alterInSync(0, 2))).isEqualTo(Errors.NEW_LEADER_ELECTED);
        assertThat(cluster.partition().leader()).isEqualTo(2);
    }

    @Test
    void preferredLeaderIsElectedAfterItsRepair() {
        cluster.apply(report(0, true));
        assertThat(cluster.applyToPartition(new MetadataCommand.ElectLeaders(false, null)))
                .isEqualTo(Errors.PREFERRED_LEADER_NOT_AVAILABLE);

        cluster.apply(report(0, false));
        cluster.apply(PreferredLeaderElection.plan(cluster.image(), 10).orElseThrow());
        assertThat(cluster.partition().leader()).isZero();
    }

    @Test
    void refusesReportsOfAnEarlierRunAndOfUnknownPartitions() {
        cluster.assertRefused(
                new ReportDamage(0, cluster.brokerEpoch(0) - 1, SinglePartitionCluster.TOPIC, 0, true),
                Errors.STALE_BROKER_EPOCH);
        cluster.assertRefused(
                new ReportDamage(0, cluster.brokerEpoch(0), SinglePartitionCluster.TOPIC, 1, true),
                Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void reportAndImageSurviveEncoding() {
        ReportDamage report = report(1, true);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(report))))
                .isEqualTo(report);
        cluster.apply(report);
        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                .isEqualTo(cluster.image());
    }
}
