package io.millrace.storage.append;

import io.millrace.storage.work.Workers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Allocates and frees the preallocated space of a directory's logs. During write-back that can
 * take seconds, and only the log itself should wait for that. Safe for any thread.
 */
final class DiskTaskThreads {
    private final Executor allocations;

    /** Separate, so that a busy log does not wait behind the partitions of a deleted topic. */
    private final Executor trims;

    private final Set<Semaphore> unfinished = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    DiskTaskThreads(Workers threads) {
        this.allocations = threads.blocking();
        this.trims = threads.blocking();
    }

    /** Starts a task. After {@link #stop} it runs on the calling thread. */
    void start(Resize type, Runnable task) {
        if (!tryToStart(type == Resize.ALLOCATE ? allocations : trims, task)) {
            task.run();
        }
    }

    private boolean tryToStart(Executor pool, Runnable task) {
        var done = new Semaphore(0);
        unfinished.add(done); // first, so that a stop either waits for the task or is seen below
        if (stopped) {
            finish(done);
            return false;
        }
        try {
            pool.execute(() -> {
                try {
                    task.run();
                } finally {
                    finish(done);
                }
            });
            return true;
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
