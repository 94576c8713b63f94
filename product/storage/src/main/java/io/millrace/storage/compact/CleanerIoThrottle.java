package io.millrace.storage.compact;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Limits the bytes that compaction reads and writes per second. A thread waits after its work. Unused time of up to
 * {@link #CREDIT_NANOS} is carried over. Safe for any thread.
 */
final class CleanerIoThrottle {
    static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Keeps the sum from overflowing at very low rates. */
    private static final long MAX_WAIT_NANOS = TimeUnit.DAYS.toNanos(365);

    private final double bytesPerSecond;

    /** When everything reported so far is within the limit. */
    private long withinLimitNanos;

    /** @param nowNanos present time of the clock that {@link #waitNanos} uses */
    CleanerIoThrottle(double bytesPerSecond, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.withinLimitNanos = nowNanos;
    }

    /** Adds bytes, and returns how long the caller has to wait. */
    synchronized long waitNanos(long bytes, long nowNanos) {
        long from = Math.max(withinLimitNanos, nowNanos - CREDIT_NANOS);
        double nanos = bytes / bytesPerSecond * TimeUnit.SECONDS.toNanos(1);
        withinLimitNanos = from + (long) Math.min(nanos, (double) MAX_WAIT_NANOS);
        return Math.max(0, withinLimitNanos - nowNanos);
    }

    /** Adds bytes, and waits as long as necessary or until compaction has to stop. */
    void use(long bytes, BooleanSupplier stopped) {
        long now = System.nanoTime();
        long until = now + waitNanos(bytes, now);
        while (now < until && !stopped.getAsBoolean()) {
            LockSupport.parkNanos(Math.min(until - now, CREDIT_NANOS));
            now = System.nanoTime();
        }
    }
}
