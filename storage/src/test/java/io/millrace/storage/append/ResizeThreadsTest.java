package io.millrace.storage.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.storage.work.ThreadWorkers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ResizeThreadsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final ThreadWorkers workers = new ThreadWorkers("test");
    private final ResizeThreads resizes = new ResizeThreads(workers);
    private final CompletableFuture<Void> slowDisk = new CompletableFuture<>();

    @AfterEach
    void close() {
        slowDisk.complete(null);
        workers.close();
    }

    @Test
    void anAllocationDoesNotWaitBehindManyTrims() {
        for (int i = 0; i < 100; i++) {
            resizes.start(Resize.TRIM, slowDisk::join);
        }

        assertThat(threadOfAnAllocation()).succeedsWithin(PATIENCE).isNotSameAs(Thread.currentThread());
    }

    @Test
    void aStopWaitsForStartedTasksAndLeavesLaterOnesToTheCaller() throws InterruptedException {
        resizes.start(Resize.TRIM, slowDisk::join);
        Thread stopping = Thread.ofPlatform().start(resizes::stop);
        await().atMost(PATIENCE).until(() -> stopping.getState() == Thread.State.WAITING);

        assertThat(threadOfAnAllocation()).isCompletedWithValue(Thread.currentThread());
        slowDisk.complete(null);
        assertThat(stopping.join(PATIENCE)).isTrue();
    }

    private CompletableFuture<Thread> threadOfAnAllocation() {
        return CompletableFuture.supplyAsync(Thread::currentThread, task -> resizes.start(Resize.ALLOCATE, task));
    }
}
