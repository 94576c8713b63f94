package io.millrace.compat.tools;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** The installed program preallocates the active segment of a busy partition, and its files stay usable. */
final class PreallocationIT {
    private static final String VALUE = "v".repeat(500_000);
    /** Many times what makes a partition busy. */
    private static final int RECORDS = 200;

    @Test
    void keepsRecordsOverAKillAndGivesTheSpaceBack() throws Exception {
        try (var broker = StartedBroker.start("preallocation", Map.of())) {
            Prerequisite.fileSystem(broker.home(), "ext4", "xfs");
            var clients = new JavaClients(broker.bootstrap());
            var topic = clients.createTopic("busy", 1, Map.of("durability", "memory"));
            Path segment = segment(broker, topic);

            int records = produceUntilPreallocated(clients, topic, segment, 0);
            broker.kill();
            assertThat(hasTail(segment, records)).isTrue();
            var verify = ForkedCommand.of(
                    Checkout.root().resolve("millrace").toString(),
                    "log",
                    "verify",
                    broker.home().resolve("data").toString());
            assertThat(verify.run().assertSucceeded().out()).contains("no damage found");

            broker.startAgain();
            assertThat(clients.readAll(topic, 1))
                    .hasSize(records)
                    .allMatch(read -> read.value().equals(VALUE));
            assertThat(broker.log()).doesNotContain("Truncated");

            int all = produceUntilPreallocated(clients, topic, segment, records);
            await("the end of the tail").atMost(JavaClients.LIMIT).until(() -> !hasTail(segment, all));
        }
    }

    @Test
    void canBeDisabled() throws Exception {
        try (var broker = StartedBroker.start("no-preallocation", Map.of("log.preallocate.busy.enable", "false"))) {
            Prerequisite.fileSystem(broker.home(), "ext4", "xfs");
            assertAppendsWithoutATail(broker);
        }
    }

    @Test
    void warnsAndAppendsIfTheJvmCannotCallTheCLibrary() throws Exception {
        var options = "MILLRACE_JAVA_OPTS=-Djdk.internal.foreign.CABI=UNSUPPORTED";
        try (var broker =
                StartedBroker.start(new Host(Host.LOCAL.address(), List.of("env", options)), "no-linker", Map.of())) {
            Prerequisite.fileSystem(broker.home(), "ext4", "xfs");
            assertAppendsWithoutATail(broker);
            await("the warning")
                    .atMost(JavaClients.LIMIT)
                    .until(() -> broker.log().contains("the C library cannot be called"));
        }
    }

    private static void assertAppendsWithoutATail(StartedBroker broker) throws Exception {
        var clients = new JavaClients(broker.bootstrap());
        var topic = clients.createTopic("busy", 1, Map.of("durability", "memory"));
        try (var producer = clients.producer()) {
            for (int records = 1; records <= RECORDS; records++) {
                producer.send(new ProducerRecord<>(topic, VALUE)).get(JavaClients.LIMIT.toSeconds(), SECONDS);
                assertThat(hasTail(segment(broker, topic), records)).isFalse();
            }
        }
    }

    private static Path segment(StartedBroker broker, String topic) {
        return broker.home().resolve("data/topics/" + topic + "-0/00000000000000000000.log");
    }

    /** Returns the number of records in the partition. */
    private static int produceUntilPreallocated(JavaClients clients, String topic, Path segment, int before)
            throws Exception {
        var records = new AtomicInteger(before);
        try (var producer = clients.producer()) {
            await("a preallocated tail")
                    .atMost(JavaClients.LIMIT)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> {
                        producer.send(new ProducerRecord<>(topic, VALUE)).get();
                        return hasTail(segment, records.incrementAndGet());
                    });
        }
        return records.get();
    }

    private static boolean hasTail(Path segment, int records) throws IOException {
        return Files.size(segment) > (records + 1L) * VALUE.length();
    }
}
