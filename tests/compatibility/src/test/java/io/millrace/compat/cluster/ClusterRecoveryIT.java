package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Recovery of unregistered brokers, of brokers restored from a backup, and of clusters without a majority. Millrace only. */
class ClusterRecoveryIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String JOIN = "--join";

    private final List<StartedBroker> brokers = new ArrayList<>();

    private StartedBroker start(String name, Map<String, String> settings) {
        StartedBroker broker = StartedBroker.start(name, settings);
        brokers.add(broker);
        return broker;
    }

    @AfterEach
    void stop() {
        brokers.reversed().parallelStream().forEach(StartedBroker::close);
    }

    @Test
    void unregisteredBrokerReturnsWithItsIdAndTheOnlyReplica() {
        StartedBroker first = start("first", Map.of());
        StartedBroker second = start("second", Map.of(JOIN, first.bootstrap()));
        try (var admin = new JavaClients(first.bootstrap()).admin()) {
            done(admin.createTopics(List.of(new NewTopic("only", Map.of(0, List.of(1)))))
                    .all());
            produceRecord(first, "only");
            second.stop();
            await("broker 1 to be fenced")
                    .atMost(TIMEOUT)
                    .until(() -> fencedBrokers(first).equals(List.of(1)));
            done(admin.unregisterBroker(1).all());
        }
        second.startAgain();
        assertThat(new JavaClients(second.bootstrap()).readAll("only", 1)).hasSize(1);
        stopWhileOtherIsSlow(second, first);
        produceRecord(first, "created-alone");
        second.startAgain();
        assertThat(new JavaClients(first.bootstrap()).readAll("only", 1)).hasSize(1);
    }

    private static void stopWhileOtherIsSlow(StartedBroker stopping, StartedBroker other) {
        other.pause();
        var stopped = CompletableFuture.runAsync(stopping::stop);
        try {
            await("the broker to wait for the other voter")
                    .during(Duration.ofSeconds(10))
                    .until(() -> !stopped.isDone());
        } finally {
            other.resume();
        }
        stopped.join();
    }

    @Test
    void rejectsBackupFromBeforeOtherBrokersJoined() throws IOException {
        StartedBroker first = start("first", Map.of());
        produceRecord(first, "before");
        first.stop();
        Path data = dataDirectory(first);
        Path backup = first.home().resolve("backup");
        copyDirectory(data, backup);
        first.startAgain();
        StartedBroker second = start("second", Map.of(JOIN, first.bootstrap()));
        start("third", Map.of(JOIN, first.bootstrap()));
        ClusterMetadata.awaitThreeVoters(new JavaClients(second.bootstrap()));
        ClusterMetadata.awaitApplied(brokers);
        first.kill();
        deleteDirectory(data);
        Files.move(backup, data);
        first.launch();
        await("the broker to stop").atMost(TIMEOUT).until(() -> !first.isAlive());
        assertThat(first.log()).contains("older copy").doesNotContain("This broker has been removed");
        produceRecord(second, "after");
        await().untilAsserted(() -> assertThat(fencedBrokers(second)).containsExactly(0));
    }

    @Test
    void remainingBrokerRecoversWithoutMajorityAndAcceptsNewBrokers() throws IOException {
        StartedBroker first = start("first", Map.of());
        StartedBroker second = start("second", Map.of(JOIN, first.bootstrap()));
        try (var admin = new JavaClients(first.bootstrap()).admin()) {
            done(admin.createTopics(List.of(new NewTopic("both", Map.of(0, List.of(0, 1)))))
                    .all());
        }
        produceRecord(first, "both");
        first.kill();
        second.kill();
        deleteDirectory(dataDirectory(first));
        assertThat(recover(second)).contains("--execute");
        assertThat(recover(second, "--execute")).contains("alone");
        second.startAgain();
        assertThat(new JavaClients(second.bootstrap()).readAll("both", 1)).hasSize(1);
        produceRecord(second, "both");
        start("third", Map.of(JOIN, second.bootstrap()));
        await().untilAsserted(() -> assertThat(fencedBrokers(second)).isEmpty());
    }

    private static String recover(StartedBroker broker, String... options) {
        List<String> command = new ArrayList<>(List.of(
                Checkout.root().resolve("millrace").toString(),
                "cluster",
                "recover",
                "--data",
                dataDirectory(broker).toString()));
        command.addAll(List.of(options));
        return ForkedCommand.of(command).run().assertSucceeded().out();
    }

    private static List<Integer> fencedBrokers(StartedBroker broker) {
        try (var admin = new JavaClients(broker.bootstrap()).admin()) {
            var all = new DescribeClusterOptions().includeFencedBrokers(true);
            return done(admin.describeCluster(all).nodes()).stream()
                    .filter(Node::isFenced)
                    .map(Node::id)
                    .toList();
        }
    }

    private static void produceRecord(StartedBroker broker, String topic) {
        try (var producer = new JavaClients(broker.bootstrap()).producer()) {
            var result = producer.send(new ProducerRecord<>(topic, "value"));
            producer.flush();
            assertThat(result.state()).isEqualTo(Future.State.SUCCESS);
        }
    }

    private static Path dataDirectory(StartedBroker broker) {
        return broker.home().resolve("data");
    }

    private static void copyDirectory(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path file : tree.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static void deleteDirectory(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path file : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
