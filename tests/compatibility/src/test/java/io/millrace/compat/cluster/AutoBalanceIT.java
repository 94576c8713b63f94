package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;

/** A cluster that grows from one broker to four spreads its load without a command. Millrace only. */
class AutoBalanceIT {
    private static final int PARTITIONS = 12;
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Map<String, String> SETTINGS =
            Map.of("leader.imbalance.check.interval.seconds", Long.toString(PERIOD.toSeconds()));

    @Test
    void spreadsLoadOverNewBrokersExceptPinnedPartitionsAndComesToRest() {
        try (StartedCluster cluster = StartedCluster.start("balance", 1, SETTINGS);
                Admin admin = cluster.clients().admin()) {
            String topic = cluster.clients().createTopic("orders", PARTITIONS);
            try (var producer = cluster.clients().producer()) {
                IntStream.range(0, 10 * PARTITIONS).forEach(i -> {
                    var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, "v" + i));
                });
            }

            cluster.addBroker("balance", SETTINGS);
            cluster.addBroker("balance", SETTINGS);
            awaitEven(admin, topic, 3);

            List<Integer> assigned = List.of(2, 1, 0);
            Map<Integer, List<Integer>> assignment =
                    IntStream.range(0, 4).boxed().collect(Collectors.toMap(index -> index, _ -> assigned));
            done(admin.createTopics(List.of(new NewTopic("assigned", assignment)))
                    .all());
            cluster.addBroker("balance", SETTINGS);
            awaitEven(admin, topic, 4);
            assertThat(partitions(admin, "assigned"))
                    .allMatch(partition -> ids(partition.replicas()).equals(assigned));
            assertThat(millrace(cluster, "topic", "describe", "assigned")).contains("Pinned partitions: 0-3");
            assertThat(millrace(cluster, "cluster", "rebalance"))
                    .contains("uneven replicas of topic assigned", "pinned partition(s)");

            millrace(cluster, "topic", "pin", "assigned", "--release");
            awaitEven(admin, "assigned", 4);
            await("rest").during(PERIOD.multipliedBy(3)).untilAsserted(() -> {
                assertEven(admin, topic, 4);
                assertThat(done(admin.listPartitionReassignments().reassignments()))
                        .isEmpty();
            });
            await("nothing to move")
                    .untilAsserted(() -> assertThat(millrace(cluster, "cluster", "rebalance"))
                            .isEqualTo("The cluster is balanced.\n"));
            assertThat(millrace(cluster, "cluster", "changes"))
                    .contains("moving replicas, because of uneven replicas of topic " + topic
                            + " (12 on broker 0, 0 on broker 3)");
            assertThat(cluster.clients().readAll(topic, PARTITIONS)).hasSize(10 * PARTITIONS);
        }
    }

    private static ConditionFactory await(String condition) {
        return Awaitility.await(condition)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions();
    }

    private static void awaitEven(Admin admin, String topic, int brokers) {
        await("an even spread of " + topic).untilAsserted(() -> assertEven(admin, topic, brokers));
    }

    private static void assertEven(Admin admin, String topic, int brokers) {
        List<TopicPartitionInfo> partitions = partitions(admin, topic);
        List<Integer> leaders =
                ids(partitions.stream().map(TopicPartitionInfo::leader).toList());
        List<Integer> inSync = ids(partitions.stream()
                .flatMap(partition -> partition.isr().stream())
                .toList());
        for (int id = 0; id < brokers; id++) {
            assertThat(Collections.frequency(leaders, id))
                    .as("leaders on %d", id)
                    .isEqualTo(partitions.size() / brokers);
            assertThat(Collections.frequency(inSync, id))
                    .as("replicas on %d", id)
                    .isEqualTo(3 * partitions.size() / brokers);
        }
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    private static List<TopicPartitionInfo> partitions(Admin admin, String topic) {
        return JavaClients.at(done(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                .partitions();
    }

    private static String millrace(StartedCluster cluster, String... command) {
        cluster.awaitMetadata();
        return cluster.broker(0).millrace(command).assertSucceeded().out();
    }
}
