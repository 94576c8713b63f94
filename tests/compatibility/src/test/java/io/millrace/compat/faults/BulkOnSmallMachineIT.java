package io.millrace.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bulk data on a limited volume without direct I/O, with the heap and the direct memory that a broker gets in a container of 1 GB. */
final class BulkOnSmallMachineIT {
    private static final String MEMORY = "MILLRACE_JAVA_OPTS=-Xmx256m -XX:MaxDirectMemorySize=256m";
    private static final int PARTITIONS = 4;

    /** More than the GB that stays in the page cache, so that the broker drops the pages of the last records. */
    private static final Load LARGE = new Load(100_000, 13_000, 1_000_000);

    private static final Load SMALL = new Load(1_000, 30_000, 16_384);

    private record Load(int recordBytes, int records, int batchBytes) {
        long bytes() {
            return (long) recordBytes * records;
        }

        String value(long number) {
            return "%09d ".formatted(number).repeat(recordBytes / 10);
        }
    }

    @Test
    void usesTheVolumeSparinglyAndKeepsAllRecordsOverAKill(@TempDir Path directory) throws Exception {
        var volume = new CloudVolume(directory);
        try (var broker = StartedBroker.start(volume.host(MEMORY), "small-machine", Map.of())) {
            var clients = new JavaClients(broker.bootstrap());
            String large = clients.createTopic("large", PARTITIONS);
            String small = clients.createTopic("small", PARTITIONS);

            var tail =
                    CompletableFuture.runAsync(() -> assertRecords(clients, large, LARGE), Thread.ofVirtual()::start);
            send(clients, large, LARGE);
            tail.join();
            CloudVolume.Counts afterLarge = volume.counts();
            send(clients, small, SMALL);
            CloudVolume.Counts afterSmall = volume.counts();
            broker.kill();
            broker.startAgain();

            assertThat(afterLarge.writtenBytes())
                    .as("large batches are written once")
                    .isBetween(LARGE.bytes(), LARGE.bytes() * 11 / 10);
            assertThat(afterLarge.operations())
                    .as("the volume's bytes run out before its operations")
                    .isLessThan(LARGE.bytes() * 3_000 / 125_000_000);
            assertThat(afterSmall.writtenBytes() - afterLarge.writtenBytes())
                    .as("small batches are written twice, and a new file of the journal is filled with zeros first")
                    .isBetween(SMALL.bytes(), 4 * SMALL.bytes());
            assertThat(afterSmall.refusedDirectOpens()).isPositive();
            assertRecords(clients, large, LARGE);
            assertRecords(clients, small, SMALL);
        }
    }

    private static void send(JavaClients clients, String topic, Load load) throws Exception {
        List<Future<RecordMetadata>> acknowledgements = new ArrayList<>();
        try (var producer = clients.producer(Map.of("batch.size", load.batchBytes(), "linger.ms", 100))) {
            for (int number = 0; number < load.records(); number++) {
                acknowledgements.add(
                        producer.send(new ProducerRecord<>(topic, number % PARTITIONS, null, load.value(number))));
            }
        }
        for (Future<RecordMetadata> acknowledgement : acknowledgements) {
            assertThat(acknowledgement.get().hasOffset()).isTrue();
        }
    }

    private static void assertRecords(JavaClients clients, String topic, Load load) {
        List<Long> read = new ArrayList<>();
        try (var consumer = clients.consumer()) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(topic, partition))
                    .toList());
            await("all records")
                    .atMost(JavaClients.LIMIT.multipliedBy(5))
                    .pollInterval(Duration.ZERO)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(checkedNumber(record, load)));
                        return read.size() >= load.records();
                    });
        }
        assertThat(read).hasSize(load.records()).doesNotHaveDuplicates();
    }

    private static long checkedNumber(ConsumerRecord<String, String> record, Load load) {
        long number = record.offset() * PARTITIONS + record.partition();
        assertThat(record.value().equals(load.value(number)))
                .as("record %d is intact", number)
                .isTrue();
        return number;
    }
}
