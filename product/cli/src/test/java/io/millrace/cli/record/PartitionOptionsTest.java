package io.millrace.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.KeyPartitioner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionOptionsTest {
    private final MockProducer<byte[], byte[]> producer = new MockProducer<>(
            new Cluster(
                    "",
                    List.of(),
                    IntStream.range(0, 97)
                            .mapToObj(index -> new PartitionInfo("t", index, null, new Node[0], new Node[0]))
                            .toList(),
                    Set.of(),
                    Set.of()),
            true,
            null,
            new ByteArraySerializer(),
            new ByteArraySerializer());

    /** The partitions are those that librdkafka chooses with consistent_random and fnv1a_random. */
    @ParameterizedTest
    @CsvSource({"ann, 77, 20", "bob, 90, 75", "joe, 88, 15", "customer-4711, 96, 9", "größe, 18, 69"})
    void choosesThePartitionOfOtherClients(String key, int crc32, int fnv1a) {
        var next = new ProducerRecord<>("t", key.getBytes(StandardCharsets.UTF_8), new byte[0]);

        assertThat(PartitionOptions.placeBy(KeyPartitioner.CRC32, next, producer)
                        .partition())
                .isEqualTo(crc32);
        assertThat(PartitionOptions.placeBy(KeyPartitioner.FNV1A, next, producer)
                        .partition())
                .isEqualTo(fnv1a);
    }

    @Test
    void keepsAChosenPartitionAndLeavesRecordsWithoutAKeyToTheProducer() {
        var chosen = new ProducerRecord<>("t", 5, new byte[1], new byte[0]);
        var withoutKey = new ProducerRecord<byte[], byte[]>("t", new byte[0]);

        assertThat(PartitionOptions.placeBy(KeyPartitioner.CRC32, chosen, producer))
                .isSameAs(chosen);
        assertThat(PartitionOptions.placeBy(KeyPartitioner.CRC32, withoutKey, producer))
                .isSameAs(withoutKey);
    }
}
