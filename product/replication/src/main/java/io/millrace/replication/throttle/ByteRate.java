package io.millrace.replication.throttle;

import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Rate limit in bytes per second. Bytes are counted after their transfer; the next one then waits for as long as they
 * should have taken. Safe for any thread.
 */
public final class ByteRate {
    private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** So that one transfer at a very low rate does not block the next ones for hours after the rate was raised. */
    private static final double WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private static final long LIMIT_CHECK_MS = 1_000;

    private volatile long bytesPerSecond = Long.MAX_VALUE;
    private boolean used;
    private long readyNanos;

    synchronized void limit(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
        used = false;
    }

    boolean isLimited() {
        return bytesPerSecond < Long.MAX_VALUE;
    }

    boolean isBelow(ByteRate other) {
        return bytesPerSecond < other.bytesPerSecond;
    }

    /** Counts transferred bytes. */
    public synchronized void take(int bytes, long nowNanos) {
        long from = used && readyNanos - nowNanos > 0 ? readyNanos : nowNanos;
        double durationNanos = bytes * SECOND_NANOS / Math.max(1, bytesPerSecond);
        readyNanos = from + (long) Math.min(durationNanos, WAIT_NANOS_MAX);
        used = true;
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
    public synchronized long waitNanos(long nowNanos) {
        return used ? Math.max(0, readyNanos - nowNanos) : 0;
    }
}
