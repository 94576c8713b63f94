package io.millrace.queues.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Timestamps;
import io.millrace.queues.delivery.AcquiredRange;
import io.millrace.queues.delivery.DeliveryLimits;
import io.millrace.queues.delivery.RecordFacts;
import io.millrace.queues.delivery.ShareDeliveries;
import io.millrace.storage.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks records of batches with gaps, as compaction and imports leave them. */
class SliceBatchesTest {
    private static final Timestamps NOW = new Timestamps(0, 0);
    private static final long BILLION = 1_000_000_000;

    @TempDir
    private Path folder;

    private final ByteBuffer log = ByteBuffer.allocate(10_000);
    private final ShareDeliveries deliveries =
            new ShareDeliveries(0, List.of(), new DeliveryLimits(5, 100, 1_000, false), NOW);

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void locksOnlyOffsetsThatHaveARecord(String codec) throws IOException {
        append(codec, 0, 2 * BILLION, BILLION, BILLION + 1, BILLION + 500);
        append(codec, 2 * BILLION + 1, 2 * BILLION + 1, 2 * BILLION + 1);

        assertThat(acquire(10))
                .containsExactly(
                        new AcquiredRange(BILLION, BILLION + 1, 1),
                        new AcquiredRange(BILLION + 500, BILLION + 500, 1),
                        new AcquiredRange(2 * BILLION + 1, 2 * BILLION + 1, 1));
        assertThat(deliveries.startOffset()).isEqualTo(BILLION);
    }

    @Test
    void continuesWithinABatchAndPassesItsLastGap() throws IOException {
        append("none", 0, BILLION, 5, 6, 900);

        assertThat(acquire(1)).containsExactly(new AcquiredRange(5, 5, 1));
        assertThat(acquire(2)).containsExactly(new AcquiredRange(6, 6, 1), new AcquiredRange(900, 900, 1));
        assertThat(acquire(1)).isEmpty();
        assertThat(deliveries.nextOffset()).isEqualTo(BILLION + 1);
    }

    @Test
    void passesEmptyBatches() throws IOException {
        for (long first = 0; first < 6 * BILLION; first += 2 * BILLION) {
            DefaultRecordBatch.writeEmptyHeader(
                    log,
                    (byte) 2,
                    -1,
                    (short) -1,
                    -1,
                    first,
                    first + 2 * BILLION - 1,
                    0,
                    TimestampType.CREATE_TIME,
                    -1,
                    false,
                    false);
        }
        append("none", 6 * BILLION, 6 * BILLION, 6 * BILLION);

        assertThat(acquire(10)).containsExactly(new AcquiredRange(6 * BILLION, 6 * BILLION, 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void sendsOnlyTheAcquiredRecordsOfABatch(String codec) throws IOException {
        Random random = new Random(1);
        SimpleRecord[] records = new SimpleRecord[200];
        for (int i = 0; i < records.length; i++) {
            byte[] value = new byte[1_000];
            random.nextBytes(value);
            records[i] = new SimpleRecord(5_000 - i, new byte[] {(byte) i}, value);
        }
        MemoryRecords batch =
                MemoryRecords.withTransactionalRecords(Compression.of(codec).build(), 7, (short) 0, 0, records);
        try (FileChannel channel =
                FileChannel.open(Files.write(folder.resolve("segment"), Utils.toArray(batch.buffer())))) {
            SliceBatches slice = SliceBatches.of(new LogSlice(channel, 0, batch.sizeInBytes(), 200, () -> {}, _ -> {}));

            var sent = (MemoryRecords)
                    TrimmedBatches.of(slice, List.of(new AcquiredRange(3, 4, 1), new AcquiredRange(199, 199, 2)));

            assertThat(sent.sizeInBytes()).isLessThan(3_200);
            assertThat(sent.batches()).singleElement().matches(each -> each.isValid() && each.isTransactional());
            assertThat(sent.records()).map(each -> each.offset()).containsExactly(3L, 4L, 199L);
            assertThat(sent.records())
                    .map(each -> new SimpleRecord(each))
                    .containsExactly(records[3], records[4], records[199]);
            assertThat(TrimmedBatches.of(slice, List.of(new AcquiredRange(0, 199, 1))))
                    .isInstanceOf(LogSlice.class);
            assertThat(new SliceFacts(slice).apply(3)).isEqualTo(new RecordFacts("0x03", 4_997));
        }
    }

    @Test
    void longKeysStayReadableAndDistinctWhenTheyAreCutWithinACharacter() throws IOException {
        String start = "k".repeat(47);
        MemoryRecords batch = MemoryRecords.withRecords(
                Compression.NONE,
                new SimpleRecord(Utils.utf8(start + "ä"), new byte[0]),
                new SimpleRecord(Utils.utf8(start + "ö"), new byte[0]));
        try (FileChannel channel =
                FileChannel.open(Files.write(folder.resolve("segment"), Utils.toArray(batch.buffer())))) {
            var facts = new SliceFacts(
                    SliceBatches.of(new LogSlice(channel, 0, batch.sizeInBytes(), 2, () -> {}, _ -> {})));

            assertThat(facts.apply(0).key())
                    .startsWith(start + "...")
                    .isNotEqualTo(facts.apply(1).key());
        }
    }

    private void append(String codec, long firstOffset, long lastOffset, long... offsets) {
        try (var builder = MemoryRecords.builder(
                ByteBuffer.allocate(1_000), Compression.of(codec).build(), TimestampType.CREATE_TIME, firstOffset)) {
            for (long offset : offsets) {
                builder.appendWithOffset(offset, new SimpleRecord(1, new byte[1]));
            }
            builder.overrideLastOffset(lastOffset);
            log.put(builder.build().buffer());
        }
    }

    private List<AcquiredRange> acquire(int recordsMax) throws IOException {
        Path file = Files.write(folder.resolve("segment"), Arrays.copyOf(log.array(), log.position()));
        try (FileChannel channel = FileChannel.open(file)) {
            LogSlice slice = new LogSlice(channel, 0, log.position(), Long.MAX_VALUE, () -> {}, _ -> {});
            long next = deliveries.nextOffset();
            return deliveries.acquire("member", SliceBatches.of(slice).from(next, List.of()), recordsMax, true, NOW);
        }
    }
}
