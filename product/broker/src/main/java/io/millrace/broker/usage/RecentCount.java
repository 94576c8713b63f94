package io.millrace.broker.usage;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A counter that also knows its recent increase: since the last but one call of {@link #mark}. Any thread may add and
 * read; one thread marks.
 */
public final class RecentCount {
    private final AtomicLong total = new AtomicLong();
    private volatile long olderMark;
    private volatile long newerMark;

    void add(long amount) {
        total.addAndGet(amount);
    }

    public long total() {
        return total.get();
    }

    public long recent() {
        long mark = olderMark;
        return total.get() - mark;
    }

    void mark() {
        olderMark = newerMark;
        newerMark = total.get();
    }
}
