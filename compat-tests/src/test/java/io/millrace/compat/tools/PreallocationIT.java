package io.millrace.compat.tools;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** The installed program preallocates the active segment of a busy partition, and its files stay usable. */
final class PreallocationIT {
    private static final String VALUE = "v".repeat(500_000);
    private static final int RECORDS_MAX = 200;

    @Test
    void keepsRecordsOverAKillAndGivesTheSpaceBack() throws Exception {
        try (var broker = StartedBroker.start("preallocation", Map.of())) {
            assumeTrue(
                    Set.of("ext4", "xfs")
                            .contains(Files.getFileStore(broker.home()).type()),
                    "the data directory is on ext4 or XFS");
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
            assertThat(all).isLessThan(RECORDS_MAX);
            await("the end of the tail").atMost(JavaClients.LIMIT).until(() -> !hasTail(segment, all));
        }
    }

    @Test
    void canBeDisabled() throws Exception {
        try (var broker = StartedBroker.start("no-preallocation", Map.of("log.preallocate.busy.enable", "false"))) {
            var clients = new JavaClients(broker.bootstrap());
            var topic = clients.createTopic("busy", 1, Map.of("durability", "memory"));

            assertThat(produceUntilPreallocated(clients, topic, segment(broker, topic), 0))
                    .isEqualTo(RECORDS_MAX);
        }
    }

    private static Path segment(StartedBroker broker, String topic) {
        return broker.home().resolve("data/topics/" + topic + "-0/00000000000000000000.log");
    }

    /** Returns the number of records in the partition. */
    private static int produceUntilPreallocated(JavaClients clients, String topic, Path segment, int before)
            throws Exception {
        int records = before;
        try (var producer = clients.producer()) {
            do {
                producer.send(new ProducerRecord<>(topic, VALUE)).get(JavaClients.LIMIT.toSeconds(), SECONDS);
                records++;
            } while (records < RECORDS_MAX && !hasTail(segment, records));
        }
        return records;
    }

    private static boolean hasTail(Path segment, int records) throws IOException {
        return Files.size(segment) > (records + 1L) * VALUE.length();
    }
}
