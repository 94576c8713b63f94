package io.millrace.queues.share;

import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.GrowthWatch;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/**
 * The fetches that wait for records of one share-partition, in order. New or released records wake one of them at a time, so thousands of
 * waiting members cost nothing. Guarded by the lock of the share-partition.
 */
final class WaitingFetches {
    private final SequencedSet<ShareFetchWaiter> waiters = new LinkedHashSet<>();
    private final Partition partition;
    private final Runnable onGrowth;
    private @Nullable GrowthWatch growth;

    /** @param onGrowth must not block, and leads to a call of {@link #stopWatching} */
    WaitingFetches(Partition partition, Runnable onGrowth) {
        this.partition = partition;
        this.onGrowth = onGrowth;
    }

    void add(ShareFetchWaiter waiter) {
        waiters.add(waiter);
    }

    boolean remove(ShareFetchWaiter waiter) {
        return waiters.remove(waiter);
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    void wakeOne() {
        while (!waiters.isEmpty()) {
            if (waiters.removeFirst().wake()) {
                return;
            }
        }
    }

    void wakeAll() {
        List<ShareFetchWaiter> all = List.copyOf(waiters);
        waiters.clear();
        all.forEach(ShareFetchWaiter::wake);
    }

    void watchBehind(LogPosition limit, IsolationLevel isolation) {
        if (growth == null) {
            growth = new GrowthWatch(partition, onGrowth);
            growth.startBehind(limit, FetchIsolation.of(isolation));
        }
    }

    void stopWatching() {
        if (growth != null) {
            growth.stop();
            growth = null;
        }
    }
}
