package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Reassignments keep to their throttle (KIP-73), even if the command that set it is killed. The next command removes that throttle. */
class ReplicationThrottleIT {
    private static final int MIB = 1 << 20;
    private static final int PARTITIONS = 4;
    private static final int MIB_PER_PARTITION = 8;
    private static final int RATE_MIB = 4;
    private static final String TOPIC = "heavy";
    private static final List<String> THROTTLE_KEYS =
            List.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

    @Test
    void throttleOfKilledCommandStaysUntilNextCommandRemovesIt() throws Exception {
        try (StartedCluster cluster = StartedCluster.start("throttle", 2, Map.of());
                Admin admin = cluster.clients().admin()) {
            createOnFirstBroker(cluster, admin, TOPIC, PARTITIONS);
            var killed =
                    rebalance(cluster, "--throttle", Integer.toString(RATE_MIB)).start();
            Awaitility.await("replication to start")
                    .atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> bytesOnSecondBroker(admin) > MIB);
            killed.process().destroyForcibly().waitFor();
            long startBytes = bytesOnSecondBroker(admin);
            long startNanos = System.nanoTime();
            Awaitility.await("replication to continue")
                    .atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> bytesOnSecondBroker(admin) > startBytes + 8 * MIB);
            double seconds = (System.nanoTime() - startNanos) / 1e9;

            assertThat((bytesOnSecondBroker(admin) - startBytes) / seconds / MIB)
                    .isBetween(0.3 * RATE_MIB, 1.5 * RATE_MIB);
            assertThat(throttles(admin)).isNotEmpty();
            Awaitility.await("the reassignments to complete")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> done(admin.listPartitionReassignments().reassignments())
                            .isEmpty());
            rebalance(cluster).run().assertSucceeded();
            assertThat(throttles(admin)).isEmpty();
        }
    }

    /** The second command must not remove the throttle of replicas that the first has yet to move. */
    @Test
    void concurrentCommandsKeepAllReassignmentsThrottled() throws Exception {
        try (StartedCluster cluster = StartedCluster.start("throttles", 2, Map.of());
                Admin admin = cluster.clients().admin()) {
            createOnFirstBroker(cluster, admin, TOPIC, 2);
            createOnFirstBroker(cluster, admin, "other", 2);
            String[] options = {"--throttle", Integer.toString(RATE_MIB), "--at-once", "1"};
            var first = rebalance(cluster, options).start();
            Awaitility.await("replication to start")
                    .atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> !reassigning(admin).isEmpty());
            var second = rebalance(cluster, options).start();
            while (first.process().isAlive() || second.process().isAlive()) {
                awaitThrottled(admin);
            }
            first.result(Duration.ofSeconds(1)).assertSucceeded();
            second.result(Duration.ofSeconds(1)).assertSucceeded();
            assertThat(throttledOnSecondBroker(admin)).isEmpty();
        }
    }

    /** Waits for a moment, because the broker that is asked for the configuration may apply it later than the controller. */
    private static void awaitThrottled(Admin admin) {
        Awaitility.await("a throttle for all reassignments")
                .atMost(Duration.ofSeconds(5))
                .pollDelay(Duration.ZERO)
                .until(() -> {
                    Set<TopicPartition> moving = new HashSet<>(reassigning(admin));
                    Set<TopicPartition> throttled = throttledOnSecondBroker(admin);
                    moving.retainAll(reassigning(admin));
                    return throttled.containsAll(moving);
                });
    }

    private static Set<TopicPartition> reassigning(Admin admin) {
        return done(admin.listPartitionReassignments().reassignments()).keySet();
    }

    private static Set<TopicPartition> throttledOnSecondBroker(Admin admin) {
        Set<TopicPartition> throttled = new HashSet<>();
        for (String topic : List.of(TOPIC, "other")) {
            ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
            String replicas = JavaClients.at(
                            done(admin.describeConfigs(List.of(resource)).all()), resource)
                    .get(THROTTLE_KEYS.getLast())
                    .value();
            Stream.of(replicas.split(","))
                    .filter(replica -> replica.endsWith(":1"))
                    .map(replica -> Integer.parseInt(replica.substring(0, replica.indexOf(':'))))
                    .forEach(partition -> throttled.add(new TopicPartition(topic, partition)));
        }
        return throttled;
    }

    private static void createOnFirstBroker(StartedCluster cluster, Admin admin, String topic, int partitions) {
        Map<Integer, List<Integer>> allOnFirst =
                IntStream.range(0, partitions).boxed().collect(Collectors.toMap(index -> index, index -> List.of(0)));
        done(admin.createTopics(List.of(new NewTopic(topic, allOnFirst))).all());
        try (KafkaProducer<String, String> producer = cluster.clients().producer()) {
            String value = "v".repeat(MIB / 2);
            for (int i = 0; i < 2 * MIB_PER_PARTITION * partitions; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i % partitions, null, value));
            }
        }
    }

    private static ForkedCommand rebalance(StartedCluster cluster, String... options) {
        List<String> all = new ArrayList<>(
                List.of(Checkout.root().resolve("millrace").toString(), "cluster", "rebalance", "--execute"));
        all.addAll(List.of(options));
        all.addAll(List.of("--bootstrap", cluster.broker(1).bootstrap()));
        return ForkedCommand.of(all);
    }

    private static long bytesOnSecondBroker(Admin admin) {
        return JavaClients.at(done(admin.describeLogDirs(List.of(1)).allDescriptions()), 1).values().stream()
                .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(TOPIC))
                .mapToLong(replica -> replica.getValue().size())
                .sum();
    }

    private static List<String> throttles(Admin admin) {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        return JavaClients.at(done(admin.describeConfigs(List.of(topic)).all()), topic).entries().stream()
                .filter(entry ->
                        THROTTLE_KEYS.contains(entry.name()) && !entry.value().isEmpty())
                .map(entry -> entry.name() + "=" + entry.value())
                .toList();
    }
}
