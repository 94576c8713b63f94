package io.millrace.replication.transport;

import io.millrace.system.Backoff;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long records go directly. A single failure costs half a second, because a store has some. Each further one doubles that, because
 * each try can delay acknowledgements. Pure. Not thread-safe.
 */
final class BucketPauses {
    private static final Backoff BACKOFF = new Backoff(500, 30_000);
    private static final int SLOW_REQUESTS_MAX = 5;

    /** After so many fast requests in a row, earlier failures are forgotten. */
    private static final int HEALTHY_REQUESTS = 10;

    private OptionalLong endNanos = OptionalLong.empty();
    private long pauseMs;
    private int fastInARow;
    private int slowInARow;

    boolean isPaused(long nowNanos) {
        return endNanos.isPresent() && nowNanos - endNanos.getAsLong() < 0;
    }

    /** Returns false if so many requests have been slow that this one counts as failed. */
    boolean succeeded(boolean wasSlow) {
        fastInARow = wasSlow ? 0 : Math.min(HEALTHY_REQUESTS, fastInARow + 1);
        slowInARow = wasSlow ? Math.min(SLOW_REQUESTS_MAX, slowInARow + 1) : 0;
        if (fastInARow == HEALTHY_REQUESTS) {
            pauseMs = 0;
        }
        return slowInARow < SLOW_REQUESTS_MAX;
    }

    /** The requests that fail during a pause have the same cause. */
    void failed(long nowNanos) {
        fastInARow = 0;
        if (!isPaused(nowNanos)) {
            pauseMs = BACKOFF.nextMs(pauseMs);
            endNanos = OptionalLong.of(nowNanos + TimeUnit.MILLISECONDS.toNanos(pauseMs));
        }
    }
}
