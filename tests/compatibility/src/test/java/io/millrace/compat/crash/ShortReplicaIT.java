package io.millrace.compat.crash;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;

/** Broker 0 returns with less than it has acknowledged, while the broker with the only intact replicas is down. */
final class ShortReplicaIT {
    private static final List<String> TOPICS = List.of("idle", "busy", "awaited", "forced");

    @Test
    void intactReplicaKeepsItsRecords() {
        try (var cluster = StartedCluster.start("ShortReplicaIT", 3, Map.of())) {
            StartedBroker hit = cluster.broker(0);
            var clients = new JavaClients(hit.bootstrap());
            hit.expectFailures("was flushed up to|are damaged|is missing");
            try (var admin = clients.admin()) {
                done(admin.createTopics(TOPICS.stream()
                                .map(name -> new NewTopic(name, Map.of(0, List.of(0, 1))))
                                .toList())
                        .all());
            }
            TOPICS.forEach(topic -> write(clients, topic, "old"));
            hit.stop();
            hit.run("sh", "-c", "cp -a data older && rm -r older/meta older/topics/awaited-0 older/topics/forced-0")
                    .assertSucceeded();
            hit.startAgain();
            cluster.awaitAllInSync();
            TOPICS.forEach(topic -> write(clients, topic, "acknowledged"));
            // A follower learns the high watermark with the next records.
            TOPICS.forEach(topic -> write(clients, topic, "last"));
            cluster.broker(1).stop();
            hit.stop();
            hit.run("sh", "-c", "mv data/meta older && rm -r data && mv older data")
                    .assertSucceeded();
            hit.startAgain();

            assertThat(values(clients, "idle")).containsExactly("old");
            assertThat(write(clients, "busy", "conflicting")).isEqualTo(1);
            // Nothing else opens these logs.
            assertThat(hit.millrace("cluster", "verify", "--wait", "0").exitCode())
                    .isEqualTo(1);
            await(() -> assertThat(hit.millrace("doctor").out())
                    .contains("awaited-0 is unavailable", "forced-0 is unavailable"));
            assertThat(hit.millrace("topic", "give-up", "forced", "--execute").describe())
                    .contains("brokers [1] may have the offsets");
            hit.millrace("topic", "give-up", "forced", "--execute", "--force").assertSucceeded();
            assertThat(write(clients, "forced", "new"))
                    .as("offset after the known loss")
                    .isEqualTo(1);

            cluster.broker(1).startAgain();
            cluster.awaitAllInSync();
            assertThat(values(clients, "idle")).containsExactly("old", "acknowledged", "last");
            assertThat(values(clients, "awaited")).containsExactly("old", "acknowledged", "last");
            assertThat(values(clients, "busy")).containsExactly("old", "conflicting");
            hit.millrace("topic", "adopt", "busy", "--as", "kept").assertSucceeded();
            assertThat(values(clients, "kept")).containsExactly("acknowledged", "last");
        }
    }

    @Test
    void offsetsThatOnlyAFollowerHasShownAreNotAssignedAgain() {
        try (var cluster = StartedCluster.start("ShortReplicaIT", 3, Map.of())) {
            List<StartedBroker> outdated = cluster.brokers().subList(0, 2);
            StartedBroker leader = cluster.broker(0);
            var clients = new JavaClients(leader.bootstrap());
            cluster.brokers().forEach(broker -> broker.expectFailures("was flushed up to|are damaged|is missing"));
            try (var admin = clients.admin()) {
                done(admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(0, 1, 2)))))
                        .all());
            }
            write(clients, "orders", "old");
            for (StartedBroker broker : outdated) {
                broker.stop();
                broker.run("sh", "-c", "cp -a data older && rm -r older/meta").assertSucceeded();
                broker.startAgain();
                cluster.awaitAllInSync();
            }
            List.of("lost", "lost too", "last").forEach(value -> write(clients, "orders", value));
            cluster.brokers().reversed().forEach(StartedBroker::stop);
            outdated.forEach(broker -> broker.run("sh", "-c", "mv data/meta older && rm -r data && mv older data")
                    .assertSucceeded());

            List.of(leader, cluster.broker(2)).forEach(StartedBroker::launch);
            List.of(leader, cluster.broker(2)).forEach(StartedBroker::awaitReady);
            await(() -> assertThat(leader.millrace("doctor").out()).contains("orders-0 is unavailable"));
            cluster.broker(2).kill();
            cluster.broker(1).startAgain();
            await(() -> assertThat(leader.millrace("topic", "give-up", "orders", "--yes")
                            .describe())
                    .contains("brokers [2] may have the offsets"));

            assertThat(leader.millrace("topic", "give-up", "orders", "--yes", "--force")
                            .assertSucceeded()
                            .out())
                    .contains("given up");
            assertThat(write(clients, "orders", "new")).isGreaterThanOrEqualTo(3);
            assertThat(values(clients, "orders")).containsExactly("old", "new");
        }
    }

    private static long write(JavaClients clients, String topic, String value) {
        try (var producer = clients.producer()) {
            return producer.send(new ProducerRecord<>(topic, value)).get().offset();
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    private static List<String> values(JavaClients clients, String topic) {
        return clients.readAll(topic, 1).stream().map(ConsumerRecord::value).toList();
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await().atMost(Duration.ofMinutes(2)).untilAsserted(assertion);
    }
}
