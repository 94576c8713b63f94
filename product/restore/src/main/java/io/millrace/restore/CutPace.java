package io.millrace.restore;

import java.util.function.LongSupplier;

/** Admits one cut at a time, and then none for four times as long. So commits proceed freely for at least four fifths of the time. */
final class CutPace {
    private static final int PAUSE_FACTOR = 4;

    private final LongSupplier nanoClock;
    private boolean isRunning;
    private long startNanos;
    private long nextNanos;

    CutPace(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.nextNanos = nanoClock.getAsLong();
    }

    synchronized boolean tryStart() {
        long nowNanos = nanoClock.getAsLong();
        if (isRunning || nowNanos - nextNanos < 0) {
            return false;
        }
        isRunning = true;
        startNanos = nowNanos;
        return true;
    }

    synchronized void finish() {
        long nowNanos = nanoClock.getAsLong();
        isRunning = false;
        nextNanos = nowNanos + PAUSE_FACTOR * (nowNanos - startNanos);
    }
}
