package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the durable end offset and the high watermark of one partition, and reports growth to its watches. Any
 * thread may read the offsets; they change under the partition's lock.
 */
final class HighWatermarkTracker {
    private static final Logger LOG = LoggerFactory.getLogger(HighWatermarkTracker.class);
    static final LogPosition START = new LogPosition(0, 0, 0);

    private final TopicIdPartition id;
    private final ReentrantLock lock;
    private final PartitionRole role;
    private final PartitionWatches watches;
    private final RecentOffsets recentEnds = new RecentOffsets();
    private volatile LogPosition highWatermark = START;
    private volatile @Nullable PartitionLog log;
    private LogPosition durableEnd = START;

    /** @param lock the partition's */
    HighWatermarkTracker(TopicIdPartition id, ReentrantLock lock, PartitionRole role, PartitionWatches watches) {
        this.id = id;
        this.lock = lock;
        this.role = role;
        this.watches = watches;
    }

    /** Null until the log is open. */
    @Nullable
    PartitionLog log() {
        return log;
    }

    LogPosition highWatermark() {
        return highWatermark;
    }

    /** Read under the partition's lock. */
    long durableOffset() {
        return durableEnd.offset();
    }

    /** See {@link Partition#isBehindEarlierLeader}. */
    boolean isBehindEarlierLeader() {
        LeaderState leader = role.leader();
        return leader != null && highWatermark.offset() < leader.epochStartOffset();
    }

    /** The end of what a fetch may read. A log that is not open has nothing to read. */
    LogPosition limit(FetchIsolation isolation) {
        PartitionLog open = log;
        LogPosition committed = highWatermark;
        return switch (isolation) {
            case LOG_END -> open == null ? START : open.end();
            case HIGH_WATERMARK -> committed;
            case TXN_COMMITTED -> open == null ? committed : open.stableBefore(committed);
        };
    }

    /** Starts with the high watermark that the log has stored, which is a lower bound. */
    void opened(PartitionLog opened) {
        lock.lock();
        try {
            log = opened;
            LogPosition end = opened.end();
            recentEnds.add(end);
            // Only committed records are ever deleted or evicted.
            long committed = Math.max(opened.committed(), opened.localStartOffset());
            highWatermark = recentEnds.find(Math.min(committed, end.offset()));
            LeaderState leader = role.leader();
            if (leader != null) {
                leader.startsAt(end.offset(), opened.logStartOffset());
            }
        } finally {
            lock.unlock();
        }
    }

    /** Reports a new log end offset. Only followers may read up to it. */
    void appended(LogPosition end) {
        LeaderState leader = role.leader();
        if (leader != null && !leader.hasFollowers()) {
            return;
        }
        lock.lock();
        try {
            recentEnds.add(end);
            watches.appended(end);
        } finally {
            lock.unlock();
        }
    }

    void durable(LogPosition end) {
        lock.lock();
        try {
            durableEnd = end;
            advance();
        } finally {
            lock.unlock();
        }
    }

    // ---- called under the partition's lock

    void truncated(LogPosition end) {
        recentEnds.clear();
        durableEnd = end;
        if (highWatermark.offset() > end.offset()) {
            LOG.warn(
                    "{}: the log was truncated to offset {}, below the high watermark {}",
                    id,
                    end.offset(),
                    highWatermark.offset());
            highWatermark = end;
        }
        PartitionLog open = log;
        if (open != null && open.localStartOffset() == end.offset()) {
            highWatermark = end; // only committed records are deleted or evicted
        }
        watches.changed(false);
    }

    /** Advances the high watermark if this broker leads and the in-sync replicas have more durable records. */
    void advance() {
        LeaderState leader = role.leader();
        if (leader != null && log != null && !role.isTruncating() && !role.isComparing()) {
            long committed =
                    leader.highWatermark(highWatermark.offset(), durableEnd.offset(), role.minInSyncReplicas());
            advanceTo(committed == durableEnd.offset() ? durableEnd : recentEnds.find(committed));
        }
    }

    /** Takes over the leader's high watermark, limited to the end of this log. */
    void follow(long leaderHighWatermark) {
        PartitionLog open = log;
        if (open != null) {
            LogPosition end = open.end();
            advanceTo(leaderHighWatermark >= end.offset() ? end : recentEnds.find(leaderHighWatermark));
        }
    }

    private void advanceTo(LogPosition committed) {
        PartitionLog open = log;
        if (committed.offset() <= highWatermark.offset() || open == null) {
            return;
        }
        highWatermark = committed;
        open.committed(committed.offset());
        if (!watches.isEmpty()) {
            watches.committed(committed, open.stableBefore(committed));
        }
    }
}
