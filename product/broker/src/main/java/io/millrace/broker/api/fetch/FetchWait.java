package io.millrace.broker.api.fetch;

import io.millrace.replication.partition.PartitionWatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that arrive during one fetch, and ends its wait when they are enough. Safe for any thread. Takes no lock. */
final class FetchWait {
    private final Runnable onReady;
    private final AtomicLong arrivedBytes = new AtomicLong();
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile long missingBytes = Long.MAX_VALUE;

    /** @param onReady called at most once, by any thread, and not before {@link #await} */
    FetchWait(Runnable onReady) {
        this.onReady = onReady;
    }

    /** Starts to wait. The bytes that have arrived so far count. */
    void await(int bytes) {
        missingBytes = bytes;
        add(0);
    }

    void add(int bytes) {
        if (arrivedBytes.addAndGet(bytes) >= missingBytes && ended.compareAndSet(false, true)) {
            onReady.run();
        }
    }

    /** Ends the wait now, or as soon as it starts. */
    void wake() {
        add(PartitionWatch.ENOUGH_BYTES);
    }

    /** Ends the wait without calling onReady, after a timeout. False if it had ended before. */
    boolean expire() {
        return ended.compareAndSet(false, true);
    }
}
