package io.millrace.broker.usage;

import java.util.concurrent.atomic.AtomicLong;

/** The acknowledged batches of one client in one topic. Safe for any thread. */
public final class TopicWrites {
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong records = new AtomicLong();
    private final long firstMs;
    private volatile long lastMs;

    TopicWrites(long nowMs) {
        firstMs = nowMs;
        lastMs = nowMs;
    }

    void add(int batchBytes, int batchRecords, long nowMs) {
        bytes.addAndGet(batchBytes);
        records.addAndGet(batchRecords);
        if (nowMs > lastMs) {
            lastMs = nowMs;
        }
    }

    public long bytes() {
        return bytes.get();
    }

    public long records() {
        return records.get();
    }

    public long firstMs() {
        return firstMs;
    }

    public long lastMs() {
        return lastMs;
    }
}
