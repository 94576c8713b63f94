package io.millrace.benchmarks.compare;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Holds threads of a load between its turns. */
final class Pause {
    private final LoadThreads threads;
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile CountDownLatch end = new CountDownLatch(0);

    Pause(LoadThreads threads) {
        this.threads = threads;
    }

    void begin() {
        waiting.set(0);
        end = new CountDownLatch(1);
    }

    void end() {
        end.countDown();
    }

    boolean hasBegun() {
        return end.getCount() > 0;
    }

    /** Returns the number of threads that this pause has held so far. */
    int waitingThreads() {
        return waiting.get();
    }

    /** Returns at once outside a pause, and soon after the load has been closed or has failed. */
    void awaitEnd() throws InterruptedException {
        CountDownLatch awaited = end;
        boolean hasEnded = awaited.getCount() == 0;
        if (!hasEnded) {
            waiting.incrementAndGet();
        }
        while (!hasEnded && threads.isRunning()) {
            hasEnded = awaited.await(1, TimeUnit.SECONDS);
        }
    }
}
