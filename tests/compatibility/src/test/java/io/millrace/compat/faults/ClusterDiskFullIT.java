package io.millrace.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The disk of one of three brokers becomes full, and later has space again. */
class ClusterDiskFullIT {
    private static final String TOPIC = "orders";
    private static final int MB = 1 << 20;

    /** More megabytes than the volume has left. */
    private static final int RECORDS = 20;

    @Test
    void otherBrokersTakeOverAndTheReserveStaysFree() throws Exception {
        MountedVolume.prerequisite();
        try (var volume = MountedVolume.inMemory(64);
                var cluster = StartedCluster.start("full", 2, Map.of("replica.lag.time.max.ms", "600000"));
                var admin = cluster.clients().admin()) {
            cluster.addBroker(
                    "full",
                    Map.of(
                            "log.dirs",
                            volume.path().resolve("data").toString(),
                            "log.dir.reserve.bytes",
                            "" + 16 * MB));
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            JavaClients.done(admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(2, 0, 1)))))
                    .all());
            cluster.awaitInSync(TOPIC);

            Path filler = Files.write(volume.path().resolve("filler"), new byte[50 * MB]);
            Awaitility.await("another leader")
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> partition(admin).leader().id() != 2);
            cluster.awaitMetadata();
            try (var producer = cluster.clients().producer()) {
                for (int i = 0; i < RECORDS; i++) {
                    producer.send(new ProducerRecord<>(TOPIC, "x".repeat(900_000)))
                            .get();
                }
            }
            cluster.awaitMetadata();
            assertThat(partition(admin).isr()).extracting(Node::id).containsOnly(0, 1);
            assertThat(volume.usableBytes()).isGreaterThan(8 * MB);

            Files.delete(filler);
            cluster.awaitInSync(TOPIC);
            assertThat(cluster.clients().readAll(TOPIC, 1)).hasSize(RECORDS);
        }
    }

    private static TopicPartitionInfo partition(Admin admin) {
        return JavaClients.at(
                        JavaClients.done(admin.describeTopics(List.of(TOPIC)).allTopicNames()), TOPIC)
                .partitions()
                .getFirst();
    }
}
