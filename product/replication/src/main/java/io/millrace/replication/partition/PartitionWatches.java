package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import org.jspecify.annotations.Nullable;

/** The watches of one partition. An intrusive list, so that growth of the partition allocates nothing. Guarded by the partition's lock. */
final class PartitionWatches {
    private @Nullable PartitionWatch first;

    boolean isEmpty() {
        return first == null;
    }

    void add(PartitionWatch watch, DelayedRequests owner) {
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
            watch = keepIf(watch, watch.isolation() != FetchIsolation.LOG_END || watch.advanced(end));
        }
    }

    /** Reports a new high watermark, and the last stable offset below it. */
    void committed(LogPosition highWatermark, LogPosition lastStable) {
        for (PartitionWatch watch = first; watch != null; ) {
            boolean goesOn = switch (watch.isolation()) {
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
            watch = keepIf(watch, watch.changed(endsWaits ? PartitionWatch.ENOUGH_BYTES : 0));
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
