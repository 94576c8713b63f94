package io.millrace.storage.log;

/** Tracks which offsets were written so recently that the page cache still has them. One thread writes, any thread reads. */
public final class CachedTail {
    /** The tail has at least this many bytes and at most twice as many, once that much was written. */
    static final int MIN_BYTES = 16 << 20;

    private volatile long from;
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

    void grew(long newEnd, int bytes) {
        bytesBehindNext += bytes;
        if (bytesBehindNext >= MIN_BYTES) {
            from = next;
            next = newEnd;
            bytesBehindNext = 0;
        }
    }
}
