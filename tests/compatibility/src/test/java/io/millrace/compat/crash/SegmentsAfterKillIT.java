package io.millrace.compat.crash;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** The segment files of a killed broker have all acknowledged records. Only a power failure needs the journal. */
final class SegmentsAfterKillIT {
    private static final int PARTITIONS = 4;
    private static final int RECORDS_PER_PARTITION = 200;

    @Test
    void busyPartitionsAreCompleteWithoutTheJournal() throws Exception {
        try (var broker = StartedBroker.start("segments-after-kill", Map.of())) {
            var clients = new JavaClients(broker.bootstrap());
            var topic = clients.createTopic("unread", PARTITIONS);
            produce(clients, topic);
            broker.kill();
            try (var journal = Files.list(broker.home().resolve("data/journal"))) {
                List<Path> files = journal.toList();
                assertThat(files).isNotEmpty();
                for (Path file : files) {
                    Files.delete(file);
                }
            }
            broker.startAgain();
            assertThat(clients.readAll(topic, PARTITIONS).stream()
                            .filter(read -> read.value().equals(value(read.partition(), read.offset())))
                            .count())
                    .as("intact records")
                    .isEqualTo(PARTITIONS * RECORDS_PER_PARTITION);
        }
    }

    private static void produce(JavaClients clients, String topic) throws Exception {
        try (var producer = clients.producer()) {
            for (int offset : IntStream.range(0, RECORDS_PER_PARTITION).toArray()) {
                var sent = IntStream.range(0, PARTITIONS)
                        .mapToObj(partition ->
                                producer.send(new ProducerRecord<>(topic, partition, "key", value(partition, offset))))
                        .toList();
                producer.flush();
                for (var acknowledgement : sent) {
                    acknowledgement.get(JavaClients.LIMIT.toSeconds(), SECONDS);
                }
            }
        }
    }

    private static String value(int partition, long offset) {
        return "%d:%07d,".formatted(partition, offset).repeat(1_000);
    }
}
