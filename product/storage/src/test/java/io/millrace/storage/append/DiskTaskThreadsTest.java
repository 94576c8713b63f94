package io.millrace.storage.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.storage.work.ThreadWorkers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DiskTaskThreadsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final ThreadWorkers workers = new ThreadWorkers("test");
    private final DiskTaskThreads diskTasks = new DiskTaskThreads(workers);
    private final CompletableFuture<Void> slowDisk = new CompletableFuture<>();

    @AfterEach
    void close() {
        slowDisk.complete(null);
        workers.close();
    }

    @Test
    void anAllocationDoesNotWaitBehindManyTrims() {
        for (int i = 0; i < 100; i++) {
            diskTasks.start(Resize.TRIM, slowDisk::join);
        }

        assertThat(threadOfAnAllocation()).succeedsWithin(PATIENCE).isNotSameAs(Thread.currentThread());
    }

    @Test
    void aStopWaitsForStartedTasksAndLeavesLaterOnesToTheCaller() throws InterruptedException {
        diskTasks.start(Resize.TRIM, slowDisk::join);
        Thread stopping = Thread.ofPlatform().start(diskTasks::stop);
        await().atMost(PATIENCE).until(() -> stopping.getState() == Thread.State.WAITING);

        assertThat(threadOfAnAllocation()).isCompletedWithValue(Thread.currentThread());
        slowDisk.complete(null);
        assertThat(stopping.join(PATIENCE)).isTrue();
    }

    private CompletableFuture<Thread> threadOfAnAllocation() {
        return CompletableFuture.supplyAsync(Thread::currentThread, task -> diskTasks.start(Resize.ALLOCATE, task));
    }
}
