package io.millrace.storage.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.DirectIoConfig;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.compact.CompactionStore;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The model test adds random faults to direct writes. */
class DirectIoTest {
    private static final DirectIoConfig LIMITS = new DirectIoConfig(200, 1_000);
    private static final String LARGE = "v".repeat(LIMITS.aboveBytes());

    private final List<AppendOutcome> outcomes = new ArrayList<>();
    private final SimStore sim;
    private final PartitionLog log;
    private long nowMs;

    DirectIoTest() throws IOException {
        sim = new SimStore(1, () -> Instant.ofEpochMilli(nowMs), LIMITS, "/a/data");
        log = sim.log(0, LogConfig.DEFAULTS);
        assertThat(bypassesCacheInABurst(log)).isTrue();
    }

    private boolean bypassesCache(PartitionLog target, String value) {
        long before = target.end().offset();
        TestStore.queueDeferrable(target, value, _ -> {});
        sim.runWorkers();
        assertThat(target.durableEnd().offset()).isEqualTo(before + 1);
        return !target.isRecent(before);
    }

    private boolean bypassesCacheInABurst(PartitionLog target) {
        for (int i = 0; i < WritePolicy.LARGE_WRITES_MIN; i++) {
            assertThat(bypassesCache(target, LARGE)).isFalse();
        }
        return bypassesCache(target, LARGE);
    }

    private void queueLargeAppend() {
        TestStore.queueDeferrable(log, LARGE, outcomes::add);
    }

    private void assertSurvivesAPowerFailure() throws IOException {
        assertThat(log.durableEnd()).isEqualTo(log.end());
        sim.losePower();
        assertThat(TestStore.values(sim.log(0, LogConfig.DEFAULTS), 0))
                .hasSize((int) log.end().offset())
                .containsOnly(LARGE);
    }

    @Test
    void usesThePageCacheWhileTheLogHasAReader() {
        assertThat(TestStore.values(log, 0)).containsOnly(LARGE);
        assertThat(bypassesCacheInABurst(log)).isFalse();

        nowMs += LIMITS.unreadMs();
        assertThat(bypassesCacheInABurst(log)).isTrue();
    }

    @Test
    void waitsForSeveralLargeWritesAfterASmallOne() {
        assertThat(bypassesCache(log, "small")).isFalse();
        assertThat(bypassesCacheInABurst(log)).isTrue();
    }

    @Test
    void usesThePageCacheIfSomethingWaitsForTheWrite() {
        sim.append(log, Batches.batch(1, LARGE));
        assertThat(log.isRecent(log.end().offset() - 1)).isTrue();
    }

    @Test
    void needsDurabilityDiskAndPreallocatedSpace() {
        assertThat(bypassesCacheInABurst(sim.log(1, TestConfigs.memory()))).isFalse();
        sim.disk().congested(true);
        assertThat(bypassesCacheInABurst(sim.log(2, LogConfig.DEFAULTS))).isFalse();
    }

    @Test
    void leavesACompactedLogInThePageCacheForTheCleaner() {
        LogConfig compacted = CompactionStore.compacted(1 << 30, new LogConfig.Compaction(0, Long.MAX_VALUE, 0, 0));

        assertThat(WritePolicy.suits(LogConfig.DEFAULTS)).isTrue();
        assertThat(WritePolicy.suits(compacted)).isFalse();
    }

    @Test
    void aSlowWriteDelaysOnlyItsOwnLog() throws IOException {
        PartitionLog other = sim.log(1, LogConfig.DEFAULTS);
        sim.workers().holdBlockingTasks();
        queueLargeAppend();
        queueLargeAppend();
        sim.append(other, Batches.batch(1, "small"));
        assertThat(other.durableEnd().offset()).isEqualTo(1);
        assertThat(outcomes).isEmpty();

        sim.workers().releaseBlockingTasks();
        sim.runWorkers();
        assertThat(outcomes).hasSize(2).hasOnlyElementsOfType(AppendOutcome.Appended.class);
        assertSurvivesAPowerFailure();
    }

    @Test
    void continuesAfterAWriteWithoutSpace() throws IOException {
        failWithoutSpace(SimOp.WRITE);
        assertThat(outcomes).hasExactlyElementsOfTypes(AppendOutcome.Refused.class);

        for (int i = 0; i < WritePolicy.LARGE_WRITES_MIN; i++) {
            queueLargeAppend();
            sim.runWorkers();
        }
        assertThat(bypassesCache(log, LARGE)).isTrue();
        assertSurvivesAPowerFailure();
    }

    @Test
    void aFailedFlushTakesTheDirectoryOfflineWhateverItsCause() {
        long durable = log.durableEnd().offset();
        failWithoutSpace(SimOp.FORCE);

        assertThat(sim.append(log, Batches.batch(1, LARGE))).asString().contains("offline");
        assertThat(log.durableEnd().offset()).isEqualTo(durable);
    }

    private void failWithoutSpace(SimOp operation) {
        var segment = SimStore.file(log, 0, SegmentName.LOG);
        sim.disk().add(new SimFault(Set.of(operation), segment::equals, 1, "No space left on device", false));
        queueLargeAppend();
        sim.runWorkers();
        sim.disk().repair();
        sim.store().tick();
        sim.runWorkers();
    }

    @Test
    void aStopRemovesTheZerosAndRejectsLaterAppends() throws IOException {
        sim.restart();
        queueLargeAppend();

        assertThat(outcomes).hasExactlyElementsOfTypes(AppendOutcome.Refused.class);
        assertThat(sim.disk().size(SimStore.file(log, 0, SegmentName.LOG)))
                .isEqualTo(log.end().position());
    }
}
