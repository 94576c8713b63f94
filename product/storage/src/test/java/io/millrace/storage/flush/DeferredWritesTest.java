package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestStore;
import io.millrace.storage.TransactionVerificationState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The model test adds random faults to deferred writes. */
class DeferredWritesTest {
    private static final String APPENDER = "log-appender /a/data";
    private static final String FLUSHER = "log-flusher /a/data";

    private final List<AppendOutcome> outcomes = new ArrayList<>();
    private final SimStore sim;
    private final PartitionLog log;

    DeferredWritesTest() throws IOException {
        sim = new SimStore("/a/data");
        sim.disk().congested(true); // no preallocation
        log = sim.log(0, LogConfig.DEFAULTS);
    }

    private void append(String value, boolean deferrable) {
        log.append(new LogAppend(
                Batches.batch(1, value),
                0,
                LogAppend.Origin.CLIENT,
                TransactionVerificationState.NONE,
                deferrable,
                Runnable::run,
                outcomes::add));
    }

    private long endAfterAppender() {
        sim.workers().drain(APPENDER);
        return log.end().offset();
    }

    @Test
    void makesASmallAppendDurableWithoutTheAppender() throws IOException {
        append("a", true);
        assertThat(endAfterAppender()).isZero();

        sim.workers().drain(FLUSHER);

        assertThat(log.durableEnd().offset()).isEqualTo(1);
        sim.losePower();
        assertThat(TestStore.values(sim.log(0, LogConfig.DEFAULTS), 0)).containsExactly("a");
    }

    @Test
    void keepsTheOrderIfALaterAppendDoesNotWait() {
        append("a", true);
        append("b", false);
        assertThat(endAfterAppender()).isEqualTo(2);

        sim.runWorkers();

        assertThat(TestStore.values(log, 0)).containsExactly("a", "b");
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void leavesALargeAppendToTheAppender() {
        append("v".repeat(Journal.MAX_APPEND_BYTES), true);

        assertThat(endAfterAppender()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30_000})
    void limitsWhatWaitsForEachRound(int valueBytes) {
        String value = "v".repeat(valueBytes);
        int fitting = Math.min(
                DeferredWrites.ROUND_WRITES_MAX,
                DeferredWrites.ROUND_BYTES_MAX / Batches.batch(1, value).remaining());
        for (int round = 0; round < 2; round++) {
            long before = log.end().offset();
            for (int i = 0; i < fitting; i++) {
                append(value, true);
            }
            assertThat(endAfterAppender()).isEqualTo(before);

            append(value, true);

            assertThat(endAfterAppender()).isEqualTo(before + fitting + 1);
            sim.runWorkers();
        }
    }

    @Test
    void writesAnAppendWhileAFlushHangs() {
        append("a", true);

        sim.store().tick();

        assertThat(endAfterAppender()).isEqualTo(1);
        assertThat(log.durableEnd().offset()).isZero();
    }

    @Test
    void writesWaitingAppendsAtAStopAndRejectsLaterOnes() throws IOException {
        append("a", true);

        sim.store().close();
        append("b", true);

        assertThat(outcomes).hasExactlyElementsOfTypes(AppendOutcome.Appended.class, AppendOutcome.Refused.class);
        sim.losePower();
        assertThat(TestStore.values(sim.log(0, LogConfig.DEFAULTS), 0)).containsExactly("a");
    }

    @Test
    void passesTheRestOfARoundOnAfterAnError() {
        var writes = new DeferredWrites(() -> {});
        List<String> passed = new ArrayList<>();
        for (String name : List.of("first", "second")) {
            writes.add(new FailingWrite(name, passed), 1);
        }

        assertThatThrownBy(writes::runAll).hasMessage("first");
        assertThat(passed).containsExactly("second");
    }

    private record FailingWrite(String name, List<String> passed) implements DeferredWrites.Write {
        @Override
        public void run() {
            throw new OutOfMemoryError(name);
        }

        @Override
        public void passToAppender() {
            passed.add(name);
        }
    }
}
