package io.millrace.compat.crash;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The maximum latency of a client's requests. Tests print it and do not check it. Thread-safe. */
final class MaxLatency {
    private final AtomicLong maxNanos = new AtomicLong();

    void recordSince(long startNanos) {
        maxNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
    }

    /** Returns the maximum since the last call, and resets it. */
    long takeMs() {
        return TimeUnit.NANOSECONDS.toMillis(maxNanos.getAndSet(0));
    }
}
