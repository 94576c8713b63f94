package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import org.jspecify.annotations.Nullable;

/**
 * Delayed fetches of one partition. An intrusive list, so that growth of the partition allocates nothing. Guarded by
 * the partition's lock.
 */
final class DelayedFetches {
    private @Nullable DelayedFetchPartition first;

    boolean isEmpty() {
        return first == null;
    }

    void add(DelayedFetchPartition fetch) {
        fetch.next = first;
        if (first != null) {
            first.previous = fetch;
        }
        first = fetch;
        fetch.linked = true;
    }

    void remove(DelayedFetchPartition fetch) {
        if (!fetch.linked) {
            return;
        }
        if (fetch.previous == null) {
            first = fetch.next;
        } else {
            fetch.previous.next = fetch.next;
        }
        if (fetch.next != null) {
            fetch.next.previous = fetch.previous;
        }
        fetch.previous = null;
        fetch.next = null;
        fetch.linked = false;
    }

    /** Reports a new end of what fetches with this isolation may read. */
    void advanced(FetchIsolation isolation, LogPosition limit) {
        for (DelayedFetchPartition fetch = first; fetch != null; fetch = fetch.next) {
            if (fetch.isolation() == isolation) {
                fetch.advanced(limit);
            }
        }
    }

    void partitionChanged() {
        for (DelayedFetchPartition fetch = first; fetch != null; fetch = fetch.next) {
            fetch.partitionChanged();
        }
    }
}
