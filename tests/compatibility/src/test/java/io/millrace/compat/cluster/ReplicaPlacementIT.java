package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three brokers in different racks. Reassignments move replicas, and consumers read from the replica in their rack (KIP-392). */
class ReplicaPlacementIT {
    private static final String SELECTOR = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
    private static final int RECORDS = 5_000;

    private final List<StartedBroker> brokers = new ArrayList<>();
    private JavaClients clients = new JavaClients("");

    @BeforeEach
    void start() {
        for (String rack : List.of("a", "b", "c")) {
            Map<String, String> settings =
                    new HashMap<>(Map.of("broker.rack", rack, "replica.selector.class", SELECTOR));
            if (!brokers.isEmpty()) {
                settings.put("join", brokers.getFirst().bootstrap());
            }
            brokers.add(StartedBroker.start("rack-" + rack, settings));
        }
        clients = new JavaClients(brokers.getFirst().bootstrap());
    }

    @AfterEach
    void stop() {
        brokers.reversed().forEach(StartedBroker::close);
    }

    @Test
    void reassignmentCopiesRecordsAndDeletesOldReplica() {
        String topic = createTopicWithRecords("moves", List.of(0));
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Admin admin = clients.admin()) {
            done(admin.alterPartitionReassignments(
                            Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(1, 2)))))
                    .all());
            await("the reassignment to complete")
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> done(admin.listPartitionReassignments().reassignments())
                            .isEmpty());
            ClusterMetadata.awaitApplied(brokers);
            assertThat(JavaClients.at(done(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                            .partitions()
                            .getFirst()
                            .isr())
                    .extracting(Node::id)
                    .containsExactlyInAnyOrder(1, 2);
        }
        assertThat(clients.readAll(topic, 1)).hasSize(RECORDS);
        await("the old replica to be deleted")
                .until(() -> !brokers.getFirst()
                        .home()
                        .resolve("data/topics/" + topic + "-0")
                        .toFile()
                        .exists());
    }

    @Test
    void consumerReadsFromReplicaInItsRack() {
        String topic = createTopicWithRecords("near", List.of(0, 1, 2));
        TopicPartition partition = new TopicPartition(topic, 0);
        try (KafkaConsumer<String, String> consumer = clients.consumer(Map.of("client.rack", "c"))) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            JavaClients.poll(consumer, RECORDS);

            assertThat(consumer.metrics().entrySet())
                    .filteredOn(metric -> metric.getKey().name().equals("preferred-read-replica"))
                    .extracting(metric -> metric.getValue().metricValue())
                    .containsExactly(2);
        }
    }

    /** Creates a topic with one partition on these brokers, and produces records to it. */
    private String createTopicWithRecords(String stem, List<Integer> replicas) {
        String topic = stem + "-" + System.nanoTime();
        try (Admin admin = clients.admin()) {
            done(admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas))))
                    .all());
        }
        ClusterMetadata.awaitApplied(brokers);
        try (var producer = clients.producer()) {
            IntStream.range(0, RECORDS).forEach(i -> {
                var _ = producer.send(new ProducerRecord<>(topic, Integer.toString(i)));
            });
        }
        return topic;
    }
}
