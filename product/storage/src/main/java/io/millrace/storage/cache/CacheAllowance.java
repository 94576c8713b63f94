package io.millrace.storage.cache;

/**
 * The bytes of a log directory that stay in the page cache although no reader waits for them: 1 GB in ten minutes. So a moderate load, or a
 * file that is loaded and then queried, is cached as in Kafka. Safe for any thread.
 */
public final class CacheAllowance {
    static final long BYTES = 1 << 30;
    static final long PERIOD_MS = 600_000;

    private long leftBytes = BYTES;
    private long renewedMs;

    public CacheAllowance(long nowMs) {
        this.renewedMs = nowMs;
    }

    /** Returns whether so many bytes may stay cached. They then count as used. */
    synchronized boolean take(long bytes, long nowMs) {
        leftBytes = Math.min(BYTES, leftBytes + Math.clamp(nowMs - renewedMs, 0, PERIOD_MS) * BYTES / PERIOD_MS);
        renewedMs = nowMs;
        if (bytes > leftBytes) {
            return false;
        }
        leftBytes -= bytes;
        return true;
    }
}
