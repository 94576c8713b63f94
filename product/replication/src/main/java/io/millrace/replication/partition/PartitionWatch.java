package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import org.jspecify.annotations.Nullable;

/**
 * Reports the changes of one partition to a reader that waits for them. It is also the reader's link in {@link Watches}. Safe
 * for any thread: the partition's lock guards its fields.
 */
public abstract class PartitionWatch {
    /** Reported instead of a number of bytes if the leader, the log start offset or the last segment has changed. It ends any wait. */
    public static final int ENOUGH_BYTES = Integer.MAX_VALUE;

    private FetchIsolation isolation = FetchIsolation.HIGH_WATERMARK;
    private LogPosition readLimit = HighWatermark.START;
    private boolean countsGrowth;
    private int remainingBytes;

    private @Nullable PartitionWatch previous;
    private @Nullable PartitionWatch next;

    /** Null while nothing is watched, so that a watch that nobody stops does not keep a deleted partition on the heap. */
    volatile @Nullable PartitionShell watched;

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
        if (!partition.shell().equals(watched)) {
            stop();
        }
        return partition.shell().watch(this, readIsolation, maxBytes);
    }

    public final void stop() {
        PartitionShell shell = watched;
        if (shell != null) {
            shell.unwatch(this);
        }
    }

    final void startedAt(FetchIsolation readIsolation, LogPosition limit, int maxBytes) {
        isolation = readIsolation;
        readLimit = limit;
        countsGrowth = maxBytes > 0;
        remainingBytes = Math.max(0, maxBytes);
    }

    /** Counts the bytes up to a new end of what the reader may read. Returns whether to go on watching. */
    private boolean advanced(LogPosition limit) {
        int added = bytesUpTo(limit);
        readLimit = limit;
        remainingBytes = Math.max(0, remainingBytes - added);
        return changed(added);
    }

    private int bytesUpTo(LogPosition limit) {
        if (!countsGrowth || limit.offset() <= readLimit.offset()) {
            return 0;
        }
        // Positions in two segments, or an unknown one, do not give a size: assume enough, and let the fetch read.
        boolean comparable = limit.segmentBaseOffset() == readLimit.segmentBaseOffset() && readLimit.position() >= 0;
        return comparable ? Math.clamp(limit.position() - readLimit.position(), 0, remainingBytes) : ENOUGH_BYTES;
    }

    /** The watches of one partition. An intrusive list, so that growth of the partition allocates nothing. Guarded by the partition's lock. */
    static final class Watches {
        private @Nullable PartitionWatch first;

        boolean isEmpty() {
            return first == null;
        }

        void add(PartitionWatch watch, PartitionShell owner) {
            if (watch.watched != null) {
                return;
            }
            watch.next = first;
            if (first != null) {
                first.previous = watch;
            }
            first = watch;
            watch.watched = owner;
        }

        void remove(PartitionWatch watch) {
            if (watch.watched == null) {
                return;
            }
            if (watch.previous == null) {
                first = watch.next;
            } else {
                watch.previous.next = watch.next;
            }
            if (watch.next != null) {
                watch.next.previous = watch.previous;
            }
            watch.previous = null;
            watch.next = null;
            watch.watched = null;
        }

        /** Reports a new log end to the followers. */
        void appended(LogPosition end) {
            for (PartitionWatch watch = first; watch != null; ) {
                watch = keepIf(watch, watch.isolation != FetchIsolation.LOG_END || watch.advanced(end));
            }
        }

        /** Reports a new high watermark, and the last stable offset below it. */
        void committed(LogPosition highWatermark, LogPosition lastStable) {
            for (PartitionWatch watch = first; watch != null; ) {
                boolean goesOn = switch (watch.isolation) {
                    case LOG_END -> watch.changed(0);
                    case HIGH_WATERMARK -> watch.advanced(highWatermark);
                    case TXN_COMMITTED -> watch.advanced(lastStable);
                };
                watch = keepIf(watch, goesOn);
            }
        }

        /** Reports any other change to all watches. */
        void changed(boolean endsWaits) {
            for (PartitionWatch watch = first; watch != null; ) {
                watch = keepIf(watch, watch.changed(endsWaits ? ENOUGH_BYTES : 0));
            }
        }

        void clear() {
            while (first != null) {
                remove(first);
            }
        }

        /** Returns the next watch. */
        private @Nullable PartitionWatch keepIf(PartitionWatch watch, boolean goesOn) {
            PartitionWatch next = watch.next;
            if (!goesOn) {
                remove(watch);
            }
            return next;
        }
    }
}
