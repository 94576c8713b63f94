package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.ShiftedClock;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Broker 2 of three leads a topic with six hours of retention, and runs under libfaketime. */
class WrongClockIT {
    private static final Map<String, String> SETTINGS = Map.of("log.retention.check.interval.ms", "500");

    private int canaries;

    @Test
    void oneClockThatIsAheadDeletesNoRecordsAlsoAfterARestart(@TempDir Path directory) throws Exception {
        var clock = new ShiftedClock(directory.resolve("offset"));
        try (StartedCluster cluster = StartedCluster.start("right-clock", 2, SETTINGS)) {
            cluster.addBroker("wrong-clock", clock.host(), SETTINGS);
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            StartedBroker wrong = cluster.broker(2);
            createWithRecord(cluster, "ledger", Duration.ofHours(6));

            clock.set("+7h");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> wrong.log().contains("ahead of the time that most voters"));
            awaitRetention(cluster);
            assertThat(cluster.clients().readAll("ledger", 1)).hasSize(1);
            assertAcceptsTheTimeOfItsMachine(cluster);

            wrong.stop();
            clock.set("+10y");
            wrong.startAgain();
            awaitRetention(cluster);
            cluster.awaitInSync("ledger");
            assertThat(wrong.log()).doesNotContainPattern("Deleting the records of \\S*ledger");
            assertThat(cluster.clients().readAll("ledger", 1)).hasSize(1);
        }
    }

    /** After a sleep of all machines, each broker is in this state until a majority has reported the new time. */
    private static void assertAcceptsTheTimeOfItsMachine(StartedCluster cluster)
            throws ExecutionException, InterruptedException {
        createWithRecord(cluster, "after-sleep", Duration.ofDays(1));
        long machineMs = System.currentTimeMillis() + Duration.ofHours(7).toMillis();
        try (KafkaProducer<String, String> producer = cluster.clients().producer()) {
            assertThat(producer.send(new ProducerRecord<>("after-sleep", 0, machineMs, null, "new time")))
                    .succeedsWithin(Duration.ofMinutes(1));
        }
    }

    /** Retention still works on broker 2. After two topics in turn, it has also made a whole pass. */
    private void awaitRetention(StartedCluster cluster) throws ExecutionException, InterruptedException {
        for (int pass = 0; pass < 2; pass++) {
            String topic = "canary" + canaries++;
            createWithRecord(cluster, topic, Duration.ofMillis(1));
            await("retention on broker 2")
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> cluster.broker(2).log().contains(topic + "-0 before offset 1"));
        }
    }

    private static void createWithRecord(StartedCluster cluster, String topic, Duration retention)
            throws ExecutionException, InterruptedException {
        try (Admin admin = cluster.clients().admin();
                KafkaProducer<String, String> producer = cluster.clients().producer()) {
            NewTopic created = new NewTopic(topic, Map.of(0, List.of(2, 0, 1)))
                    .configs(Map.of("retention.ms", Long.toString(retention.toMillis())));
            done(admin.createTopics(List.of(created)).all());
            cluster.awaitInSync(topic);
            producer.send(new ProducerRecord<>(topic, "record")).get();
        }
    }
}
