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

    private final Partition partition;
    private FetchIsolation isolation = FetchIsolation.HIGH_WATERMARK;
    private LogPosition readLimit = HighWatermarkTracker.START;
    private int remainingBytes;

    @Nullable
    PartitionWatch previous;

    @Nullable
    PartitionWatch next;

    boolean linked;

    protected PartitionWatch(Partition partition) {
        this.partition = partition;
    }

    /**
     * Takes a change. Called under the partition's lock, so it must not take another one.
     *
     * @param addedBytes how much more the reader can read. 0 for a change that need not end a wait, such as a follower's high watermark
     * @return whether to go on watching
     */
    protected abstract boolean changed(int addedBytes);

    public final Partition partition() {
        return partition;
    }

    /**
     * Starts to watch, or starts again.
     *
     * @param maxBytes growth beyond this many bytes is not counted
     * @return the present end of what the reader may read. All later changes are reported
     */
    public final LogPosition start(FetchIsolation readIsolation, int maxBytes) {
        return partition.requests().add(this, readIsolation, maxBytes);
    }

    public final void stop() {
        partition.requests().remove(this);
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
