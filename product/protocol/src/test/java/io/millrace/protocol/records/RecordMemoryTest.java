package io.millrace.protocol.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.protocol.records.RecordMemory.Lease;
import io.millrace.protocol.state.BudgetUsage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;

class RecordMemoryTest {
    private static final long MB = 1 << 20;

    private final RecordMemory memory = new RecordMemory(256 * MB);

    @Test
    void largeNeedWaitsForAnotherWhileSmallOnesPass() throws Exception {
        Lease first = reserve(50).get(1, TimeUnit.MINUTES);
        CompletableFuture<Lease> second = reserve(50);
        awaitOneWaitingTask();

        reserve(1).get(1, TimeUnit.MINUTES).close();
        assertThat(second).isNotDone();
        assertThat(memory.usage()).isEqualTo(new BudgetUsage(50 * MB, 80 * MB, 1, 0));

        first.close();
        second.get(1, TimeUnit.MINUTES).close();
    }

    @Test
    void needAboveTheBudgetRunsAloneAlsoAfterALeaseWasClosedTwice() throws Exception {
        Lease twice = reserve(60).get(1, TimeUnit.MINUTES);
        twice.close();
        twice.close();
        Lease alone = reserve(120).get(1, TimeUnit.MINUTES);
        CompletableFuture<Lease> next = reserve(20);
        awaitOneWaitingTask();

        alone.close();
        next.get(1, TimeUnit.MINUTES).close();
    }

    @Test
    void refusesOnlyWhatTheHeapCannotHold() {
        memory.reserve(new BatchMemory(100 * MB, 128 * MB)).close();

        assertThatThrownBy(() -> memory.reserve(BatchMemory.ofHeap(129 * MB)))
                .isInstanceOf(RecordTooLargeException.class)
                .hasMessageContaining("-Xmx");
    }

    private void awaitOneWaitingTask() {
        await().atMost(Duration.ofMinutes(1)).until(() -> memory.waitingTasks() == 1);
    }

    private CompletableFuture<Lease> reserve(long megabytes) {
        return CompletableFuture.supplyAsync(
                () -> memory.reserve(BatchMemory.ofHeap(megabytes * MB)),
                task -> Thread.ofPlatform().daemon().start(task));
    }
}
