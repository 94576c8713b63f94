package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The controller of four brokers is maintained and then killed. The others rebuild its replicas before it returns. Millrace only. */
class LostBrokerIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 8;
    private static final int RECORDS = 400;

    @Test
    void rebuildsTheReplicasOfAKilledBrokerWhenItsMaintenanceEnds() {
        try (StartedCluster cluster = StartedCluster.start(
                        "lost-broker",
                        4,
                        Map.of(
                                "broker.heartbeat.interval.ms",
                                "300",
                                "auto.balance.enable",
                                "false",
                                "log.segment.delete.delay.ms",
                                "0"));
                Admin admin = cluster.clients().admin()) {
            fill(cluster, admin);
            int lost = controller(admin);
            StartedBroker other = cluster.broker((lost + 1) % cluster.size());
            millrace(other, "cluster maintenance " + lost).assertSucceeded();
            await(
                    "others to take over",
                    () -> !Set.of(-1, lost).contains(controller(admin))
                            && partitions(admin).stream()
                                    .allMatch(partition -> partition.leader().id() != lost));
            millrace(other, "cluster safe-to-stop --wait " + lost).assertSucceeded();

            millrace(other, "config set auto.repair.delay.ms=0 auto.move.max.bytes.per.second=1")
                    .assertSucceeded();
            cluster.broker(lost).kill();
            assertThat(hasLogs(cluster.broker(lost))).isTrue();
            await(
                    "the broker to be fenced",
                    () -> partitions(admin).stream()
                            .flatMap(partition -> partition.isr().stream())
                            .noneMatch(node -> node.id() == lost));
            await(
                    "the repair to be held",
                    () -> millrace(other, "cluster status").out().contains("because the broker is in maintenance"));
            assertThat(millrace(other, "cluster safe-to-stop " + (lost + 1) % cluster.size())
                            .assertFailed()
                            .out())
                    .contains("min.insync.replicas");

            millrace(other, "cluster maintenance --end " + lost).assertSucceeded();
            await(
                    "the repair to start",
                    () -> !done(admin.listPartitionReassignments().reassignments())
                            .isEmpty());
            await(
                    "doctor to name the throttled copies",
                    () -> millrace(other, "doctor").out().contains("are being rebuilt"));

            millrace(other, "config reset auto.move.max.bytes.per.second").assertSucceeded();
            await(
                    "all replicas to be rebuilt",
                    () -> partitions(admin).stream()
                            .allMatch(partition -> partition.isr().size() == 3
                                    && partition.replicas().size() == 3));
            assertThat(cluster.clients().readAll(TOPIC, PARTITIONS)).hasSize(RECORDS);
            assertThat(millrace(other, "cluster changes").out())
                    .contains("rebuilding replicas, because broker " + lost + " is absent");

            cluster.broker(lost).startAgain();
            await("the broker to delete its replaced replicas", () -> !hasLogs(cluster.broker(lost)));
        }
    }

    private static void fill(StartedCluster cluster, Admin admin) {
        done(admin.createTopics(
                        List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                .all());
        cluster.awaitInSync(TOPIC);
        try (var producer = cluster.clients().producer()) {
            IntStream.range(0, RECORDS).forEach(i -> {
                var _ = producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, "key", "v".repeat(30_000)));
            });
        }
    }

    private static boolean hasLogs(StartedBroker broker) {
        return IntStream.range(0, PARTITIONS)
                .anyMatch(index -> Files.exists(broker.home().resolve("data/topics/" + TOPIC + "-" + index)));
    }

    private static int controller(Admin admin) {
        return done(admin.describeMetadataQuorum().quorumInfo()).leaderId();
    }

    private static List<TopicPartitionInfo> partitions(Admin admin) {
        return JavaClients.at(done(admin.describeTopics(List.of(TOPIC)).allTopicNames()), TOPIC)
                .partitions();
    }

    private static void await(String description, Callable<Boolean> condition) {
        Awaitility.await(description).atMost(TIMEOUT).until(condition);
    }

    private static ForkedCommand.Result millrace(StartedBroker broker, String command) {
        return broker.millrace(command.split(" "));
    }
}
