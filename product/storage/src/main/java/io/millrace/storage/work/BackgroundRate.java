package io.millrace.storage.work;

import io.millrace.system.LeakyBucket;

/**
 * Lets compaction and uploads give way to producers. They share a rate, which rises while flushes take their usual time, and halves when they are
 * slower. It always includes several times the rate of appends, so the work cannot fall behind. Safe for any thread.
 */
public final class BackgroundRate {
    static final double SPARE_MIN = 16 << 20;

    /** Compaction at the default dirty ratio reads each new byte three times and writes up to two. An upload reads it once. */
    private static final int BYTES_PER_APPENDED_BYTE = 6;

    private static final double SLOW_FACTOR = 1.5;
    private static final double GROWTH = 1.1;
    private static final double BURST_SECONDS = 0.02;

    /** Fewer flushes in a second say nothing about the disk, and there is no limit. */
    private static final int FLUSHES_MIN = 10;

    /** The usual time follows within so many seconds without background work. With it that takes longer, but the load may have changed. */
    private static final int IDLE_SECONDS = 10;

    private static final int BUSY_SECONDS = 300;

    private final LeakyBucket bucket = new LeakyBucket();
    private Totals before = new Totals(0, 0, 0);
    private double usualFlushNanos;
    private double spare = SPARE_MIN;
    private double bytesPerSecond = Double.MAX_VALUE;
    private long usedBytes;

    /** The appends and flushes of log directories since the broker's start. */
    public record Totals(long appendedBytes, long flushes, long flushNanos) {
        public Totals plus(Totals other) {
            return new Totals(
                    appendedBytes + other.appendedBytes, flushes + other.flushes, flushNanos + other.flushNanos);
        }
    }

    /** Counts bytes that were read or written, and returns the nanoseconds to wait. */
    public synchronized long take(long bytes, long nowNanos) {
        usedBytes += bytes;
        return bucket.add((double) bytes, bytesPerSecond, BURST_SECONDS, nowNanos);
    }

    /** Called once a second. */
    public synchronized void update(Totals now) {
        long flushes = now.flushes - before.flushes;
        if (flushes < FLUSHES_MIN) {
            bytesPerSecond = Double.MAX_VALUE;
        } else {
            adapt((double) (now.flushNanos - before.flushNanos) / flushes);
            bytesPerSecond = spare + (double) BYTES_PER_APPENDED_BYTE * (now.appendedBytes - before.appendedBytes);
        }
        before = now;
        usedBytes = 0;
    }

    private void adapt(double flushNanos) {
        boolean needsMore = usedBytes > bytesPerSecond / 2;
        if (flushNanos > SLOW_FACTOR * usualFlushNanos) {
            spare /= 2;
        } else {
            spare = needsMore ? spare * GROWTH : spare / GROWTH;
        }
        spare = Math.max(SPARE_MIN, spare);
        int seconds = usedBytes > SPARE_MIN / 2 ? BUSY_SECONDS : IDLE_SECONDS;
        usualFlushNanos += (flushNanos - usualFlushNanos) / (usualFlushNanos == 0 ? 1 : seconds);
    }

    synchronized double bytesPerSecond() {
        return bytesPerSecond;
    }
}
