package io.millrace.storage.log;

/**
 * Tracks which offsets were written so recently that the page cache still has them. One thread writes, any thread reads.
 * It also tells the writer whether the log has readers, who gain from that.
 */
public final class CachedTail {
    /** The tail has at least this many bytes and at most twice as many, once that much was written. */
    static final int MIN_BYTES = 16 << 20;

    private volatile long from;
    private volatile boolean wasRead;
    private long next;
    private long bytesBehindNext;

    /** @param end the log's end when it was opened: nothing before it counts as cached */
    CachedTail(long end) {
        from = end;
        next = end;
    }

    public boolean covers(long offset) {
        return offset >= from;
    }

    /** Reports a read of the log, at any offset. */
    public void markRead() {
        if (!wasRead) {
            wasRead = true;
        }
    }

    /** Whether the log was read since the last call. */
    public boolean takeWasRead() {
        boolean result = wasRead;
        if (result) {
            wasRead = false;
        }
        return result;
    }

    /** Reports that the records before an offset were written without the page cache. */
    public void startAt(long offset) {
        from = offset;
        next = offset;
        bytesBehindNext = 0;
    }

    void grew(long newEnd, int bytes) {
        bytesBehindNext += bytes;
        if (bytesBehindNext >= MIN_BYTES) {
            from = next;
            next = newEnd;
            bytesBehindNext = 0;
        }
    }
}
