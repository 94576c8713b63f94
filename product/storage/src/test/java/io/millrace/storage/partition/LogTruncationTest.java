package io.millrace.storage.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.EpochEnd;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.sim.SimulatedCrash;
import io.millrace.storage.verification.LogProducer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Tests truncations one at a time. {@code LogStoreModelTest} combines them with everything else. */
class LogTruncationTest {
    private static final LogConfig CONFIG = TestConfigs.segmentBytes(400);

    private static void append(SimStore sim, PartitionLog log, int epoch, String... values) {
        List<AppendOutcome> outcomes = new ArrayList<>();
        log.append(LogAppend.of(Batches.batch(1, values), epoch, Origin.CLIENT, outcomes::add));
        sim.runWorkers();
        assertThat(outcomes).hasOnlyElementsOfType(AppendOutcome.Appended.class);
    }

    private static LogPosition done(SimStore sim, CompletableFuture<LogPosition> truncation) {
        sim.runWorkers();
        return truncation.join();
    }

    private static List<String> values(PartitionLog log) {
        List<String> values = new ArrayList<>();
        long next = log.logStartOffset();
        while (next < log.end().offset()) {
            var bytes = TestStore.bytes(log.read(next, 1 << 20, log.end(), true));
            values.addAll(Batches.values(bytes));
            next = Batches.nextOffset(bytes);
        }
        return values;
    }

    /** Appends five batches of two records to several segments. The third one starts epoch 1, the fifth one epoch 2. */
    private static PartitionLog fiveBatches(SimStore sim) {
        PartitionLog log = sim.log(0, CONFIG);
        for (int i = 0; i < 5; i++) {
            append(sim, log, i / 2, "a" + i, "b" + i + "x".repeat(100));
        }
        return log;
    }

    @Test
    void truncatesToTheStartOfTheBatchThatContainsTheOffset() throws IOException {
        SimStore sim = new SimStore("/a");
        PartitionLog log = fiveBatches(sim);

        Object history = log.history();
        assertThat(done(sim, log.truncate(7)).offset()).isEqualTo(6);
        assertThat(log.history()).isNotEqualTo(history);
        assertThat(log.endOf(1, 5)).contains(new EpochEnd(1, 6));
        assertThat(log.latestEpoch()).contains(1);

        append(sim, log, 3, "new");
        assertThat(log.end().offset()).isEqualTo(7);
        assertThat(values(log)).hasSize(7).endsWith("new");
        sim.losePower();
        assertThat(values(sim.log(0, CONFIG))).hasSize(7).endsWith("new");
        assertThat(sim.log(0, CONFIG).epochAt(6)).contains(3);
    }

    @Test
    void ignoresOffsetsAtOrBehindTheEnd() throws IOException {
        SimStore sim = new SimStore("/a");
        PartitionLog log = fiveBatches(sim);
        LogPosition end = log.end();

        Object history = log.history();
        assertThat(done(sim, log.truncate(10))).isEqualTo(end);
        assertThat(done(sim, log.truncate(99))).isEqualTo(end);
        append(sim, log, 2, "more");
        assertThat(log.history()).isEqualTo(history);
        assertThat(values(log)).hasSize(11);
    }

    @Test
    void restartsWithoutRecordsAndProducers() throws IOException {
        SimStore sim = new SimStore("/a");
        PartitionLog log = sim.log(0, CONFIG);
        sim.append(log, Batches.idempotent(7, 0, 0, 1, "a", "b"));
        sim.append(log, Batches.idempotent(7, 0, 2, 1, "c"));

        assertThat(done(sim, log.restart(2)).offset()).isEqualTo(2);
        assertThat(log.logStartOffset()).isEqualTo(2);
        assertThat(log.latestEpoch()).isEmpty();
        sim.restart();
        PartitionLog after = sim.log(0, CONFIG);
        assertThat(after.logStartOffset()).isEqualTo(2);
        assertThat(after.end().offset()).isEqualTo(2);
        CompletableFuture<List<LogProducer>> producers = after.producers();
        sim.runWorkers();
        assertThat(producers.join()).isEmpty();
    }

    @Test
    void restartsALogWithoutFilesAtAnOffset() throws IOException {
        SimStore sim = new SimStore("/a");
        PartitionLog log = sim.log(0, CONFIG);

        assertThat(done(sim, log.restart(50)).offset()).isEqualTo(50);
        sim.restart();
        PartitionLog after = sim.log(0, CONFIG);
        assertThat(after.end().offset()).as("offsets are not reused").isEqualTo(50);
        append(sim, after, 0, "first");
        assertThat(after.logStartOffset()).isEqualTo(50);
        assertThat(after.end().offset()).isEqualTo(51);
    }

    @Test
    void informsTheListenerOfTheNewEnd() throws IOException {
        SimStore sim = new SimStore("/a");
        PartitionLog log = fiveBatches(sim);
        List<String> events = new ArrayList<>();
        log.listen(new LogListener() {
            @Override
            public void appended(LogPosition end) {
                events.add("appended " + end.offset());
            }

            @Override
            public void durable(LogPosition end) {
                events.add("durable " + end.offset());
            }

            @Override
            public void truncated(LogPosition end) {
                events.add("truncated " + end.offset());
            }

            @Override
            public void failed(Throwable cause) {
                events.add("failed");
            }
        });
        events.clear();
        done(sim, log.truncate(4));
        append(sim, log, 2, "new");
        assertThat(events).containsExactly("truncated 4", "appended 5", "durable 5");
    }

    @Test
    void givesReadersOfTruncatedRecordsNoNewOnes() throws IOException {
        SimStore sim = new SimStore("/a");
        PartitionLog log = sim.log(0, TestConfigs.segmentBytes(1 << 20));
        append(sim, log, 0, "kept");
        append(sim, log, 0, "old 1");
        LogSlice slice = log.read(1, 1 << 20, log.end(), true);
        done(sim, log.truncate(1));
        append(sim, log, 0, "new 1");

        assertThat(TestStore.bytes(slice).remaining()).isZero();
        assertThat(values(log)).containsExactly("kept", "new 1");
    }

    @Test
    void leavesTheOldOrTheNewEndAfterACrashAtAnyChange() throws IOException {
        int withOldEnd = 0;
        int crashes = 0;
        while (true) {
            SimStore sim = new SimStore(crashes, "/a");
            PartitionLog log = fiveBatches(sim);
            sim.store().checkpoint();
            sim.runWorkers();
            sim.disk().crashAtChange(crashes + 1);
            try {
                done(sim, log.truncate(3));
                break;
            } catch (SimulatedCrash | CompletionException e) {
                crashes++;
            }
            sim.losePower();
            List<String> left = values(sim.log(0, CONFIG));
            assertThat(left.size())
                    .as("records after a crash at change %d", crashes)
                    .isIn(2, 10);
            withOldEnd += left.size() == 10 ? 1 : 0;
        }
        assertThat(withOldEnd).isBetween(1, crashes - 1);
    }
}
