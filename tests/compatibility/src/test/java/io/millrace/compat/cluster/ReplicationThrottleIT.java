package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Moves keep to their throttle and outlive their command: the plans of the controller, and reassignments with Kafka's throttle (KIP-73). */
class ReplicationThrottleIT {
    private static final int MIB = 1 << 20;
    private static final int PARTITIONS = 4;
    private static final int MIB_PER_PARTITION = 8;
    private static final int RATE_MIB = 2;

    /** Bytes that can arrive at once: fetches in flight, and unused quota. */
    private static final int BURST_MIB = 4;

    private static final String TOPIC = "heavy";
    private static final List<String> THROTTLE_KEYS =
            List.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

    @Test
    void throttleOfKafkaLimitsAReassignmentUntilTheNextRebalanceRemovesIt() throws Exception {
        try (StartedCluster cluster = StartedCluster.start("throttle", 2, Map.of("auto.balance.enable", "false"));
                Admin admin = cluster.clients().admin()) {
            createOnFirstBroker(cluster, admin, TOPIC, PARTITIONS);
            String rate = Integer.toString(RATE_MIB * MIB);
            set(
                    admin,
                    new ConfigResource(ConfigResource.Type.BROKER, ""),
                    Map.of("leader.replication.throttled.rate", rate, "follower.replication.throttled.rate", rate));
            set(
                    admin,
                    new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
                    Map.of(THROTTLE_KEYS.getFirst(), "0:0,1:0", THROTTLE_KEYS.getLast(), "0:1,1:1"));
            cluster.awaitMetadata();
            var target = Optional.of(new NewPartitionReassignment(List.of(1)));
            done(admin.alterPartitionReassignments(
                            Map.of(new TopicPartition(TOPIC, 0), target, new TopicPartition(TOPIC, 1), target))
                    .all());
            Awaitility.await("replication to start")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> bytesOnSecondBroker(admin) > MIB);
            long startNanos = System.nanoTime();
            long startBytes = bytesOnSecondBroker(admin);
            assertThat(throttles(admin)).isNotEmpty();
            Awaitility.await("the reassignments to complete")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> done(admin.listPartitionReassignments().reassignments())
                            .isEmpty());
            assertWithinRate(bytesOnSecondBroker(admin) - startBytes, startNanos);
            createOnFirstBroker(cluster, admin, "other", 2);
            assertThat(rebalance(cluster, "--at-once", "1")
                            .run()
                            .assertSucceeded()
                            .out())
                    .contains("Done.");
            cluster.awaitMetadata();
            assertThat(throttles(admin)).isEmpty();
        }
    }

    @Test
    void planContinuesAfterItsCommandAndAllBrokersWereKilled() throws Exception {
        try (StartedCluster cluster = StartedCluster.start("throttles", 2, Map.of());
                Admin admin = cluster.clients().admin()) {
            createOnFirstBroker(cluster, admin, TOPIC, PARTITIONS);
            long startNanos = System.nanoTime();
            var killed = rebalance(cluster, "--throttle", Integer.toString(RATE_MIB), "--at-once", "1")
                    .start();
            Awaitility.await("replication to start")
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> bytesOnSecondBroker(admin) > MIB);
            killed.process().destroyForcibly().waitFor();
            assertThat(reassigning(admin)).hasSizeLessThan(2);
            assertThat(throttles(admin)).isEmpty();
            assertWithinRate(bytesOnSecondBroker(admin), startNanos);

            cluster.brokers().forEach(StartedBroker::kill);
            cluster.brokers().forEach(StartedBroker::launch);
            cluster.brokers().forEach(StartedBroker::awaitReady);
            Awaitility.await("half of the partitions to move")
                    .atMost(Duration.ofMinutes(3))
                    .ignoreExceptions()
                    .until(() -> bytesOnSecondBroker(admin) >= PARTITIONS / 2 * MIB_PER_PARTITION * MIB
                            && reassigning(admin).isEmpty());
        }
    }

    /** Checks only the upper limit, which a slow machine cannot exceed. */
    private static void assertWithinRate(long bytes, long startNanos) {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        assertThat((double) bytes / MIB).as("MiB in %.1f s", seconds).isLessThan(BURST_MIB + 1.25 * RATE_MIB * seconds);
    }

    private static void set(Admin admin, ConfigResource resource, Map<String, String> values) {
        List<AlterConfigOp> changes = values.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        done(admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
    }

    private static Set<TopicPartition> reassigning(Admin admin) {
        return done(admin.listPartitionReassignments().reassignments()).keySet();
    }

    private static void createOnFirstBroker(StartedCluster cluster, Admin admin, String topic, int partitions) {
        Map<Integer, List<Integer>> allOnFirst =
                IntStream.range(0, partitions).boxed().collect(Collectors.toMap(index -> index, index -> List.of(0)));
        done(admin.createTopics(List.of(new NewTopic(topic, allOnFirst))).all());
        cluster.awaitMetadata();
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
        all.addAll(List.of("--timeout", "60", "--bootstrap", cluster.broker(1).bootstrap()));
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
