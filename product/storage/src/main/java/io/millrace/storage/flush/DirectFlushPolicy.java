package io.millrace.storage.flush;

/**
 * Decides whether a small append to a single log is flushed in its segment instead of the journal. On a fast disk that takes hardly longer, and it
 * leaves no data for a large flush that would delay later appends. Used by the flusher thread.
 */
final class DirectFlushPolicy {
    /** So many rounds in a row with a single log show that the disk keeps up without the journal. */
    static final int SINGLE_ROUNDS_MIN = 16;

    /** The journal takes the appends for this long after direct flushes were slow. */
    static final long SLOW_BACKOFF_MS = 60_000;

    /** Direct flushes may take this long on average. */
    private static final long FAST_MS = 1;

    /** A longer flush counts as this, so that one pause of a fast disk decides nothing. */
    private static final long COUNTED_MS_MAX = 5;

    private static final long EXCESS_MS_MAX = 16;

    private long singleRounds;

    /** By how much the recent direct flushes together were slower than {@link #FAST_MS}. */
    private long excessMs;

    private long slowAtMs = -SLOW_BACKOFF_MS;

    /** Reports the start of a round, and returns whether it should be flushed directly. */
    boolean startRound(int logs, long nowMs) {
        singleRounds = logs == 1 ? singleRounds + 1 : 0;
        boolean backsOff = Math.abs(nowMs - slowAtMs) < SLOW_BACKOFF_MS; // the clock may be set back
        return singleRounds >= SINGLE_ROUNDS_MIN && !backsOff;
    }

    /** Reports a direct flush of a small append. The clock's whole milliseconds are exact enough in the sum. */
    void flushed(long startMs, long endMs) {
        excessMs = Math.max(0, excessMs + Math.clamp(endMs - startMs, 0, COUNTED_MS_MAX) - FAST_MS);
        if (excessMs > EXCESS_MS_MAX) {
            excessMs = 0;
            slowAtMs = endMs;
        }
    }
}
