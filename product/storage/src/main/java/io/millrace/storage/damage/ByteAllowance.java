package io.millrace.storage.damage;

import java.util.concurrent.atomic.AtomicLong;

/** The bytes that a throttled check may still read in this second. A step may overdraw it, which later seconds repay. Safe for any thread. */
final class ByteAllowance {
    private final AtomicLong remaining;

    ByteAllowance(long bytes) {
        remaining = new AtomicLong(bytes);
    }

    /** Starts the next second. */
    void renew(long bytesPerSecond) {
        remaining.updateAndGet(left -> Math.min(0, left) + bytesPerSecond);
    }

    boolean isLeft() {
        return remaining.get() > 0;
    }

    void spend(long bytes) {
        remaining.addAndGet(-bytes);
    }
}
