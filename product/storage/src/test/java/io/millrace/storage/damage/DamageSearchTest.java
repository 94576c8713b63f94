package io.millrace.storage.damage;

import static io.millrace.storage.damage.DamagedStore.BATCH_BYTES;
import static io.millrace.storage.damage.DamagedStore.CONFIG;
import static io.millrace.storage.damage.DamagedStore.offsets;
import static io.millrace.storage.damage.DamagedStore.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.SliceCheck;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
class DamageSearchTest {
    private final DamagedStore store = new DamagedStore();
    private final SimStore sim = store.sim();

    DamageSearchTest() throws IOException {}

    /** The first, a middle and the last batch of a finished segment, and the last batch of the log. */
    @ParameterizedTest
    @ValueSource(ints = {8, 11, 15, 19})
    void findsEveryFlippedBitAndOnlyItsBatch(int offset) throws Exception {
        PartitionLog log = store.fill(0, 20);
        for (int bit = 0; bit < 8 * BATCH_BYTES; bit++) {
            store.flip(log, offset, bit / 8, bit % 8);
            store.verify();
            assertThat(offsets(log.damage())).as("byte %d", bit / 8).containsExactly(offset + "-" + offset);
            assertThat(log.damage().getFirst().position()).isEqualTo(offset % 8 * BATCH_BYTES);
            assertThat(log.damage().getFirst().endPosition()).isEqualTo((offset % 8 + 1) * BATCH_BYTES);
            store.flip(log, offset, bit / 8, bit % 8);
            assertThat(store.verify().rebuiltIndexes()).isZero();
            assertThat(log.damage()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RecordBatchFormat.BASE_OFFSET + 2, RecordBatchFormat.LENGTH + 2, RecordBatchFormat.MAGIC, 100})
    void readsAroundKnownDamage(int at) throws Exception {
        PartitionLog log = store.fill(0, 20);
        store.flip(log, 11, at, 0);
        store.flip(log, 14, at, 0);
        assertThat(offsets(store.checks().check(log.partition(), 11, 14).join()))
                .containsExactly("11-11", "14-14");

        assertThat(read(log, 8)).containsExactly(8L, 9L, 10L);
        assertThatThrownBy(() -> read(log, 11))
                .isInstanceOf(CorruptRecordException.class)
                .hasMessageContaining("offsets 11 to 11");
        assertThat(read(log, 12)).containsExactly(12L, 13L);
        assertThat(read(log, 15)).containsExactly(15L);
        assertThat(log.firstAtOrAfter(13, 20).orElseThrow().offset()).isEqualTo(13);
        assertThatThrownBy(() -> log.firstAtOrAfter(11, 20)).isInstanceOf(CorruptRecordException.class);
        assertThat(sim.store().corruptBatches()).isEqualTo(2);
    }

    @Test
    void takesGapsAndNewEpochsAsIntactButNotAnOffsetThatMovedWithinAGap() throws Exception {
        PartitionLog log = sim.log(0, TestConfigs.segmentBytes(1 << 20));
        for (int i = 0; i < 6; i++) {
            ByteBuffer batch = Batches.sized(i, 513);
            RecordBatchFormat.assign(batch, 0, 16L * i, i / 2);
            log.append(LogAppend.of(batch, i / 2, LogAppend.Origin.REPLICATION, outcome -> {}));
        }
        sim.runWorkers();
        ByteBuffer large = Batches.sized(9, (1 << 20) - 100);
        RecordBatchFormat.assign(large, 0, 100, 2);
        log.append(LogAppend.of(large, 2, LogAppend.Origin.REPLICATION, outcome -> {}));
        sim.runWorkers();
        store.verify();
        assertThat(log.damage()).isEmpty();

        sim.disk().flipBit(SimStore.file(log, 0, SegmentName.LOG), 3 * 512 + 7, 1);
        store.verify();

        assertThat(offsets(log.damage())).containsExactly("33-63");
    }

    /** The checksum does not cover the base offset, and the first bytes of the length are zeros anyway. */
    @Test
    void findsZerosWhereverTheyEndInTheHeaderOfABatch() throws Exception {
        PartitionLog log = store.fill(0, 20);
        for (int bytes = 0; bytes <= RecordBatchFormat.HEADER_SIZE; bytes++) {
            zeroStart(log, 2 * BATCH_BYTES + bytes);
            store.verify();

            assertThat(offsets(log.damage())).as("%d bytes", bytes).containsExactly(bytes < Long.BYTES ? "0-1" : "0-2");
        }
    }

    @Test
    void findsZerosThatLeaveOnlyTheLastByteOfABaseOffset() throws Exception {
        PartitionLog log = sim.log(0, LogConfig.DEFAULTS);
        sim.append(log, Batches.timed(new long[300]));
        int position = log.end().position();
        sim.append(log, Batches.batch(1, "its offset would be 44"));
        sim.append(log, Batches.batch(1, "intact"));

        zeroStart(log, position + Long.BYTES - 1);
        store.verify();

        assertThat(offsets(log.damage())).containsExactly("0-300");
    }

    private void zeroStart(PartitionLog log, int bytes) throws IOException {
        try (FileChannel channel = sim.disk().openToWrite(SimStore.file(log, 0, SegmentName.LOG))) {
            channel.write(ByteBuffer.allocate(bytes), 0);
        }
    }

    @Test
    void doesNotTakeABatchInAValueAsTheNextOne() throws Exception {
        PartitionLog log = sim.log(0, LogConfig.DEFAULTS);
        ByteBuffer inner = Batches.batch(1, "inner");
        RecordBatchFormat.assign(inner, 0, 2, 0);
        byte[] value = new byte[inner.remaining()];
        inner.get(value);
        sim.append(
                log,
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, value))
                        .buffer());
        sim.append(log, Batches.batch(1, "b", "c"));

        sim.disk().flipBit(SimStore.file(log, 0, SegmentName.LOG), RecordBatchFormat.LENGTH, 6);
        store.verify();

        assertThat(offsets(log.damage())).containsExactly("0-0");
        assertThat(TestStore.values(log, 1)).containsExactly("b", "c");
    }

    @Test
    void findsTheLostEndOfASegment() throws Exception {
        Path file = SimStore.file(store.fill(0, 20), 8, SegmentName.LOG);
        sim.restart();
        try (FileChannel channel = sim.disk().openToWrite(file)) {
            channel.truncate(5L * BATCH_BYTES);
        }

        assertThat(store.verify().bytes()).isBetween(17L * BATCH_BYTES, 18L * BATCH_BYTES - 1);

        PartitionLog log = sim.log(0, CONFIG);
        assertThat(log.damage()).containsExactly(new LogDamage(8, 1280, 1342, 13, 15, LogDamage.Cause.MISSING));
        assertThatThrownBy(() -> read(log, 13)).isInstanceOf(CorruptRecordException.class);
        assertThat(read(log, 16)).hasSize(4);
    }

    @Test
    void reportsDamageAgainAfterItsTopicWasDeletedAndRestored() throws Exception {
        PartitionLog log = store.fill(0, 20);
        TopicIdPartition live = log.partition();
        TopicIdPartition kept = KeptTopicName.of(live.topicId(), 0);
        store.flip(log, 11, 100, 0);
        var _ = store.checks().check(live, 11, 11).join();
        List<TopicIdPartition> changes = new ArrayList<>();
        store.checks().onChange(changes::add);
        changes.clear();

        var _ = sim.store().kept().rename(live, kept);
        var _ = sim.store().kept().rename(kept, live);
        var _ = sim.log(0, CONFIG);

        assertThat(offsets(store.checks().check(live, 11, 11).join())).containsExactly("11-11");
        assertThat(changes).contains(live);
    }

    @Test
    void keepsDamageOverARestartAndATruncationBehindIt() throws Exception {
        PartitionLog before = store.fill(0, 20);
        store.flip(before, 3, 100, 0);
        store.flip(before, 11, 100, 0);
        store.verify();
        sim.store().checkpoint();
        store.passSeconds(1);
        sim.kill();
        List<TopicIdPartition> changes = new ArrayList<>();
        store.checks().onChange(changes::add);

        store.passSeconds(1);

        assertThat(store.checks().damage()).containsOnlyKeys(before.partition());
        PartitionLog log = sim.log(0, CONFIG);
        var _ = log.truncate(18);
        sim.runWorkers();
        assertThat(offsets(log.damage())).containsExactly("3-3", "11-11");
        changes.clear();
        var _ = log.truncate(10);
        store.passSeconds(2);
        assertThat(offsets(log.damage())).containsExactly("3-3");
        var _ = log.advanceStart(4);
        store.passSeconds(2);
        assertThat(store.checks().damage()).isEmpty();
        assertThat(changes).hasSize(2);
    }

    @Test
    void checksWhatAConsumerAsksForAgainWithoutGettingFurther() throws Exception {
        PartitionLog log = store.fill(0, 20);
        store.flip(log, 11, 100, 0);
        for (int consumer = 0; consumer < 2; consumer++) {
            List.of(0, 8, 16, 20).forEach(offset -> read(log, offset));
            store.passSeconds(1);
        }
        assertThat(store.checks().checkedBytes()).isZero();

        read(log, 8);
        store.passSeconds(1);
        read(log, 8);

        assertThat(offsets(log.damage())).containsExactly("11-11");
    }

    @Test
    void checksASliceThatIsReadFromTheDisk() throws Exception {
        PartitionLog log = store.fill(0, 20);
        store.flip(log, 11, 100, 0);
        LogSlice slice = log.read(8, 1 << 20, log.end(), true);

        SliceCheck check = new SliceCheck(slice, 100);
        assertThat(check.isIntactBefore(3 * BATCH_BYTES)).isTrue();
        assertThat(log.damage()).isEmpty();
        assertThat(check.isIntactBefore(3 * BATCH_BYTES + 1)).isFalse();

        assertThat(offsets(log.damage())).containsExactly("11-11");
        slice.release();
    }

    @Test
    void limitsWhatReadersCanHaveChecked() {
        PartitionLog log = store.fill(0, 20);

        List<CompletableFuture<Void>> checks = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            checks.add(log.suspect(0, i));
        }

        assertThat(store.checks().checkedBytes()).isBetween(1L, 200L * 8 * BATCH_BYTES);
        assertThat(checks.stream().filter(check -> !check.isDone())).hasSizeLessThan(4_100);
    }

    @ParameterizedTest
    @ValueSource(strings = {SegmentName.OFFSET_INDEX, SegmentName.TIME_INDEX})
    void rebuildsALookupIndex(String suffix) throws Exception {
        Path file = SimStore.file(store.fill(0, 20), 8, suffix);
        sim.restart();
        ByteBuffer intact = CheckedFile.readAll(sim.disk(), file);
        sim.disk().flipBit(file, 7, 1);

        assertThat(store.verify().rebuiltIndexes()).isEqualTo(1);

        assertThat(CheckedFile.readAll(sim.disk(), file)).isEqualTo(intact);
        assertThat(store.checks().damage()).isEmpty();
    }

    @Test
    void startsAtAnEarlierEntryOfTheIndexIfOneHasANegativePosition() throws Exception {
        Path index = SimStore.file(store.fill(0, 20), 8, SegmentName.OFFSET_INDEX);
        sim.restart();
        int entries = CheckedFile.readAll(sim.disk(), index).remaining() / Long.BYTES;
        for (int entry = entries / 2; entry < entries; entry++) {
            sim.disk().flipBit(index, entry * Long.BYTES + Integer.BYTES, 7);
        }
        PartitionLog log = sim.log(0, CONFIG);
        store.flip(log, 8, 100, 0);
        store.flip(log, 15, 100, 0);

        assertThat(offsets(store.checks().check(log.partition(), 15, 15).join()))
                .containsExactly("15-15");
        assertThat(offsets(log.damage())).as("the first batch was not read").containsExactly("15-15");
    }

    /** The transaction starts in the first segment. Its marker is in a finished segment, or in the active one. */
    @ParameterizedTest
    @ValueSource(ints = {10, 0})
    void rebuildsATransactionIndex(int laterBatches) throws Exception {
        PartitionLog log = store.fill(0, 6);
        sim.append(log, Batches.transactionalAt(1, 9, 0, "aborted"));
        for (int i = 0; i < 3; i++) {
            sim.append(log, Batches.sized(1, BATCH_BYTES));
        }
        sim.append(log, Batches.marker(9, 0, false, 2), LogAppend.Origin.COORDINATOR);
        for (int i = 0; i < laterBatches; i++) {
            sim.append(log, Batches.sized(1, BATCH_BYTES));
        }
        List<AbortedRecords> intact = log.abortedTransactions(0, 11);
        assertThat(store.verify().rebuiltIndexes()).isZero();
        sim.disk().flipBit(SimStore.file(log, 8, SegmentName.TXN_INDEX), 17, 1);
        assertThat(log.abortedTransactions(0, 11)).isNotEqualTo(intact);

        assertThat(store.verify().rebuiltIndexes()).isEqualTo(1);

        assertThat(log.abortedTransactions(0, 11)).isEqualTo(intact);
        assertThat(sim.append(log, Batches.sized(1, BATCH_BYTES))).isInstanceOf(AppendOutcome.Appended.class);
        sim.kill();
        assertThat(sim.log(0, CONFIG).abortedTransactions(0, 11)).isEqualTo(intact);
    }
}
