package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import org.jspecify.annotations.Nullable;

/**
 * Reports the changes of one partition to a reader that waits for them. It is also the reader's link in {@link PartitionWatches}. Safe
 * for any thread: the partition's lock guards its fields.
 */
public abstract class PartitionWatch {
    /** Reported instead of a number of bytes if the leader or the log start offset has changed. It ends any wait. */
    public static final int ENOUGH_BYTES = Integer.MAX_VALUE;

    private FetchIsolation isolation = FetchIsolation.HIGH_WATERMARK;
    private LogPosition readLimit = HighWatermarkTracker.START;
    private int remainingBytes;

    @Nullable
    PartitionWatch previous;

    @Nullable
    PartitionWatch next;

    /** Null while nothing is watched, so that a watch that nobody stops does not keep a deleted partition on the heap. */
    volatile @Nullable DelayedRequests watched;

    /**
     * Takes a change. Called under the partition's lock, so it must not take another one.
     *
     * @param addedBytes how much more the reader can read. 0 for a change that need not end a wait, such as a follower's high watermark
     * @return whether to go on watching
     */
    protected abstract boolean changed(int addedBytes);

    /**
     * Starts to watch, or starts again. One thread at a time may start and stop a watch.
     *
     * @param maxBytes growth beyond this many bytes is not counted
     * @return the present end of what the reader may read. All later changes are reported
     */
    public final LogPosition start(Partition partition, FetchIsolation readIsolation, int maxBytes) {
        if (!partition.requests().equals(watched)) {
            stop();
        }
        return partition.requests().add(this, readIsolation, maxBytes);
    }

    public final void stop() {
        DelayedRequests requests = watched;
        if (requests != null) {
            requests.remove(this);
        }
    }

    final void startedAt(FetchIsolation readIsolation, LogPosition limit, int maxBytes) {
        isolation = readIsolation;
        readLimit = limit;
        remainingBytes = Math.max(0, maxBytes);
    }

    final FetchIsolation isolation() {
        return isolation;
    }

    /** Counts the bytes up to a new end of what the reader may read. Returns whether to go on watching. */
    final boolean advanced(LogPosition limit) {
        int added = Math.min(remainingBytes, bytesUpTo(limit));
        readLimit = limit;
        remainingBytes -= added;
        return changed(added);
    }

    private int bytesUpTo(LogPosition limit) {
        if (limit.offset() <= readLimit.offset()) {
            return 0;
        }
        // Positions in two segments, or an unknown one, do not give a size: assume enough, and let the fetch read.
        boolean comparable = limit.segmentBaseOffset() == readLimit.segmentBaseOffset() && readLimit.position() >= 0;
        return comparable ? Math.max(0, limit.position() - readLimit.position()) : remainingBytes;
    }
}
