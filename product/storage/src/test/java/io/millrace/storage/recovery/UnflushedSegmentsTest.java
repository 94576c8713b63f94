package io.millrace.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** At durability=memory a power failure may shorten a log at its end only. Each seed loses other parts of what was not flushed. */
class UnflushedSegmentsTest {
    private static final int SEEDS = 500;
    private static final LogConfig ONE_BATCH_PER_SEGMENT = TestConfigs.memory(200);

    @Test
    void keepsNoSegmentWhoseFirstPredecessorIsLost() throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            SimStore sim = withoutPreallocation(seed);
            append(sim.log(0, ONE_BATCH_PER_SEGMENT), 3);
            runSomeSteps(sim);
            sim.losePower();

            assertThat(sim.log(0, ONE_BATCH_PER_SEGMENT).logStartOffset())
                    .as("seed %d", seed)
                    .isZero();
        }
    }

    @Test
    void keepsNoSegmentIfTheOneWithTheNewStartIsLost() throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            SimStore sim = withoutPreallocation(seed);
            PartitionLog log = sim.log(0, ONE_BATCH_PER_SEGMENT);
            append(log, 2);
            sim.runWorkers();
            append(log, 2);
            var _ = log.advanceStart(2);
            runSomeSteps(sim);
            sim.losePower();

            assertThat(sim.log(0, ONE_BATCH_PER_SEGMENT).logStartOffset())
                    .as("seed %d", seed)
                    .isLessThanOrEqualTo(2);
        }
    }

    /** The calling thread is an event loop. */
    @Test
    void leavesOnlyTheAppendThatNeedsAFlushToTheAppender() throws IOException {
        SimStore sim = withoutPreallocation(1);
        PartitionLog log = sim.log(0, ONE_BATCH_PER_SEGMENT);

        List<AppendOutcome> outcomes = append(log, 3);
        assertThat(outcomes).hasSize(1);
        sim.runWorkers();

        assertThat(outcomes).hasSize(3).hasOnlyElementsOfType(AppendOutcome.Appended.class);
        assertThat(append(log, 2)).hasSize(2);
    }

    /** A preallocation would pass appends to the appender. There is none if less than a tenth of the volume is free. */
    private static SimStore withoutPreallocation(int seed) throws IOException {
        SimStore sim = new SimStore(seed, "/a/data");
        sim.disk().usableBytes(10L << 30);
        sim.store().tick();
        return sim;
    }

    private static List<AppendOutcome> append(PartitionLog log, int batches) {
        List<AppendOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < batches; i++) {
            log.append(LogAppend.of(Batches.sized(i, 150), 0, LogAppend.Origin.CLIENT, outcomes::add));
        }
        return outcomes;
    }

    private static void runSomeSteps(SimStore sim) {
        for (int steps = sim.random().nextInt(4); steps > 0; steps--) {
            sim.workers().step(sim.random());
        }
    }
}
