package io.millrace.remote.upload;

import io.millrace.system.LeakyBucket;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/** Limits the rate at which all uploads of a broker read (KIP-956). Small steps keep their connections busy. Safe for any thread. */
public final class CopyQuota {
    private static final int STEPS_PER_SECOND = 100;

    /** Time that a late thread may make up for. */
    private static final double BURST_SECONDS = 0.05;

    private final LongSupplier bytesPerSecond;
    private final LongSupplier nanoTime;
    private final LeakyBucket bucket = new LeakyBucket();
    private long waitedNanos;
    private LongUnaryOperator waitForProducers = _ -> 0;

    public CopyQuota(LongSupplier bytesPerSecond, LongSupplier nanoTime) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanoTime = nanoTime;
    }

    /** Adds a second limit, which returns the nanoseconds to wait after some bytes. */
    public synchronized void giveWay(LongUnaryOperator waitNanos) {
        waitForProducers = waitNanos;
    }

    /** Returns a stream that reads within the quota, and fails once the upload is stopped. */
    public InputStream limit(InputStream bytes, BooleanSupplier isStopped) {
        return new UploadStream(bytes, this, isStopped);
    }

    /** Returns how many of the wanted bytes to read in one step. */
    int stepBytes(int wanted) {
        return (int) Math.min(wanted, Math.max(1, bytesPerSecond.getAsLong() / STEPS_PER_SECOND));
    }

    /** Counts the bytes of a step, and returns the nanoseconds to wait before they are sent. */
    synchronized long take(int bytes) {
        long rate = bytesPerSecond.getAsLong();
        long waitNanos = bucket.pace(bytes, (double) rate, BURST_SECONDS, nanoTime.getAsLong());
        waitedNanos += Math.min(waitNanos, TimeUnit.SECONDS.toNanos(bytes) / rate);
        return Math.max(waitNanos, waitForProducers.applyAsLong(bytes));
    }

    public synchronized long waitedMs() {
        return TimeUnit.NANOSECONDS.toMillis(waitedNanos);
    }
}
