package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a delayed fetch, and its link in {@link DelayedFetches}. The partition's lock guards all but the
 * final fields.
 */
final class DelayedFetchPartition {
    private final DelayedFetch fetch;
    private final Partition partition;
    private final FetchIsolation isolation;
    private LogPosition readLimit;
    private int remainingBytes;

    @Nullable
    DelayedFetchPartition previous;

    @Nullable
    DelayedFetchPartition next;

    boolean linked;

    DelayedFetchPartition(
            DelayedFetch fetch, Partition partition, FetchIsolation isolation, LogPosition readLimit, int maxBytes) {
        this.fetch = fetch;
        this.partition = partition;
        this.isolation = isolation;
        this.readLimit = readLimit;
        this.remainingBytes = maxBytes;
    }

    Partition partition() {
        return partition;
    }

    FetchIsolation isolation() {
        return isolation;
    }

    /** Counts the bytes up to a new end of what the fetch may read. */
    void advanced(LogPosition limit) {
        int added = Math.min(remainingBytes, bytesUpTo(limit));
        readLimit = limit;
        if (added > 0) {
            remainingBytes -= added;
            fetch.addBytes(added);
        }
    }

    /** Completes the fetch, which then reads the partition's new state. */
    void partitionChanged() {
        fetch.complete();
    }

    private int bytesUpTo(LogPosition limit) {
        if (limit.offset() <= readLimit.offset()) {
            return 0;
        }
        // Positions in two segments, or an unknown one, do not give a size: assume enough, and let the fetch read.
        boolean comparable = limit.segmentBaseOffset() == readLimit.segmentBaseOffset() && readLimit.position() >= 0;
        return comparable ? limit.position() - readLimit.position() : remainingBytes;
    }
}
