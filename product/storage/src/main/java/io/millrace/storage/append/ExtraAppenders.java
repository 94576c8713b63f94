package io.millrace.storage.append;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Starts further threads for the appends of a log directory while its appender is behind. A broker with little to do keeps one thread, so that
 * the appends of a request share a flush. Safe for any thread.
 */
final class ExtraAppenders {
    /** Longer than the appends of an ordinary request take. */
    private static final long BEHIND_NANOS = 500_000;

    private final int threadsMax;
    private final Semaphore threads;
    private final Executor pool;
    private final Runnable work;
    private volatile long busySinceNanos;
    private volatile boolean isBusy;

    /** @param work runs the queued logs until none is left */
    ExtraAppenders(int threadsMax, Executor pool, Runnable work) {
        this.threadsMax = threadsMax;
        this.threads = new Semaphore(threadsMax);
        this.pool = pool;
        this.work = work;
    }

    /** Reports that the appender starts to work. */
    void begin() {
        busySinceNanos = System.nanoTime();
        isBusy = true;
    }

    void end() {
        isBusy = false;
    }

    /** Called while a log waits for the appender. */
    void startIfBehind() {
        if (threadsMax == 0 || !isBusy || System.nanoTime() - busySinceNanos < BEHIND_NANOS || !threads.tryAcquire()) {
            return;
        }
        try {
            pool.execute(this::run);
        } catch (RuntimeException | Error notStarted) {
            threads.release();
            throw notStarted;
        }
    }

    private void run() {
        try {
            work.run();
        } finally {
            threads.release();
        }
    }

    /** Waits for the running threads. Called after the appender has ended, so no further one starts. */
    void awaitEnd() {
        threads.acquireUninterruptibly(threadsMax);
        threads.release(threadsMax);
    }
}
