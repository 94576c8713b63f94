package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A fetch that found fewer bytes than its minimum, and waits until its partitions have grown by the rest. One thread
 * (the connection's event loop) creates and closes it; partitions report growth from any thread.
 */
public final class DelayedFetch {
    private final long minBytes;
    private final Runnable onReady;
    private final AtomicLong bytes;
    private final AtomicBoolean ready = new AtomicBoolean();
    private final List<DelayedFetchPartition> partitions;

    /**
     * @param minBytes the fetch's minimum
     * @param foundBytes bytes that the first read has found
     * @param onReady called once, by any thread, when there are enough bytes, or a partition's leader or log start has
     *     changed
     */
    public DelayedFetch(int minBytes, long foundBytes, int partitions, Runnable onReady) {
        this.minBytes = minBytes;
        this.bytes = new AtomicLong(foundBytes);
        this.onReady = onReady;
        this.partitions = new ArrayList<>(partitions);
    }

    /**
     * Adds a partition whose growth completes the fetch.
     *
     * @param readLimit the end of what the first read could return. Records behind it that came since count at once
     * @param maxBytes how many more bytes of this partition the fetch can return
     */
    public void watch(Partition partition, FetchIsolation isolation, LogPosition readLimit, int maxBytes) {
        DelayedFetchPartition fetched = new DelayedFetchPartition(this, partition, isolation, readLimit, maxBytes);
        partitions.add(fetched);
        partition.requests().add(fetched);
    }

    /**
     * Ends the wait without calling onReady: the fetch has timed out, or its connection has closed. False if it had
     * ended before.
     */
    public boolean expire() {
        return ready.compareAndSet(false, true);
    }

    /** Removes the fetch from its partitions. */
    public void close() {
        for (DelayedFetchPartition fetched : partitions) {
            fetched.partition().requests().remove(fetched);
        }
        partitions.clear();
    }

    void addBytes(long added) {
        if (bytes.addAndGet(added) >= minBytes) {
            complete();
        }
    }

    void complete() {
        if (ready.compareAndSet(false, true)) {
            onReady.run();
        }
    }
}
