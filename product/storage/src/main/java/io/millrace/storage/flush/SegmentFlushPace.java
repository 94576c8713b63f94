package io.millrace.storage.flush;

/**
 * Decides how many logs may be flushed to their own files, so that the journal can drop their entries. The writes of the journal earn
 * these flushes. Their number for each request is therefore the same with any number of logs, and the journal grows with that number
 * instead. Only if the journal would exceed its limit do they become more frequent.
 */
final class SegmentFlushPace {
    private static final double ROUNDS_PER_FLUSH = 8;
    private static final double BYTES_PER_FLUSH = 256 << 10;

    /** Shortens the journal after a load has ended, and so the start after a crash. */
    private static final int FLUSHES_PER_IDLE_SECOND = 64;

    /** Fewer flushes are not worth waking a thread. */
    private static final int BATCH_MIN = 8;

    private static final int BATCH_MAX = 256;

    private double earned;
    private boolean isIdle;

    /** @param logs number of logs that are not flushed to their own files */
    void written(long bytes, int logs, JournalLimits limits) {
        double usual = 1 / ROUNDS_PER_FLUSH + bytes / BYTES_PER_FLUSH;
        double needed = (double) logs * bytes / (limits.overdueBytes() - limits.dueBytes());
        earned = Math.min(BATCH_MAX, earned + Math.max(usual, needed));
        isIdle = false;
    }

    void secondPassed() {
        if (isIdle) {
            earned = Math.min(BATCH_MAX, earned + FLUSHES_PER_IDLE_SECOND);
        }
        isIdle = true;
    }

    /**
     * Returns how many of the logs that are due may be flushed now. They count as flushed.
     *
     * @param lagBytes length of the journal from the oldest entry that a log's own files may lack
     */
    int take(long lagBytes, JournalLimits limits) {
        if (lagBytes < limits.dueBytes()) {
            earned = Math.min(earned, BATCH_MIN); // else the saved flushes would come all at once
            return 0;
        }
        int allowed = lagBytes >= limits.overdueBytes() ? BATCH_MAX : (int) earned;
        if (allowed < BATCH_MIN) {
            return 0;
        }
        earned = Math.max(0, earned - allowed);
        return allowed;
    }
}
