package io.millrace.broker.api.fetch;

import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionWatch;
import io.millrace.storage.LogPosition;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects which partitions of a fetch or of a fetch session have changed since they were read. Partitions report from any thread, under
 * their own lock. The other methods are called by one thread at a time.
 *
 * <p>A watch ends with the first change between two fetches. So a session whose client has gone does not slow down appends.
 */
final class PartitionChanges {
    private final Queue<Watch> changed = new ConcurrentLinkedQueue<>();

    /** Null between fetches. */
    private volatile @Nullable FetchWait fetch;

    /** Watches one fetched partition. */
    final class Watch extends PartitionWatch {
        private final FetchedPartition requested;
        private volatile boolean queued;

        private Watch(FetchedPartition requested) {
            this.requested = requested;
        }

        /** Queues first: a fetch that begins meanwhile then finds the partition, or gets its bytes. */
        @Override
        protected boolean changed(int addedBytes) {
            if (!queued) {
                queued = true;
                changed.add(this);
            }
            FetchWait waiting = fetch;
            if (waiting != null && addedBytes > 0) {
                waiting.add(addedBytes);
            }
            return waiting != null;
        }
    }

    /** Reports growth to this fetch from now on. To be called before {@link #drain}. */
    void begin(FetchWait next) {
        fetch = next;
    }

    /** Stops reporting to the present fetch. If that still waits, it responds now. */
    void end() {
        FetchWait ended = fetch;
        fetch = null;
        if (ended != null) {
            ended.wake();
        }
    }

    /** See {@link PartitionWatch#start}. */
    LogPosition watch(FetchedPartition requested, Partition partition, FetchIsolation isolation, int maxBytes) {
        Watch watch = requested.watch();
        if (watch == null) {
            watch = new Watch(requested);
            requested.watch(watch);
        }
        return watch.start(partition, isolation, maxBytes);
    }

    /** Passes on each watched partition that has changed since the last call. */
    void drain(Consumer<FetchedPartition> partitions) {
        for (Watch watch = changed.poll(); watch != null; watch = changed.poll()) {
            watch.queued = false;
            if (watch.equals(watch.requested.watch())) {
                partitions.accept(watch.requested);
            }
        }
    }
}
