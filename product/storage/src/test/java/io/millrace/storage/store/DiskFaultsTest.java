package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DiskFaultsTest {
    private final SimStore sim;

    DiskFaultsTest() throws Exception {
        sim = new SimStore("/a/data", "/b/data");
    }

    @ParameterizedTest
    @EnumSource(
            value = SimOp.class,
            names = {"READ", "WRITE", "FORCE", "SYNC_DIRECTORY", "OPEN"})
    void takesOnlyTheDirectoryOfAFailedDiskOffline(SimOp operation) {
        PartitionLog bad = sim.log(0, TestConfigs.segmentBytes(200));
        PartitionLog good = sim.log(1, TestConfigs.segmentBytes(200));
        sim.append(bad, Batches.sized(1, 150));
        sim.append(good, Batches.sized(1, 150));
        sim.disk().add(SimFault.failing(Set.of(operation), path -> path.startsWith("/a"), 1));

        sim.append(bad, Batches.sized(2, 150));
        readIgnoringErrors(bad);
        sim.append(good, Batches.sized(2, 150));

        assertThat(sim.store().directories().stream().map(LogStore.Directory::online))
                .containsExactly(false, true);
        assertThat(good.durableEnd().offset()).isEqualTo(2);
        assertThat(TestStore.values(good, 0)).hasSize(2);
        assertThat(error(sim.append(bad, Batches.sized(3, 150)))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThatThrownBy(() -> bad.read(0, 1_000, bad.end(), true)).isInstanceOf(KafkaStorageException.class);
        assertThatThrownBy(() -> bad.firstAtOrAfter(0, 2)).isInstanceOf(KafkaStorageException.class);
    }

    @Test
    void staysOnlineWithTooManyOpenFiles() throws Exception {
        PartitionLog log = sim.log(0, TestConfigs.segmentBytes(200));
        sim.append(log, Batches.sized(1, 150));
        sim.disk()
                .add(SimFault.outOfFiles(
                        Set.of(SimOp.OPEN), path -> path.toString().endsWith(SegmentName.LOG)));

        assertThat(error(sim.append(log, Batches.sized(2, 150)))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        String failure = failureOf(log);
        assertThatThrownBy(() -> TestStore.values(log, 0)).hasRootCauseMessage(failure);
        assertThat(sim.store().directories().getFirst().online()).isTrue();

        sim.disk().repair();
        assertThat(sim.append(log, Batches.sized(3, 150))).isInstanceOf(AppendOutcome.Appended.class);
        assertThat(TestStore.values(log, 0)).hasSize(2);
        sim.restart();
        assertThat(TestStore.values(sim.log(0, LogConfig.DEFAULTS), 0)).hasSize(2);
    }

    private static String failureOf(PartitionLog log) throws Exception {
        return "Too many open files: simulated, OPEN of " + SimStore.file(log, 0, SegmentName.LOG);
    }

    private static void readIgnoringErrors(PartitionLog log) {
        try {
            TestStore.values(log, 0);
        } catch (RuntimeException e) {
            assertThat(e).hasMessageContaining("");
        }
    }

    private static Errors error(AppendOutcome outcome) {
        assertThat(outcome).isInstanceOf(AppendOutcome.Refused.class);
        return ((AppendOutcome.Refused) outcome).error();
    }

    @Test
    void startsWithoutADirectoryThatCannotBeOpened() throws Exception {
        sim.append(sim.log(0, LogConfig.DEFAULTS), Batches.batch(1, "a"));
        sim.append(sim.log(1, LogConfig.DEFAULTS), Batches.batch(1, "b"));
        sim.store().close();
        sim.disk().add(SimFault.failing(Set.of(SimOp.OPEN), path -> path.startsWith("/a"), 1));
        PreviousLogDirs previous = new PreviousLogDirs(log -> log.partition() < 3, Map.of(), Set.of());
        DiskLogStore store = DiskLogStore.open(sim.config(), sim.disk(), sim.workers(), previous);
        List<Path> offline = new ArrayList<>();
        store.onOffline(offline::add);

        assertThat(offline).containsExactly(Path.of("/a/data"));
        assertThat(store.directories())
                .extracting(LogStore.Directory::path, LogStore.Directory::online)
                .containsExactlyInAnyOrder(tuple(Path.of("/a/data"), false), tuple(Path.of("/b/data"), true));
        assertThat(store.isOffline(SimStore.partition(0))).isTrue();
        assertThat(store.open(SimStore.partition(0), LogConfig.DEFAULTS))
                .failsWithin(Duration.ZERO)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(KafkaStorageException.class);
        assertThat(store.isOffline(SimStore.partition(2)))
                .as("may be in that directory")
                .isTrue();
        assertThat(store.isOffline(SimStore.partition(1))).isFalse();
        assertThat(TestStore.values(
                        store.open(SimStore.partition(1), LogConfig.DEFAULTS).join(), 0))
                .containsExactly("b");
        assertThat(store.isOffline(SimStore.partition(3))).as("new").isFalse();
        assertThat(store.open(SimStore.partition(3), LogConfig.DEFAULTS)).isCompleted();
    }

    @Test
    void failsToStartIfNoDirectoryCanBeOpened() {
        sim.disk().add(SimFault.failing(Set.of(SimOp.OPEN), path -> true, 1));
        assertThatThrownBy(() -> DiskLogStore.open(sim.config(), sim.disk(), sim.workers(), PreviousLogDirs.NONE))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Input/output error");
    }

    @Test
    void keepsTheReserveForInternalTopics() throws Exception {
        PartitionLog log = sim.log(0, LogConfig.DEFAULTS);
        sim.append(log, Batches.batch(1, "a"));
        sim.disk().usableBytes(-1);
        sim.store().tick();
        assertThat(sim.store().directories().getFirst().full()).isTrue();
        assertThat(error(sim.append(log, Batches.batch(1, "b")))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(sim.append(log, Batches.batch(1, "c"), Origin.COORDINATOR))
                .isInstanceOf(AppendOutcome.Appended.class);
        assertThat(TestStore.values(log, 0)).containsExactly("a", "c");
        sim.disk().usableBytes(Long.MAX_VALUE / 2);
        sim.store().tick();
        assertThat(sim.append(log, Batches.batch(1, "d"))).isInstanceOf(AppendOutcome.Appended.class);
    }

    @Test
    void reservesOnePercentOfTheVolumeUpToOneGiB() {
        LogStoreConfig config = LogStoreConfig.of(Path.of("/a"));
        assertThat(Volume.reserveBytes(config, 5_000L << 20)).isEqualTo(50L << 20);
        assertThat(Volume.reserveBytes(config, 8L << 40)).isEqualTo(1L << 30);
        assertThat(Volume.reserveBytes(sim.config(), 8L << 40))
                .as("configured reserve")
                .isZero();
    }

    @Test
    void revertsAnAppendThatFillsTheVolume() throws Exception {
        PartitionLog log = sim.log(0, LogConfig.DEFAULTS);
        sim.append(log, Batches.idempotent(5, 0, 0, 1, "a"));
        sim.disk().capacity("a", sim.disk().usedBytes("a") + 20);

        AppendOutcome refused = sim.append(log, Batches.idempotent(5, 0, 1, 1, "b", "c"));

        assertThat(error(refused)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(sim.store().directories().getFirst().online()).isTrue();
        assertThat(TestStore.values(log, 0)).containsExactly("a");
        assertThat(sim.disk().size(SimStore.file(log, 0, SegmentName.LOG))).isEqualTo(log.sizeInBytes());

        sim.disk().capacity("a", Long.MAX_VALUE);
        sim.store().tick();
        assertThat(sim.append(log, Batches.idempotent(5, 0, 1, 1, "d")))
                .isInstanceOfSatisfying(
                        AppendOutcome.Appended.class,
                        appended -> assertThat(appended.baseOffset()).isEqualTo(1));
        assertThat(TestStore.values(log, 0)).containsExactly("a", "d");
        sim.restart();
        assertThat(TestStore.values(sim.log(0, LogConfig.DEFAULTS), 0)).containsExactly("a", "d");
    }

    /** The checkpoint runs between the append and its write. */
    @Test
    void savesNoProducersOfRejectedAppends() throws Exception {
        PartitionLog log = sim.log(0, LogConfig.DEFAULTS);
        sim.append(log, Batches.idempotent(5, 0, 0, 1, "a"));
        sim.disk().capacity("a", sim.disk().usedBytes("a") + 2_000);
        List<AppendOutcome> outcomes = new ArrayList<>();
        ByteBuffer large = Batches.idempotent(6, 0, 0, 1, "b".repeat(3_000));
        log.append(LogAppend.of(large.duplicate(), 0, Origin.CLIENT, outcomes::add));
        sim.store().checkpoint();
        sim.runWorkers();
        assertThat(error(outcomes.getFirst())).isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        freeSpace();
        sim.append(log, Batches.idempotent(7, 0, 0, 1, "c"));
        sim.kill();
        assertThat(sim.append(sim.log(0, LogConfig.DEFAULTS), large)).isInstanceOf(AppendOutcome.Appended.class);
    }

    @Test
    void revertsTransactionsAndMarkersThatFillTheVolume() throws Exception {
        PartitionLog log = sim.log(0, LogConfig.DEFAULTS);
        sim.append(log, Batches.batch(1, "a"));
        sim.disk().capacity("a", sim.disk().usedBytes("a") + 20);
        assertThat(error(transact(log, 0))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(log.stableBefore(log.end())).isEqualTo(log.end());

        freeSpace();
        assertThat(transact(log, 0)).isInstanceOf(AppendOutcome.Appended.class);
        assertThat(log.stableBefore(log.end()).offset()).isEqualTo(1);
        sim.disk()
                .capacity("a", sim.disk().usedBytes("a") + 100); // enough for the marker, not for the transaction index
        assertThat(error(sim.append(log, Batches.marker(9, 0, false, 2), Origin.COORDINATOR)))
                .isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(log.stableBefore(log.end()).offset()).isEqualTo(1);
        assertThat(log.abortedTransactions(0, 2)).isEmpty();

        freeSpace();
        sim.append(log, Batches.marker(9, 0, false, 2), Origin.COORDINATOR);
        assertThat(log.stableBefore(log.end())).isEqualTo(log.end());
        sim.restart();
        assertThat(sim.log(0, LogConfig.DEFAULTS).abortedTransactions(0, 3)).hasSize(1);
    }

    private AppendOutcome transact(PartitionLog log, int sequence) {
        return sim.append(log, Batches.transactionalAt(1, 9, sequence, "t"));
    }

    private void freeSpace() {
        sim.disk().capacity("a", Long.MAX_VALUE);
        sim.store().tick();
    }

    /**
     * The second append needs a new segment because of the first, which is rejected only then. The segment must not be created
     * twice.
     */
    @Test
    void continuesASegmentWhoseFirstAppendsWereReverted() throws Exception {
        LogConfig config = TestConfigs.segmentBytes(300);
        PartitionLog log = sim.log(0, config);
        sim.append(log, Batches.sized(1, 200));
        sim.disk().capacity("a", sim.disk().usedBytes("a") + 20);
        List<AppendOutcome> outcomes = new ArrayList<>();
        log.append(LogAppend.of(Batches.sized(2, 200), 0, Origin.CLIENT, outcomes::add));
        log.append(LogAppend.of(Batches.sized(3, 200), 0, Origin.CLIENT, outcomes::add));
        sim.runWorkers();
        assertThat(outcomes).hasSize(2).allMatch(AppendOutcome.Refused.class::isInstance);

        freeSpace();
        assertThat(sim.append(log, Batches.batch(4, "kept"))).isInstanceOf(AppendOutcome.Appended.class);
        var start = log.advanceStart(1);
        sim.runWorkers();
        assertThat(start).isCompletedWithValue(1L);
        sim.kill();
        assertThat(TestStore.values(sim.log(0, config), 1)).containsExactly("kept");
    }

    @Test
    void deletesSegmentsOnAFullVolume() {
        LogConfig config = TestConfigs.segmentBytes(200);
        PartitionLog log = sim.log(0, config);
        for (int i = 0; i < 6; i++) {
            sim.append(log, Batches.sized(i, 150));
        }
        sim.disk().capacity("a", sim.disk().usedBytes("a"));
        assertThat(error(sim.append(log, Batches.sized(9, 150)))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        var start = log.advanceStart(5);
        sim.runWorkers();

        assertThat(start).isCompletedWithValue(5L);
        sim.store().tick();
        assertThat(sim.append(log, Batches.sized(9, 150))).isInstanceOf(AppendOutcome.Appended.class);
    }

    /** The damaged entry must not count as that of a batch that is still being written. */
    @Test
    void findsATimestampIfTheActiveTimeIndexPointsBehindTheEnd() throws Exception {
        PartitionLog log = sim.log(0, TestConfigs.memory());
        int batches = 520; // enough entries to be written to the file
        for (int i = 0; i < batches; i++) {
            sim.append(log, Batches.sized(i, 5_000));
        }
        sim.disk().flipBit(SimStore.file(log, 0, SegmentName.TIME_INDEX), Long.BYTES, 0);

        assertThat(log.firstAtOrAfter(1, batches).orElseThrow().offset()).isEqualTo(1);
    }

    /** The last batches are older than those of the lost entry, so they do not show that it is missing. */
    @Test
    void findsTheLargestTimestampAfterTruncatingASegmentWhoseTimeIndexLostItsEnd() throws Exception {
        LogConfig config = TestConfigs.segmentBytes(6 * 5_000);
        PartitionLog log = sim.log(0, config);
        for (int timestamp : new int[] {1, 2, 9, 1, 1, 1, 1}) {
            sim.append(log, Batches.sized(timestamp, 5_000));
        }
        sim.restart();
        Damage.TRUNCATED_IN_AN_ENTRY.apply(sim, SimStore.file(log, 0, SegmentName.TIME_INDEX));
        log = sim.log(0, config);
        var truncation = log.truncate(5);
        sim.runWorkers();

        assertThat(truncation).isCompleted();
        assertThat(log.firstAtOrAfter(9, 5).orElseThrow().offset()).isEqualTo(2);
    }

    @Test
    void readsTheBatchesBeforeACorruptOne() throws Exception {
        PartitionLog log = sim.log(0, LogConfig.DEFAULTS);
        for (int i = 0; i < 3; i++) {
            sim.append(log, Batches.batch(i, "v" + i));
        }
        int size = (int) log.sizeInBytes() / 3;
        Path file = SimStore.file(log, 0, SegmentName.LOG);
        sim.append(log, Batches.batch(3, "v3"));
        sim.restart(config -> config.withConfigs(_ -> Optional.of(LogConfig.DEFAULTS)));
        sim.disk().flipBit(file, size + 16, 0); // magic of the second batch
        PartitionLog again = sim.log(0, LogConfig.DEFAULTS);

        assertThat(again.end().offset()).isEqualTo(4);
        assertThat(Batches.values(TestStore.bytes(again.read(0, 1_000, again.end(), true))))
                .containsExactly("v0");
        assertThatThrownBy(() -> again.read(1, 1_000, again.end(), true)).isInstanceOf(CorruptRecordException.class);
        assertThat(sim.store().corruptBatches()).isEqualTo(1);
        sim.append(again, Batches.batch(4, "v4"));
        assertThat(Batches.values(TestStore.bytes(again.read(4, 1_000, again.end(), true))))
                .containsExactly("v4");
        assertThat(sim.store().directories().getFirst().online()).isTrue();
    }

    /** Damages the indexes of a finished segment and of the active one, while the broker runs or is stopped. */
    @ParameterizedTest
    @CsvSource({
        ".index, 0, false", ".index, 0, true", ".timeindex, 0, false", ".timeindex, 0, true",
        ".index, 20, false", ".index, 20, true", ".timeindex, 20, false", ".timeindex, 20, true"
    })
    void rebuildsADamagedIndex(String suffix, long base, boolean whileStopped) throws Exception {
        for (Damage damage : Damage.values()) {
            SimStore local = new SimStore("/a/data");
            LogConfig config = TestConfigs.segmentBytes(20 * 150);
            PartitionLog log = local.log(0, config);
            for (int i = 0; i < 36; i++) {
                local.append(log, Batches.sized(i, 150));
            }
            Path file = SimStore.file(log, base, suffix);
            local.restart(); // writes the indexes of the active segment
            if (!whileStopped) {
                local.log(0, config);
            }
            damage.apply(local, file);
            PartitionLog again = local.log(0, config);

            assertThat(again.end().offset()).isEqualTo(36);
            for (int i = 0; i < 36; i++) {
                assertThat(again.firstAtOrAfter(i, 36).orElseThrow().offset())
                        .as("%s of %s at %d", damage, file, i)
                        .isEqualTo(i);
                assertThat(Batches.records(TestStore.bytes(again.read(i, 1, again.end(), true))))
                        .extracting(Batches.Seen::offset)
                        .isEqualTo(List.of((long) i));
            }
            assertThat(again.maxTimestamp(36).orElseThrow().offset()).isEqualTo(35);
            assertThat(again.maxTimestamp(20).orElseThrow().offset()).isEqualTo(19);
        }
    }

    private enum Damage {
        DELETED,
        EMPTIED,
        TRUNCATED_IN_AN_ENTRY,
        TRUNCATED_BETWEEN_ENTRIES,
        BIT_FLIPPED_IN_THE_FIRST,
        BIT_FLIPPED_IN_THE_LAST,
        NEGATIVE_POSITION_IN_THE_FIRST,
        NEGATIVE_POSITION_IN_THE_LAST;

        void apply(SimStore local, Path file) throws Exception {
            if (!local.disk().exists(file)) {
                return;
            }
            int size = (int) local.disk().size(file);
            int entry = file.toString().endsWith(".timeindex") ? 12 : 8;
            switch (this) {
                case DELETED -> local.disk().delete(file);
                case EMPTIED -> truncate(local, file, 0);
                case TRUNCATED_IN_AN_ENTRY -> truncate(local, file, Math.max(0, size - 3));
                case TRUNCATED_BETWEEN_ENTRIES -> truncate(local, file, Math.max(0, size - 2 * entry));
                case BIT_FLIPPED_IN_THE_FIRST -> local.disk().flipBit(file, 3, 1);
                case BIT_FLIPPED_IN_THE_LAST -> local.disk().flipBit(file, size - entry + 3, 1);
                case NEGATIVE_POSITION_IN_THE_FIRST -> local.disk().flipBit(file, entry - 4, 7);
                case NEGATIVE_POSITION_IN_THE_LAST -> local.disk().flipBit(file, size - 4, 7);
            }
        }

        private static void truncate(SimStore local, Path file, int to) throws Exception {
            try (FileChannel channel = local.disk().openToWrite(file)) {
                channel.truncate(to);
            }
        }
    }
}
