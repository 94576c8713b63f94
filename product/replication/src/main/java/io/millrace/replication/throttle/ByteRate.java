package io.millrace.replication.throttle;

import io.millrace.system.LeakyBucket;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Rate limit in bytes per second. Bytes are counted after their transfer; the next one then waits for as long as they
 * should have taken. Safe for any thread.
 */
public final class ByteRate {

    /** So that one transfer at a very low rate does not block the next ones for hours after the rate was raised. */
    private static final double WAIT_SECONDS_MAX = 60;

    private static final long LIMIT_CHECK_MS = 1_000;

    private volatile long bytesPerSecond = Long.MAX_VALUE;
    private volatile LeakyBucket bucket = new LeakyBucket();

    void limit(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
        bucket = new LeakyBucket();
    }

    boolean isLimited() {
        return bytesPerSecond < Long.MAX_VALUE;
    }

    boolean isBelow(ByteRate other) {
        return bytesPerSecond < other.bytesPerSecond;
    }

    /** Counts transferred bytes, and returns the {@link #waitNanos} after them. */
    public long take(int bytes, long nowNanos) {
        return take(bytes, Long.MAX_VALUE, nowNanos);
    }

    /** @param lowerRate applies to these bytes if it is below the limit */
    public long take(int bytes, long lowerRate, long nowNanos) {
        double rate = (double) Math.max(1, bytesPerSecond);
        return bucket.add(Math.min(bytes * Math.max(1, rate / lowerRate), rate * WAIT_SECONDS_MAX), rate, 0, nowNanos);
    }

    /**
     * Runs a task when the next transfer may start, or within a second after the limit has changed.
     *
     * @param scheduler runs a task after a delay in milliseconds
     */
    public void whenReady(long nowNanos, BiConsumer<Long, Runnable> scheduler, Runnable task) {
        await(TimeUnit.NANOSECONDS.toMillis(waitNanos(nowNanos)), bytesPerSecond, scheduler, task);
    }

    private void await(long delayMs, long limit, BiConsumer<Long, Runnable> scheduler, Runnable task) {
        if (delayMs <= LIMIT_CHECK_MS) {
            scheduler.accept(delayMs, task);
        } else {
            scheduler.accept(
                    LIMIT_CHECK_MS,
                    () -> await(limit == bytesPerSecond ? delayMs - LIMIT_CHECK_MS : 0, limit, scheduler, task));
        }
    }

    /** Time until the next transfer may start; 0 if it may start now. */
    public long waitNanos(long nowNanos) {
        return take(0, nowNanos);
    }
}
