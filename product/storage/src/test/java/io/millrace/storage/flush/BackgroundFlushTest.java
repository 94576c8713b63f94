package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large flushes at durability=memory. The model test adds random faults to them. */
class BackgroundFlushTest {
    private static final int BATCHES = 5;
    private static final long SLICE = SlicedFlush.SLICE_BYTES_MIN;

    private final List<Long> slices = new ArrayList<>();
    private final SimStore sim;
    private long nowMs = 1_000;
    private long sliceMs;

    BackgroundFlushTest() throws IOException {
        sim = new SimStore(1, () -> Instant.ofEpochMilli(nowMs), "/a/data");
        sim.disk().congested(true); // no preallocation
        sim.disk().onForceRange(from -> {
            slices.add(from);
            nowMs += sliceMs;
        });
    }

    private PartitionLog largeLog(int number) {
        PartitionLog log = sim.log(number, TestConfigs.memory());
        appendMegabytes(log);
        return log;
    }

    private void appendMegabytes(PartitionLog log) {
        for (int i = 0; i < BATCHES; i++) {
            sim.append(log, megabyte());
        }
    }

    private static ByteBuffer megabyte() {
        return Batches.batch(1_000, "v".repeat(1_000_000));
    }

    private static SegmentedLog files(PartitionLog log) {
        return ((RelocatableLog) log).current();
    }

    private static long flushed(PartitionLog log) {
        return files(log).state().flushed().offset();
    }

    private void flush(PartitionLog log) {
        files(log).requestFlush();
        sim.runWorkers();
    }

    private void startSlowFlush(PartitionLog log) {
        sim.workers().holdBlockingTasks();
        flush(log);
    }

    private void finishSlowFlush() {
        sim.workers().releaseBlockingTasks();
        sim.runWorkers();
    }

    @Test
    void smallFlushesOfOtherLogsDoNotWait() throws IOException {
        PartitionLog large = largeLog(0);
        List<PartitionLog> others = List.of(sim.log(1, LogConfig.DEFAULTS), sim.log(2, TestConfigs.memory()));
        startSlowFlush(large);

        for (PartitionLog other : others) {
            sim.append(other, Batches.batch(1_000, "v"));
            flush(other);
            assertThat(flushed(other)).isEqualTo(1);
        }
        assertThat(flushed(large)).isZero();

        finishSlowFlush();
        assertThat(flushed(large)).isEqualTo(BATCHES);
        sim.losePower();
        assertThat(sim.log(0, TestConfigs.memory()).end().offset()).isEqualTo(BATCHES);
    }

    @Test
    void slicesOnlyTheNewBytes() {
        PartitionLog log = largeLog(0);
        flush(log);
        assertThat(slices).containsExactly(0L, SLICE, 2 * SLICE, 3 * SLICE);
        slices.clear();
        long size = log.sizeInBytes();

        appendMegabytes(log);
        flush(log);

        assertThat(slices).hasSize(4).startsWith(size);
    }

    @Test
    void flushesTheRestAtOnceAfterASlowSlice() {
        PartitionLog log = largeLog(0);
        sliceMs = SlicedFlush.SLICE_MS_MAX + 1;
        flush(log);

        assertThat(slices).hasSize(1);
        assertThat(flushed(log)).isEqualTo(BATCHES);
    }

    @Test
    void aDeletionWaitsOnlyForTheFlushOfItsOwnLog() {
        PartitionLog running = largeLog(0);
        PartitionLog queued = largeLog(1);
        startSlowFlush(running);
        flush(running);
        flush(queued);

        var first = sim.store().delete(running.partition());
        var second = sim.store().delete(queued.partition());
        sim.runWorkers();
        assertThat(first).isNotDone();
        assertThat(second).isCompleted();

        finishSlowFlush();
        assertThat(first).isCompleted();
        assertThat(slices).isEmpty();
        assertThat(sim.store().directories().getFirst().online()).isTrue();
    }

    @Test
    void aTruncationWaitsForTheFlushAndEndsItsSlices() {
        PartitionLog log = largeLog(0);
        startSlowFlush(log);
        var truncation = log.truncate(1);
        sim.runWorkers();
        assertThat(flushed(log)).isZero();

        finishSlowFlush();

        assertThat(truncation).isCompletedWithValueMatching(end -> end.offset() == 1);
        assertThat(slices).isEmpty();
    }

    @Test
    void acknowledgesOnlyAfterTheFlushWhenTheDurabilityChangesToDisk() {
        PartitionLog log = largeLog(0);
        startSlowFlush(log);
        log.reconfigure(LogConfig.DEFAULTS);
        sim.append(log, Batches.batch(1_000, "v"));
        assertThat(log.durableEnd().offset()).isEqualTo(BATCHES);

        finishSlowFlush();

        assertThat(log.durableEnd().offset()).isEqualTo(BATCHES + 1);
        assertThat(slices).isEmpty();
    }

    /** A move between log directories waits so, and the partition's appends may wait for the move. */
    @Test
    void anAwaitedFlushDoesNotQueue() {
        PartitionLog awaited = largeLog(1);
        startSlowFlush(largeLog(0));
        flush(awaited);
        assertThat(flushed(awaited)).isZero();

        files(awaited).state().onFlush(() -> {});
        flush(awaited);

        assertThat(flushed(awaited)).isEqualTo(BATCHES);
    }

    @Test
    void flushesRealFilesAndFinishesAllFlushesAtAStop(@TempDir Path directory) {
        List<PartitionLog> logs = new ArrayList<>();
        try (var store = new TestStore(directory)) {
            for (int number = 0; number < 4; number++) {
                logs.add(store.store()
                        .open(SimStore.partition(number), TestConfigs.memory())
                        .join());
                for (int i = 0; i < BATCHES; i++) {
                    TestStore.append(logs.getLast(), megabyte());
                }
            }
            files(logs.getFirst()).requestFlush();
            await().until(() -> flushed(logs.getFirst()) == BATCHES);
        }

        assertThat(logs).allSatisfy(log -> {
            assertThat(flushed(log)).isEqualTo(BATCHES);
            assertThat(SimStore.file(log, 0, ".log"))
                    .hasSize((long) BATCHES * megabyte().remaining());
        });
    }

    @Test
    void takesTheDirectoryOfflineWhenASliceFails() {
        PartitionLog log = largeLog(0);
        sim.disk()
                .add(SimFault.failing(
                        Set.of(SimOp.FORCE), path -> path.toString().endsWith(".log"), 2));
        flush(log);

        assertThat(slices).hasSize(2);
        assertThat(flushed(log)).isZero();
        assertThat(sim.store().directories().getFirst().online()).isFalse();
    }
}
