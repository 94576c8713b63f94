package io.millrace.storage.append;

import io.millrace.storage.work.Workers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Allocates and frees the preallocated space of a directory's logs. Behind write-back either can take seconds, and only the log itself should
 * wait for that. Safe for any thread.
 */
final class ResizeThreads {
    private final Executor allocations;

    /** Separate, so that a busy log does not wait behind the partitions of a deleted topic. */
    private final Executor trims;

    private final Set<Semaphore> unfinished = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    ResizeThreads(Workers threads) {
        this.allocations = threads.blocking();
        this.trims = threads.blocking();
    }

    /** Starts a task. After {@link #stop} it runs on the calling thread. */
    void start(Resize type, Runnable task) {
        var done = new Semaphore(0);
        unfinished.add(done); // first, so that a stop either waits for the task or is seen below
        Executor pool = type == Resize.ALLOCATE ? allocations : trims;
        Executor executor = stopped ? Runnable::run : pool;
        try {
            executor.execute(() -> {
                try {
                    task.run();
                } finally {
                    finish(done);
                }
            });
        } catch (RuntimeException | Error notStarted) {
            finish(done);
            throw notStarted;
        }
    }

    private void finish(Semaphore done) {
        unfinished.remove(done);
        done.release();
    }

    /** Waits for the tasks that were started. */
    void stop() {
        stopped = true;
        unfinished.forEach(Semaphore::acquireUninterruptibly);
    }
}
