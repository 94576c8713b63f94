package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads a topic step by step and checks its records: offsets have no gaps, the numbers of each producer in a partition are
 * consecutive, and acknowledged records are present. A checksum of each partition lets {@link #assertUnchanged} detect
 * changes to records that were read earlier.
 */
final class LogVerifier {
    private final JavaClients clients;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private final Map<TopicPartition, CRC32> checksums = new HashMap<>();
    private final Map<String, Long> lastNumbers = new HashMap<>();

    LogVerifier(JavaClients clients, String topic, int partitionCount) {
        this.clients = clients;
        for (int p = 0; p < partitionCount; p++) {
            partitions.add(new TopicPartition(topic, p));
        }
    }

    long recordsSeen() {
        return positions.values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Checks the records since the last call, and that all acknowledged records have been read.
     *
     * @param acknowledged the last acknowledged number of each {@code producer/partition}
     */
    void verifyNewRecords(Map<String, Long> acknowledged) {
        read(clients, positions, checksums, lastNumbers);
        acknowledged.forEach((stream, number) -> assertThat(lastNumbers.getOrDefault(stream, -1L))
                .as("last record of producer/partition %s, whose record %d was acknowledged", stream, number)
                .isGreaterThanOrEqualTo(number));
    }

    /** Reads the whole topic again, and compares it with what was read before. */
    void assertUnchanged() {
        assertSameIn(clients);
    }

    /** As {@link #assertUnchanged}, for a copy of the topic in another cluster. */
    void assertSameIn(JavaClients cluster) {
        var newPositions = new HashMap<TopicPartition, Long>();
        var newChecksums = new HashMap<TopicPartition, CRC32>();
        read(cluster, newPositions, newChecksums, new HashMap<>());
        assertThat(newPositions).isEqualTo(positions);
        for (var partition : partitions) {
            assertThat(checksum(newChecksums, partition).getValue())
                    .as("checksum of %s", partition)
                    .isEqualTo(checksum(checksums, partition).getValue());
        }
    }

    private void read(
            JavaClients cluster,
            Map<TopicPartition, Long> offsets,
            Map<TopicPartition, CRC32> crcs,
            Map<String, Long> numbers) {
        try (var consumer = cluster.consumer(Map.of("auto.offset.reset", "none", "fetch.max.wait.ms", 20))) {
            var ends = consumer.endOffsets(partitions);
            for (var partition : partitions) {
                assertThat(ends.get(partition))
                        .as("end offset of %s, which was read up to %d", partition, offsets.getOrDefault(partition, 0L))
                        .isGreaterThanOrEqualTo(offsets.getOrDefault(partition, 0L));
            }
            consumer.assign(partitions);
            partitions.forEach(p -> consumer.seek(p, offsets.getOrDefault(p, 0L)));
            long deadline = System.nanoTime() + Duration.ofMinutes(5).toNanos();
            while (partitions.stream().anyMatch(p -> offsets.getOrDefault(p, 0L) < ends.getOrDefault(p, 0L))) {
                assertThat(System.nanoTime()).as("time to read").isLessThan(deadline);
                pollRecords(consumer, offsets, crcs, numbers);
            }
        }
    }

    private static void pollRecords(
            KafkaConsumer<String, String> consumer,
            Map<TopicPartition, Long> offsets,
            Map<TopicPartition, CRC32> crcs,
            Map<String, Long> numbers) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
            var partition = new TopicPartition(record.topic(), record.partition());
            assertThat(record.offset()).as("offset in %s", partition).isEqualTo(offsets.getOrDefault(partition, 0L));
            offsets.put(partition, record.offset() + 1);
            verifyNumber(record, numbers);
            var checksum = checksum(crcs, partition);
            checksum.update(record.value().getBytes(StandardCharsets.UTF_8));
        }
    }

    private static CRC32 checksum(Map<TopicPartition, CRC32> checksums, TopicPartition partition) {
        return checksums.computeIfAbsent(partition, p -> new CRC32());
    }

    private static void verifyNumber(ConsumerRecord<String, String> record, Map<String, Long> numbers) {
        long number = Long.parseLong(record.value().substring(0, record.value().indexOf(' ')));
        long last = numbers.getOrDefault(record.key(), -1L);
        assertThat(number)
                .as(
                        "record at offset %d, after record %d of producer/partition %s",
                        record.offset(), last, record.key())
                .isEqualTo(last + 1);
        numbers.put(record.key(), number);
    }
}
