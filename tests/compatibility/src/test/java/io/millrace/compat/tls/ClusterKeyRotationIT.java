package io.millrace.compat.tls;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.languages.SecuredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rotates the cluster key of three brokers with TLS, while a producer writes. */
final class ClusterKeyRotationIT {
    @Test
    void rotatesUnderLoadAndOutlastsAKilledController(@TempDir Path folder) throws IOException {
        try (var secured = SecuredCluster.start("rotation", _ -> Map.of())) {
            StartedCluster cluster = secured.brokers();
            Path oldFile = Files.copy(keyFile(cluster.broker(0)), folder.resolve("old.key"));
            String topic = cluster.createTopic("rotation", 3, Map.of());
            var stop = new AtomicBoolean();
            CompletableFuture<Integer> written = inBackground(() -> write(cluster.clients(), topic, stop));
            try {
                int id = done(secured.admin().describeMetadataQuorum().quorumInfo())
                        .leaderId();
                StartedBroker controller = cluster.broker(id);
                controller.kill();

                CompletableFuture<ForkedCommand.Result> command = inBackground(() -> rotate(cluster));
                Awaitility.await("a rotation that waits for the killed broker")
                        .atMost(JavaClients.LIMIT.multipliedBy(3))
                        .until(() -> command.isDone()
                                || cluster.brokers().stream()
                                        .anyMatch(broker ->
                                                broker.log().contains("DISTRIBUTING; waiting for [" + id + ']')));
                assertThat(command).isNotDone();

                controller.set("join.key.file", oldFile.toString());
                controller.startAgain();
                ForkedCommand.Result finished = command.join();
                finished.assertSucceeded();
                assertThat(finished.out()).contains("\"state\":\"DONE\"");
            } finally {
                stop.set(true);
            }

            String oldKey = Files.readAllLines(oldFile).getFirst();
            String rotated = Files.readString(keyFile(cluster.broker(0)));
            assertThat(rotated).doesNotContain(oldKey).doesNotContain("next ");
            assertThat(cluster.brokers()).allSatisfy(broker -> {
                assertThat(keyFile(broker)).hasContent(rotated);
                assertThat(broker.log())
                        .doesNotContain(rotated.lines().findFirst().orElseThrow());
            });
            int count = written.join();
            assertThat(cluster.clients().readAll(topic, 3).stream().map(ConsumerRecord::value))
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, count)
                            .mapToObj(Integer::toString)
                            .toList());
            cluster.awaitInSync(topic);
        }
    }

    private static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> Thread.ofPlatform().start(task));
    }

    private static Path keyFile(StartedBroker broker) {
        return broker.home().resolve("data/meta/cluster.key");
    }

    private static ForkedCommand.Result rotate(StartedCluster cluster) {
        Path login = cluster.broker(0).home().resolve("data/client.properties");
        List<String> command =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString(), "cluster", "rotate-key"));
        command.addAll(List.of("--yes", "--client-config", login.toString(), "--bootstrap", cluster.bootstrap()));
        command.addAll(List.of("--timeout", "240", "--json"));
        return ForkedCommand.of(command)
                .timeout(JavaClients.LIMIT.multipliedBy(5))
                .run();
    }

    /** Returns the number of records. Fails if one is not acknowledged. */
    private static int write(JavaClients clients, String topic, AtomicBoolean stop) {
        int count = 0;
        try (var producer = clients.producer(Map.of("linger.ms", 100))) {
            for (; !stop.get(); count++) {
                var sent = producer.send(new ProducerRecord<>(topic, count % 3, "key", Integer.toString(count)));
                assertThat(sent).succeedsWithin(JavaClients.LIMIT.multipliedBy(2));
            }
        }
        return count;
    }
}
