package io.millrace.storage.append;

import io.millrace.storage.DirectIoConfig;
import io.millrace.storage.LogConfig;

/** Chooses cheaper writes for a log that nobody reads. Used by the thread that holds the log's writer role. */
final class WritePolicy {
    /** So many in a row, because a small write after a direct one has to read its first block from the disk. */
    static final int LARGE_WRITES_MIN = 3;

    private final DirectIoConfig limits;
    private int largeWrites;
    private long readMs;
    private boolean unread;

    WritePolicy(DirectIoConfig limits) {
        this.limits = limits;
        this.readMs = -limits.unreadMs();
    }

    /** Whether a flush follows each write, and nothing but a fetch would read it. The cleaner reads a compacted log. */
    static boolean suits(LogConfig config) {
        return config.durability() == LogConfig.Durability.DISK
                && !config.cleanup().compacts();
    }

    /** @param wasRead whether the log was read since the last call */
    void suitableWrite(int bytes, boolean wasRead, long nowMs) {
        if (wasRead) {
            readMs = nowMs;
        }
        unread = Math.abs(nowMs - readMs) >= limits.unreadMs(); // the clock may be set back
        largeWrites = unread && bytes > limits.aboveBytes() ? Math.min(largeWrites + 1, LARGE_WRITES_MIN) : 0;
    }

    void otherWrite() {
        unread = false;
        largeWrites = 0;
    }

    boolean mayBuffer() {
        return unread;
    }

    boolean bypassesCache() {
        return largeWrites == LARGE_WRITES_MIN;
    }
}
