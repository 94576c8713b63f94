package io.millrace.monitoring.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeadershipMetricsTest {
    private final LeadershipMetrics ofBrokerZero = new LeadershipMetrics(0);

    @Test
    void countsIsrChangesAndElectionsOnlyAtTheLeader(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.start(directory)) {
            cluster.metadata.subscribe(ofBrokerZero);
            cluster.register(1, false, TestCluster.LISTENER);
            cluster.register(2, false, TestCluster.LISTENER);
            Uuid topic = cluster.create("a", List.of(List.of(0, 1), List.of(1, 0), List.of(2, 1)), Map.of());

            cluster.changeState(1, BrokerState.FENCED);
            awaitCounts(2, 0, 1);

            cluster.changeState(1, BrokerState.UNFENCED);
            var partition = cluster.metadata
                    .image()
                    .topic(topic)
                    .orElseThrow()
                    .partitions()
                    .getFirst();
            List<InSyncReplica> both = List.of(replica(cluster, 0), replica(cluster, 1));
            var expansion =
                    new InSyncChange(topic, 0, partition.leaderEpoch(), partition.partitionEpoch(), both, false);
            cluster.apply(new AlterPartitions(0, both.getFirst().brokerEpoch(), List.of(expansion)));
            awaitCounts(2, 1, 1);
        }
    }

    private static InSyncReplica replica(TestCluster cluster, int id) {
        return new InSyncReplica(
                id,
                Objects.requireNonNull(cluster.metadata.image().brokers().get(id))
                        .epoch());
    }

    private void awaitCounts(double shrinks, double expands, double elections) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            MetricFamilies metrics = new MetricFamilies();
            ofBrokerZero.addTo(metrics);
            assertThat(metrics.families())
                    .map(family -> family.samples().getFirst().value())
                    .containsExactly(shrinks, expands, elections);
        });
    }
}
