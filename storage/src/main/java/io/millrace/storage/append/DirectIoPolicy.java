package io.millrace.storage.append;

import io.millrace.storage.DirectIoConfig;
import io.millrace.storage.LogConfig;

/** Decides whether the writes of a log should bypass the page cache. Used by the thread that holds the log's writer role. */
final class DirectIoPolicy {
    /** So many in a row, because a small write after a direct one has to read its first block from the disk. */
    static final int LARGE_WRITES_MIN = 3;

    private final DirectIoConfig limits;
    private int largeWrites;
    private long readMs;

    DirectIoPolicy(DirectIoConfig limits) {
        this.limits = limits;
        this.readMs = -limits.unreadMs();
    }

    /** Whether a write is large and nothing but a fetch would read it. The cleaner reads a compacted log. */
    boolean suits(int bytes, LogConfig config) {
        return bytes > limits.aboveBytes()
                && config.durability() == LogConfig.Durability.DISK
                && !config.cleanup().compacts();
    }

    /** @param wasRead whether the log was read since the last call */
    void suitableWrite(boolean wasRead, long nowMs) {
        if (wasRead) {
            readMs = nowMs;
        }
        boolean hasReaders = Math.abs(nowMs - readMs) < limits.unreadMs(); // the clock may be set back
        largeWrites = hasReaders ? 0 : Math.min(largeWrites + 1, LARGE_WRITES_MIN);
    }

    void otherWrite() {
        largeWrites = 0;
    }

    boolean bypassesCache() {
        return largeWrites == LARGE_WRITES_MIN;
    }
}
