package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.inspect.LogFollower;
import io.millrace.storage.inspect.LogInspection;
import io.millrace.storage.inspect.LogInspection.CheckOptions;
import io.millrace.storage.inspect.LogItem;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The active segment of a busy log has zeros behind its batches. The model test adds random faults to that. */
class PreallocationTest {
    private static final Path DATA = Path.of("/a/data");
    private static final int BATCHES = 5;
    private static final int SEEDS = 30;

    /** 64 steps of the simulated disk. */
    private static final long DISK_TAIL_BYTES_MAX = 64 * 128;

    private long nowMs = 1_000;
    private SimStore sim;

    PreallocationTest() throws IOException {
        sim = start(1);
    }

    private SimStore start(long seed) throws IOException {
        return new SimStore(seed, () -> Instant.ofEpochMilli(nowMs), DATA.toString());
    }

    private static ByteBuffer batch() {
        return Batches.batch(1_000, "v".repeat(100));
    }

    private PartitionLog busyLog(LogConfig config) {
        PartitionLog log = sim.log(0, config);
        for (int i = 0; i < BATCHES; i++) {
            assertThat(sim.append(log, batch())).isInstanceOf(AppendOutcome.Appended.class);
        }
        return log;
    }

    private static Path firstFile(PartitionLog log) {
        return SimStore.file(log, 0, SegmentName.LOG);
    }

    private long tailBytes(PartitionLog log) throws IOException {
        return sim.disk().size(firstFile(log)) - (long) BATCHES * batch().remaining();
    }

    private void checkpoint() {
        sim.store().checkpoint();
        sim.runWorkers();
    }

    @Test
    void givesTheSpaceBackWhenTheLogIsNoLongerBusy() throws IOException {
        PartitionLog log = busyLog(LogConfig.DEFAULTS);
        checkpoint();
        checkpoint();
        assertThat(tailBytes(log)).isPositive();
        assertThat(log.sizeInBytes()).isEqualTo((long) BATCHES * batch().remaining());

        nowMs += 5_000;
        checkpoint();

        assertThat(tailBytes(log)).isZero();
        sim.append(log, batch());
        assertThat(TestStore.values(log, 0)).hasSize(BATCHES + 1);
    }

    @Test
    void idleTimeBeforeTheFirstWriteDoesNotLowerTheRate() throws IOException {
        PartitionLog idle = sim.log(0, TestConfigs.memory());
        nowMs += 3_000;

        assertThat(tailBytesAfterLongBurst(idle)).isEqualTo(tailBytesAfterLongBurst(sim.log(1, TestConfigs.memory())));
    }

    /** The first batch gets 32 times its size ahead. */
    @ParameterizedTest
    @CsvSource({"36, 36", "60, 33"})
    void takesASmallRestOfTheSegmentAtOnce(int segmentBatches, long fileBatches) throws IOException {
        int bytes = batch().remaining();
        PartitionLog log = sim.log(0, TestConfigs.memory(segmentBatches * bytes));
        sim.append(log, batch());

        assertThat(sim.disk().size(firstFile(log))).isEqualTo(fileBatches * bytes);
    }

    /** The flushes of all logs may wait for an allocation at durability=disk. */
    @Test
    void takesLittleAtATimeAndNotForAllLogsAtOnceAtDurabilityDisk() throws IOException {
        List<Long> tails = new ArrayList<>();
        for (int partition = 0; partition < 4; partition++) {
            tails.add(tailBytesAfterLongBurst(sim.log(partition, LogConfig.DEFAULTS)));
        }

        assertThat(tails).doesNotHaveDuplicates().allMatch(bytes -> bytes > 0 && bytes < DISK_TAIL_BYTES_MAX);
        assertThat(tailBytesAfterLongBurst(sim.log(4, TestConfigs.memory()))).isGreaterThan(DISK_TAIL_BYTES_MAX);
    }

    private long tailBytesAfterLongBurst(PartitionLog log) throws IOException {
        for (int i = 0; i < 100; i++) {
            sim.append(log, batch());
        }
        return sim.disk().size(firstFile(log)) - log.sizeInBytes();
    }

    /** The calling thread is an event loop, and an allocation can wait for the disk. */
    @Test
    void allocatesOnAnotherThreadWhileTheCallerWritesToOtherLogs() throws IOException {
        PartitionLog busy = sim.log(0, TestConfigs.memory());
        PartitionLog other = sim.log(1, TestConfigs.memory());

        assertThat(appendWithoutWorkers(busy)).hasSize(1);
        List<AppendOutcome> waiting = appendWithoutWorkers(busy);

        assertThat(waiting).isEmpty();
        assertThat(sim.disk().size(firstFile(busy))).isEqualTo(batch().remaining());
        assertThat(appendWithoutWorkers(other)).hasSize(1);

        sim.runWorkers();

        assertThat(waiting).singleElement().isInstanceOf(AppendOutcome.Appended.class);
        assertThat(sim.disk().size(firstFile(busy))).isGreaterThan(busy.sizeInBytes());
        assertThat(appendWithoutWorkers(busy)).hasSize(1);
    }

    @Test
    void allocatesNothingIfTheSpaceIsGoneBeforeTheAppenderRuns() throws IOException {
        PartitionLog log = sim.log(0, TestConfigs.memory());
        assertThat(appendWithoutWorkers(log)).hasSize(1);

        sim.disk().usableBytes(sim.disk().totalBytes(DATA) / 10);
        sim.runWorkers();

        assertThat(sim.disk().size(firstFile(log))).isEqualTo(batch().remaining());
    }

    @Test
    void appendsWithoutPreallocationUntilTheDiskIsNoLongerCongested() throws IOException {
        sim.disk().congested(true);
        PartitionLog log = busyLog(TestConfigs.memory());
        assertThat(tailBytes(log)).isZero();
        for (int i = 0; i < BATCHES; i++) {
            assertThat(appendWithoutWorkers(log))
                    .as("an append during the backoff")
                    .hasSize(1);
        }

        sim.disk().congested(false);
        nowMs += 1_000;
        sim.append(log, batch());
        sim.runWorkers();

        assertThat(sim.disk().size(firstFile(log))).isGreaterThan(log.sizeInBytes());
        assertThat(TestStore.values(log, 0)).hasSize(2 * BATCHES + 1);
    }

    @Test
    void keepsSpaceForACongestionOfTenSecondsAtDurabilityMemory() throws IOException {
        PartitionLog log = sim.log(0, TestConfigs.memory());
        for (int second = 0; second < 100; second++) {
            nowMs += 1_000;
            sim.append(log, batch());
            sim.runWorkers();

            assertThat(sim.disk().size(firstFile(log)) - log.sizeInBytes())
                    .isBetween(10L * batch().remaining(), 32L * batch().remaining());
        }
        assertThat(sim.disk().size(firstFile(log)) - log.sizeInBytes()).isLessThan(31L * batch().remaining());
    }

    @Test
    void allocatesAgainOnlyWhenHalfOfTheSpaceIsUsed() throws IOException {
        PartitionLog log = sim.log(0, TestConfigs.memory());
        Set<Long> fileSizes = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            sim.append(log, batch());
            sim.runWorkers();
            fileSizes.add(sim.disk().size(firstFile(log)));
        }
        assertThat(fileSizes).hasSize(2);
    }

    @Test
    void otherLogsDoNotWaitForAnAllocation() throws IOException {
        PartitionLog log = sim.log(0, LogConfig.DEFAULTS);

        assertOthersDoNotWait(() -> sim.append(log, batch()), log, batch().remaining());

        assertThat(sim.disk().size(firstFile(log))).isGreaterThan(log.sizeInBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"idle", "deleted", "truncated"})
    void otherLogsDoNotWaitWhileSpaceIsGivenBack(String reason) throws IOException {
        PartitionLog log = busyLog(LogConfig.DEFAULTS);
        Path file = firstFile(log);
        long written = log.sizeInBytes();
        assertThat(tailBytes(log)).isPositive();
        nowMs += 5_000;

        assertOthersDoNotWait(
                () -> {
                    switch (reason) {
                        case "deleted" ->
                            assertThat(sim.store().delete(log.partition())).isNotDone();
                        case "truncated" -> assertThat(log.truncate(1)).isNotDone();
                        default -> sim.store().checkpoint();
                    }
                },
                log,
                sim.disk().size(file));

        assertThat(sim.disk().exists(file) ? sim.disk().size(file) : 0).isLessThanOrEqualTo(written);
    }

    /** Holds the resize that an action causes, until an append to another log is on disk. */
    private void assertOthersDoNotWait(Runnable action, PartitionLog log, long sizeMeanwhile) throws IOException {
        PartitionLog other = sim.log(1, LogConfig.DEFAULTS);
        sim.workers().holdBlockingTasks();
        action.run();
        sim.runWorkers();

        sim.append(other, batch());
        assertThat(((RelocatableLog) other).current().state().durable().offset())
                .isEqualTo(1);
        assertThat(sim.disk().size(firstFile(log))).isEqualTo(sizeMeanwhile);

        sim.workers().releaseBlockingTasks();
        sim.runWorkers();
    }

    @Test
    void keepsTheSpaceOnACongestedDiskUnlessTheVolumeNeedsIt() throws IOException {
        PartitionLog log = busyLog(LogConfig.DEFAULTS);
        sim.disk().congested(true);
        nowMs += 5_000;
        checkpoint();
        assertThat(tailBytes(log)).isPositive();

        checkpointWithFreeSpace(0.04);

        assertThat(tailBytes(log)).isZero();
    }

    @Test
    void largeWritesGetSpaceOnlyAtDurabilityMemory() throws IOException {
        PartitionLog disk = sim.log(0, LogConfig.DEFAULTS);
        PartitionLog memory = sim.log(1, TestConfigs.memory());
        for (PartitionLog log : List.of(disk, memory)) {
            sim.append(log, Batches.batch(1_000, "v".repeat(300_000)));
        }

        assertThat(sim.disk().size(firstFile(disk))).isEqualTo(memory.sizeInBytes());
        assertThat(sim.disk().size(firstFile(memory))).isGreaterThan(memory.sizeInBytes());
    }

    /** Returns a list that gets the outcome. */
    private static List<AppendOutcome> appendWithoutWorkers(PartitionLog log) {
        List<AppendOutcome> outcome = new ArrayList<>();
        log.append(LogAppend.of(batch(), 0, LogAppend.Origin.CLIENT, TransactionVerificationState.NONE, outcome::add));
        return outcome;
    }

    @Test
    void givesTheSpaceBackAtAStop() throws IOException {
        PartitionLog log = busyLog(TestConfigs.memory());
        sim.restart();

        assertThat(tailBytes(log)).isZero();
    }

    @Test
    void givesTheSpaceBackInTheRecoveryAfterAKill() throws IOException {
        assertThat(tailBytes(busyLog(TestConfigs.memory()))).isPositive();
        sim.kill();
        PartitionLog log = sim.log(0, TestConfigs.memory());

        assertThat(TestStore.values(log, 0)).hasSize(BATCHES);
        assertThat(tailBytes(log)).isZero();
    }

    /** The files of a deleted log stay for file.delete.delay.ms. */
    @Test
    void givesTheSpaceBackWhenTheLogIsDeleted() throws IOException {
        PartitionLog log = busyLog(LogConfig.DEFAULTS);
        assertThat(tailBytes(log)).isPositive();

        var deleted = sim.store().delete(log.partition());
        sim.runWorkers();

        assertThat(deleted).isCompleted();
        Path topics = DATA.resolve("topics");
        Path renamed = topics.resolve(sim.disk().list(topics).getFirst());
        assertThat(sim.disk().size(SegmentName.path(renamed, 0, SegmentName.LOG)))
                .isEqualTo((long) BATCHES * batch().remaining());
    }

    @Test
    void givesTheSpaceOfABusyLogBackBeforeTheVolumeIsFull() throws IOException {
        PartitionLog log = busyLog(LogConfig.DEFAULTS);
        checkpointWithFreeSpace(0.09);
        assertThat(tailBytes(log)).isPositive();

        checkpointWithFreeSpace(0.04);

        assertThat(tailBytes(log)).isZero();
        assertThat(sim.append(log, batch())).isInstanceOf(AppendOutcome.Appended.class);
    }

    private void checkpointWithFreeSpace(double share) {
        sim.disk().usableBytes((long) (sim.disk().totalBytes(DATA) * share));
        sim.store().tick();
        checkpoint();
    }

    @Test
    void leavesTheLastTenthOfTheVolumeFree() throws IOException {
        sim.disk().usableBytes(sim.disk().totalBytes(DATA) / 10);

        assertThat(tailBytes(busyLog(LogConfig.DEFAULTS))).isZero();
    }

    @Test
    void appendsIfPreallocationFails() throws IOException {
        sim.disk().add(SimFault.failing(Set.of(SimOp.PREALLOCATE), _ -> true, 1));
        PartitionLog log = busyLog(LogConfig.DEFAULTS);

        assertThat(tailBytes(log)).isZero();
        assertThat(TestStore.values(log, 0)).hasSize(BATCHES);
    }

    /** Later starts trust the size of a sealed segment, so its tail must be gone for good. */
    @Test
    void sealedSegmentHasNoTailAfterAKillAtAnyChangeAndAPowerFailure() throws IOException {
        LogConfig config = TestConfigs.segmentBytes(BATCHES * batch().remaining() + 100);
        for (int seed = 1; seed <= SEEDS; seed++) {
            boolean killed = true;
            for (int change = 1; killed; change++) {
                sim = start(seed);
                PartitionLog before = busyLog(config);
                checkpoint();
                assertThat(tailBytes(before)).isPositive();
                List<AppendOutcome> written = new ArrayList<>();
                killed = isKilledDuringAppend(before, change, written);
                sim.kill();

                PartitionLog log = sim.log(0, config);
                assertThat(log.end().offset()).isGreaterThanOrEqualTo(BATCHES + written.size());
                sim.append(log, batch());
                long end = log.end().offset();
                checkpoint();
                sim.losePower();

                assertThat(tailBytes(log))
                        .as("seed %d, change %d", seed, change)
                        .isZero();
                assertThat(TestStore.values(sim.log(0, config), 0)).hasSize((int) end);
            }
        }
    }

    private boolean isKilledDuringAppend(PartitionLog log, int change, List<AppendOutcome> written) {
        sim.disk().crashAtChange(change);
        try {
            log.append(
                    LogAppend.of(batch(), 0, LogAppend.Origin.CLIENT, TransactionVerificationState.NONE, written::add));
            sim.runWorkers();
        } catch (SimulatedCrash e) {
            return true;
        }
        return sim.disk().hasCrashed();
    }

    @Test
    void toolsStopAtTheTailAndBeforeABatchThatIsBeingWritten() throws IOException {
        PartitionLog log = busyLog(LogConfig.DEFAULTS);
        List<LogItem> followed = new ArrayList<>();
        LogFollower follower = LogInspection.of(DATA, sim.disk())
                .follower(false, followed::add)
                .orElseThrow();
        ByteBuffer next = batch().putLong(0, BATCHES);
        int half = next.remaining() / 2;

        write(log, log.sizeInBytes(), next.slice(0, half));
        follower.reportNew();
        assertThat(followed).hasSize(BATCHES);
        assertThat(verify()).isEmpty();

        write(log, log.sizeInBytes(), next);
        follower.reportNew();
        assertThat(followed).hasSize(BATCHES + 1);
    }

    @Test
    void verifyFindsDamageBeforeTheTail() throws IOException {
        PartitionLog log = busyLog(LogConfig.DEFAULTS);
        write(log, batch().remaining(), ByteBuffer.allocate(batch().remaining()));

        assertThat(verify()).isNotEmpty();
    }

    private void write(PartitionLog log, long position, ByteBuffer bytes) throws IOException {
        try (FileChannel file = sim.disk().openToWrite(firstFile(log))) {
            file.write(bytes, position);
        }
    }

    private List<LogItem.Finding> verify() throws IOException {
        List<LogItem.Finding> findings = new ArrayList<>();
        LogInspection.of(DATA, sim.disk()).verify(new CheckOptions(false, true), findings::add);
        return findings;
    }
}
