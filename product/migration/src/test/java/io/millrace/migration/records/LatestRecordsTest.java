package io.millrace.migration.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares compacted logs that are written with one word for each offset: {@code a} is a value of the key a, {@code a-} its
 * tombstone, {@code a*} a value in a transaction, {@code C} and {@code A} commit and abort it, and {@code .} is a gap.
 */
class LatestRecordsTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final BatchProgress IGNORED = (_, _) -> {};

    private record Log(List<String> words, boolean imported) implements BatchSource {
        @Override
        public List<ByteBuffer> read(PartitionRange range) {
            return IntStream.range((int) range.start(), (int) range.end())
                    .filter(offset -> !words.get(offset).equals("."))
                    .limit(3)
                    .mapToObj(offset -> batch(words.get(offset)).putLong(0, offset))
                    .map(this::stored)
                    .toList();
        }

        private ByteBuffer stored(ByteBuffer batch) {
            if (imported) {
                RawBatches.mapProducerId(batch);
            }
            return batch;
        }

        @Override
        public long startOffset(TopicPartition partition) {
            return 0;
        }

        @Override
        public long endOffset(TopicPartition partition) {
            return words.size();
        }
    }

    private static ByteBuffer batch(String word) {
        if (word.equals("C") || word.equals("A")) {
            return new TransactionMarker(word.equals("C"), 0).batch(1000, 7, (short) 0);
        }
        var record = new SimpleRecord(
                1000, word.replaceAll("[-*]", "").getBytes(UTF_8), word.endsWith("-") ? null : new byte[1]);
        return word.endsWith("*")
                ? MemoryRecords.withTransactionalRecords(Compression.NONE, 7, (short) 0, 0, record)
                        .buffer()
                : MemoryRecords.withRecords(Compression.NONE, record).buffer();
    }

    private static void compare(String source, String target) {
        var copy = new Log(List.of(target.split(" ")), true);
        new LogComparison(new Log(List.of(source.split(" ")), false), copy)
                .compareAll(new PartitionRange(PARTITION, 0, copy.endOffset(PARTITION), true), IGNORED);
    }

    @ParameterizedTest
    @CsvSource({
        "a b a, . b a",
        ". b a, a b a",
        "a a- b, . . b",
        ". . b, a a- b",
        "a a* C, . a* C",
        "a a* A b, a . . b",
        "a . . b, a a* A b",
        ". b a, a b",
        "a . A, a a*"
    })
    void acceptsWhatCompactionRemoves(String source, String target) {
        compare(source, target);
    }

    @ParameterizedTest
    @CsvSource({
        "a b c, . . ., it lacks offset",
        "a b c, a . c, it lacks offset 1",
        "a b a, a b ., it lacks offset 2",
        "a a- b, a . b, it lacks offset 1",
        "a a* A, . a* A, it lacks offset 0",
        "a a* C, a . C, it lacks offset 1",
        "a* C b, a* . b, it lacks offset 0",
        ". . b, a . b, a key at offset 0 that the source has deleted"
    })
    void findsAKeyWhoseLatestRecordDiffers(String source, String target, String message) {
        assertThatThrownBy(() -> compare(source, target)).hasMessageContaining(message);
    }

    @Test
    void findsOneMissingKeyAmongMoreThanFitInMemory() {
        List<String> source = IntStream.range(0, 2_000)
                .mapToObj(offset -> "k" + offset % 1_000)
                .toList();
        List<String> target = new ArrayList<>(source);
        IntStream.range(0, 1_000).forEach(offset -> target.set(offset, "."));
        var range = new PartitionRange(PARTITION, 0, source.size(), true);
        Runnable check =
                () -> new LatestRecords(new Log(source, false), new Log(target, true), range, IGNORED, 20).check(true);

        check.run();
        target.set(1_234, ".");

        assertThatThrownBy(check::run).hasMessageContaining("it lacks offset 1234");
    }

    @Test
    void extendsBatchesOfEveryCompressionOverAGap() {
        var records = new SimpleRecord[] {
            new SimpleRecord(5, "k".getBytes(UTF_8), new byte[100_000]), new SimpleRecord(9, (byte[]) null, null)
        };
        for (String type : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            var original =
                    MemoryRecords.withRecords(100_000, Compression.of(type).build(), records);

            var moved = MemoryRecords.readableRecords(RawBatches.withBaseOffset(original.buffer(), 3));

            assertThat(moved.firstBatch().isValid()).as(type).isTrue();
            assertThat(moved.firstBatch().baseOffset()).isEqualTo(3);
            assertThat(moved.firstBatch().lastOffset()).isEqualTo(100_001);
            assertThat(moved.records()).map(record -> record.offset()).containsExactly(100_000L, 100_001L);
            assertThat(moved.records()).map(SimpleRecord::new).containsExactly(records);
        }
    }
}
