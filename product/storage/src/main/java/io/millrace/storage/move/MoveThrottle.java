package io.millrace.storage.move;

/**
 * Limits the bytes per second of all moves together ({@code replica.alter.log.dirs.io.max.bytes.per.second}). A large copy is
 * allowed, and the next one waits until the average is below the limit. Used by one thread.
 */
final class MoveThrottle {
    private static final long MS = 1_000;

    private long bytesPerSecond;
    private long atMs;
    private long balance;

    MoveThrottle(long bytesPerSecond, long nowMs) {
        this.bytesPerSecond = bytesPerSecond;
        this.atMs = nowMs;
        this.balance = bytesPerSecond;
    }

    void limit(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
        balance = Math.min(balance, newBytesPerSecond);
    }

    /** Whether more may be copied now. */
    boolean mayCopy(long nowMs) {
        long passedMs = Math.max(0, nowMs - atMs);
        atMs = nowMs;
        double earned = (double) bytesPerSecond * passedMs / MS;
        balance = earned >= bytesPerSecond - (double) balance ? bytesPerSecond : balance + (long) earned;
        return balance > 0;
    }

    void copied(long bytes) {
        balance -= bytes;
    }
}
