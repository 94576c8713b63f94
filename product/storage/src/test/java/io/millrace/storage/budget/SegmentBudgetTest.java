package io.millrace.storage.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.partition.RelocatableLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SegmentBudgetTest {
    private static final int SEGMENTS_MAX = 40;
    private static final LogConfig EACH_SECOND = TestConfigs.segmentMs(1_000);

    private final StateBudget budget = new StateBudget(StateKind.SEGMENTS, SEGMENTS_MAX * SegmentBudget.SEGMENT_BYTES);
    private final SimStore sim = new SimStore("/a");
    private long timestampMs;

    SegmentBudgetTest() throws IOException {}

    @BeforeEach
    void limitSegments() throws IOException {
        sim.restart(config -> config.withSegmentBudget(budget));
    }

    @Test
    void keepsAllRecordsInFewerSegmentsWhenTheBudgetIsFull() {
        PartitionLog log = sim.log(0, EACH_SECOND);

        appendEachInANewSegment(log, 100);

        assertThat(segments(log)).isEqualTo(1 + SEGMENTS_MAX * 8 / 10);
        assertThat(TestStore.values(log, 0)).hasSize(100);
        assertThat(budget.limitedCount()).isEqualTo(1);
    }

    @Test
    void leavesOtherLogsTheirShare() {
        PartitionLog greedy = sim.log(0, EACH_SECOND);
        PartitionLog other = sim.log(1, EACH_SECOND);
        appendEachInANewSegment(greedy, 100);
        sim.store().tick();

        appendEachInANewSegment(other, 100);

        assertThat(segments(other)).isEqualTo(1 + SEGMENTS_MAX / 2 / 2);
    }

    @Test
    void startsSegmentsAgainAfterOldOnesAreDeleted() {
        PartitionLog log = sim.log(0, EACH_SECOND);
        appendEachInANewSegment(log, 100);
        var _ = log.advanceStart(99);
        sim.runWorkers();
        sim.store().tick();

        appendEachInANewSegment(log, 5);

        assertThat(segments(log)).isEqualTo(6);
    }

    @Test
    void writesIndexEntriesEarlyWithoutFlushingThem() throws IOException {
        List<PartitionLog> logs = sim.logs(20, LogConfig.DEFAULTS);
        List<Path> flushed = new ArrayList<>();
        sim.disk().onFlush(flushed::add);
        String oneForEachIndexEntry = "v".repeat(4_100);

        for (int i = 0; i < 100; i++) {
            timestampMs++;
            logs.forEach(log -> sim.append(log, Batches.batch(timestampMs, oneForEachIndexEntry)));
        }
        sim.store().checkpoint();
        sim.store().tick();
        sim.runWorkers();

        assertThat(budget.usedBytes()).isLessThan(budget.limitBytes() * 6 / 10); // 38 KB without the budget
        assertThat(flushed).noneMatch(file -> file.toString().endsWith("index"));
        assertThat(TestStore.values(logs.getLast(), 50)).hasSize(50);
        sim.losePower();
        assertThat(TestStore.values(sim.log(19, LogConfig.DEFAULTS), 50)).hasSize(50);
    }

    private void appendEachInANewSegment(PartitionLog log, int records) {
        for (int i = 0; i < records; i++) {
            timestampMs += 1_001;
            assertThat(sim.append(log, Batches.batch(timestampMs, "x"))).isInstanceOf(AppendOutcome.Appended.class);
        }
    }

    private static int segments(PartitionLog log) {
        return ((RelocatableLog) log).current().state().segments().size();
    }
}
