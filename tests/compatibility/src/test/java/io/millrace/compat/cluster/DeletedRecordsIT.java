package io.millrace.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Deleted records do not reappear when the leader is killed right after it has acknowledged the deletion (KIP-107). */
class DeletedRecordsIT {
    private static final int RECORDS = 100;

    @Test
    void deletedRecordsStayDeletedAfterFailover() throws Exception {
        try (StartedCluster cluster = StartedCluster.start("deleted", 3, Map.of("auto.balance.enable", "false"));
                Admin admin = cluster.clients().admin()) {
            TopicPartition partition = new TopicPartition(cluster.createTopic("t", 1, Map.of()), 0);
            for (int round = 1; round <= 2; round++) {
                produce(cluster, partition);
                int leader = leader(admin, partition);
                long deleted = (long) RECORDS * round - 1;
                long lowWatermark = JavaClients.done(JavaClients.at(
                                admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(deleted)))
                                        .lowWatermarks(),
                                partition))
                        .lowWatermark();
                cluster.broker(leader).kill();

                assertThat(lowWatermark).isEqualTo(deleted);
                Awaitility.await("a new leader")
                        .atMost(Duration.ofMinutes(2))
                        .until(() -> leader(admin, partition) != leader);
                assertThat(earliestOffset(admin, partition)).isEqualTo(deleted);
                cluster.broker(leader).startAgain();
                cluster.awaitInSync(partition.topic());
            }
        }
    }

    private static void produce(StartedCluster cluster, TopicPartition partition) {
        try (KafkaProducer<String, String> producer = cluster.clients().producer()) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(partition.topic(), 0, null, "v" + i));
            }
        }
    }

    private static int leader(Admin admin, TopicPartition partition) {
        var leader = JavaClients.at(
                        JavaClients.done(
                                admin.describeTopics(List.of(partition.topic())).allTopicNames()),
                        partition.topic())
                .partitions()
                .getFirst()
                .leader();
        return leader == null ? -1 : leader.id();
    }

    private static long earliestOffset(Admin admin, TopicPartition partition) {
        return JavaClients.done(admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                        .partitionResult(partition))
                .offset();
    }
}
