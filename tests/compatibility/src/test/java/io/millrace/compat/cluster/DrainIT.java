package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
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
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Drains a broker, first while it is stopped, then while it runs. It gets no replicas until the drain is cancelled. Millrace only. */
class DrainIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int UNREPLICATED_PARTITIONS = 12;
    private static final int DRAINED = 2;

    private static final Map<String, String> SETTINGS = Map.of("broker.heartbeat.interval.ms", "300");

    @Test
    void drainMovesReplicasAndPreventsNewOnes() {
        try (StartedCluster cluster = StartedCluster.start("drain", 3, SETTINGS);
                Admin admin = cluster.clients().admin()) {
            create(admin, "unreplicated", UNREPLICATED_PARTITIONS, List.of(DRAINED));
            create(admin, "shared", 3, List.of(DRAINED, 0));
            create(admin, "everywhere", 2, List.of(0, 1, DRAINED));

            cluster.awaitMetadata();
            cluster.broker(DRAINED).kill();
            Awaitility.await("broker 0 to lead all partitions")
                    .atMost(TIMEOUT)
                    .until(() -> partitions(admin, "shared").stream()
                            .allMatch(partition -> partition.leader() != null
                                    && partition.leader().id() == 0));
            assertThat(millrace(cluster, "drain", "2", "--fewer-replicas")
                            .assertFailed()
                            .err())
                    .contains("Without a leader: " + UNREPLICATED_PARTITIONS + " partitions (unreplicated-0");
            assertThat(replicaBrokers(admin, "shared")).containsExactlyInAnyOrder(0, 1);

            cluster.broker(DRAINED).startAgain();
            cluster.awaitInSync("unreplicated");
            assertThat(millrace(cluster, "drain", "2", "--fewer-replicas")
                            .assertSucceeded()
                            .out())
                    .contains("Broker 2 has no replicas");
            done(admin.createTopics(List.of(new NewTopic("new", Optional.of(20), Optional.of((short) 1))))
                    .all());
            cluster.awaitMetadata();
            assertThat(replicaBrokers(admin, "new")).containsExactlyInAnyOrder(0, 1);
            assertThat(replicaBrokers(admin, "everywhere")).containsExactlyInAnyOrder(0, 1);
            assertThat(millrace(cluster, "status").assertSucceeded().out()).contains("cordoned");

            millrace(cluster, "drain", "2", "--cancel").assertSucceeded();
            Awaitility.await("the broker to get replicas of topics with replication factor 3")
                    .atMost(TIMEOUT)
                    .until(() -> replicaBrokers(admin, "everywhere").contains(DRAINED));
        }
    }

    private static void create(Admin admin, String topic, int partitions, List<Integer> replicas) {
        done(admin.createTopics(List.of(new NewTopic(
                        topic,
                        IntStream.range(0, partitions)
                                .boxed()
                                .collect(Collectors.toMap(index -> index, _ -> replicas)))))
                .all());
    }

    private static List<TopicPartitionInfo> partitions(Admin admin, String topic) {
        return JavaClients.at(done(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                .partitions();
    }

    private static Set<Integer> replicaBrokers(Admin admin, String topic) {
        return partitions(admin, topic).stream()
                .flatMap(partition -> partition.replicas().stream())
                .map(Node::id)
                .collect(Collectors.toSet());
    }

    private static ForkedCommand.Result millrace(StartedCluster cluster, String... command) {
        List<String> all =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString(), "cluster"));
        all.addAll(List.of(command));
        all.addAll(List.of("--timeout", "60", "--bootstrap", cluster.broker(0).bootstrap()));
        cluster.awaitMetadata();
        var result = ForkedCommand.of(all).run();
        cluster.awaitMetadata();
        return result;
    }
}
