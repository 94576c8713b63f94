package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Queue of the produce and fetch requests that wait for a partition: for durable or committed records, or for new ones
 * to read. Safe for any thread: the partition's lock guards it, and is released before an append is completed.
 */
final class DelayedRequests {
    private final ReentrantLock lock;
    private final PartitionRole role;
    private final HighWatermarkTracker offsets;
    private final PartitionWatches watches;
    private final DelayedProduces durableProduces = new DelayedProduces();
    private final DelayedProduces committedProduces = new DelayedProduces();

    /** @param lock the partition's */
    DelayedRequests(ReentrantLock lock, PartitionRole role, HighWatermarkTracker offsets, PartitionWatches watches) {
        this.lock = lock;
        this.role = role;
        this.offsets = offsets;
        this.watches = watches;
    }

    /** Completes an append that is in the log, as soon as its acks setting is satisfied. */
    void awaitAcknowledgement(PartitionAppend append) {
        Errors error;
        lock.lock();
        try {
            boolean all = append.acks() == PartitionAppend.ACKS_ALL;
            long reached = all ? offsets.highWatermark().offset() : offsets.durableOffset();
            error = role.acknowledgementError(append);
            if (error == Errors.NONE && reached < append.endOffset()) {
                (all ? committedProduces : durableProduces).add(append);
                return;
            }
        } finally {
            lock.unlock();
        }
        if (error == Errors.NONE) {
            append.acknowledge();
        } else {
            append.fail(error);
        }
    }

    /**
     * Acknowledges the appends whose offsets are durable or committed. Call it without the lock, after an offset may
     * have advanced.
     */
    void acknowledgeReached() {
        PartitionAppend reached = pollReached();
        while (reached != null) {
            reached.acknowledge();
            reached = pollReached();
        }
    }

    private @Nullable PartitionAppend pollReached() {
        lock.lock();
        try {
            PartitionAppend durable = durableProduces.poll(offsets.durableOffset());
            return durable != null
                    ? durable
                    : committedProduces.poll(offsets.highWatermark().offset());
        } finally {
            lock.unlock();
        }
    }

    /** Fails the appends with acks=all that have timed out. Their records stay in the log. */
    void expire(long nowNanos) {
        List<PartitionAppend> expired;
        Errors error;
        lock.lock();
        try {
            expired = committedProduces.removeExpired(nowNanos);
            error = role.timeoutError();
        } finally {
            lock.unlock();
        }
        expired.forEach(append -> append.fail(error));
    }

    /** Removes all waiting appends. The caller holds the lock, and completes them after releasing it. */
    List<PartitionAppend> removeProduces() {
        List<PartitionAppend> all = new ArrayList<>(durableProduces.removeAll());
        all.addAll(committedProduces.removeAll());
        return all;
    }

    /** See {@link PartitionWatch#start}. */
    LogPosition add(PartitionWatch watch, FetchIsolation isolation, int maxBytes) {
        lock.lock();
        try {
            LogPosition limit = offsets.limit(isolation);
            watch.startedAt(isolation, limit, maxBytes);
            boolean notLeader = isolation == FetchIsolation.LOG_END && role.leader() == null;
            if (role.stopped() == Errors.NONE && !notLeader) {
                watches.add(watch, this);
            } else {
                watches.remove(watch);
                watch.changed(PartitionWatch.ENOUGH_BYTES);
            }
            return limit;
        } finally {
            lock.unlock();
        }
    }

    void remove(PartitionWatch watch) {
        lock.lock();
        try {
            watches.remove(watch);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Reports a change of the partition's state or log start offset to fetches. The caller holds the lock.
     *
     * @param endsWaits whether the fetches that wait respond now
     */
    void partitionChanged(boolean endsWaits) {
        watches.changed(endsWaits);
        if (role.stopped() != Errors.NONE) {
            watches.clear();
        }
    }
}
