package io.millrace.sql.continuous;

import java.util.concurrent.TimeUnit;

/** Decides when a query without windows has collected enough records for a transaction. */
final class BatchLimits {
    private static final long COLLECT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * Ctrl-C and rebalances wait for a batch. A much lower limit would keep batches with hundreds of types small, although each type takes
     * about as long for one record as for thousands.
     */
    private static final long EVALUATION_NANOS = TimeUnit.SECONDS.toNanos(7);

    private static final long BYTES_MIN = 128 << 10;
    private static final int GROWTH_MAX = 4;

    private long bytesMax = BYTES_MIN;
    private long firstPollNanos;
    private boolean isCollecting;

    /** A batch starts with its first poll. If the previous commit counted too, a slow one would leave no time for a second poll. */
    void polled(long nowNanos) {
        if (!isCollecting) {
            isCollecting = true;
            firstPollNanos = nowNanos;
        }
    }

    boolean areReached(long heapBytes, long nowNanos) {
        return heapBytes >= bytesMax || nowNanos - firstPollNanos >= COLLECT_NANOS;
    }

    void evaluated(long heapBytes, long tookNanos) {
        long fitting = (long) (heapBytes * Math.min(GROWTH_MAX, (double) EVALUATION_NANOS / tookNanos));
        bytesMax = Math.clamp(
                tookNanos > EVALUATION_NANOS ? fitting : Math.max(bytesMax, fitting), BYTES_MIN, Stage.HEAP_BYTES_MAX);
        isCollecting = false;
    }
}
