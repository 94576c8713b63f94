package io.millrace.storage.append;

/**
 * Decides how much space to preallocate for a log. A log is busy while it grows by a step at least every {@link #STEP_MS_MAX}. It then gets
 * the space for {@link #AHEAD_MS} at its rate, but at most {@link #GROWTH_FACTOR} times what it has written, so that a short burst takes
 * little. Used by the thread that holds the log's writer role.
 */
final class BusyPeriod {
    static final long STEP_MS_MAX = 4_000;
    static final long AHEAD_MS = 30_000;
    static final int GROWTH_FACTOR = 32;

    private long startMs;
    private long bytes;
    private long lastStepMs;

    BusyPeriod(long nowMs) {
        this.startMs = nowMs;
        this.lastStepMs = nowMs;
    }

    /** Reports that the log has grown by a step. Returns the bytes that it should have ahead of its end, 0 if it is not busy. */
    long grewBy(long stepBytes, long nowMs) {
        boolean wasOver = isOver(nowMs);
        lastStepMs = nowMs;
        if (wasOver) {
            startMs = nowMs;
            bytes = 0;
            return 0;
        }
        bytes += stepBytes;
        return (long) (bytes * Math.min(GROWTH_FACTOR, (double) AHEAD_MS / Math.max(1, nowMs - startMs)));
    }

    /** Also true if the clock was set back. */
    boolean isOver(long nowMs) {
        return nowMs < lastStepMs || nowMs - lastStepMs > STEP_MS_MAX;
    }
}
