package io.millrace.replication.partition;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.storage.PartitionLog;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntToLongFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the followers of a partition that this broker leads. Their fetches may advance the high watermark, and cause
 * changes of the in-sync set. Has no followers while another broker leads. Safe for any thread.
 */
public final class InSyncReplicas {
    private final TopicIdPartition id;
    private final ReentrantLock lock;
    private final PartitionRole role;
    private final HighWatermarkTracker offsets;
    private final DelayedRequests requests;

    /** @param lock the partition's */
    InSyncReplicas(
            TopicIdPartition id,
            ReentrantLock lock,
            PartitionRole role,
            HighWatermarkTracker offsets,
            DelayedRequests requests) {
        this.id = id;
        this.lock = lock;
        this.role = role;
        this.offsets = offsets;
        this.requests = requests;
    }

    /**
     * Takes in the position of a follower whose log matches the leader's up to there. Returns NONE if it was accepted.
     */
    public Errors fetched(FollowerFetch fetch, long nowNanos) {
        lock.lock();
        try {
            LeaderState leader = role.leader();
            PartitionLog log = offsets.log();
            if (leader == null || log == null) {
                return Errors.NOT_LEADER_OR_FOLLOWER;
            }
            long highWatermark = offsets.highWatermark().offset();
            if (role.isTruncating() || !leader.fetched(fetch, log.end().offset(), highWatermark, nowNanos)) {
                return Errors.UNKNOWN_LEADER_EPOCH;
            }
            offsets.advance();
        } finally {
            lock.unlock();
        }
        requests.acknowledgeReached();
        return Errors.NONE;
    }

    /** Whether this broker leads, and a high watermark of its own includes all that earlier leaders may have committed. */
    public boolean coversEarlierLeaders(long highWatermark) {
        LeaderState leader = role.leader();
        return leader != null && highWatermark >= leader.epochStartOffset();
    }

    public boolean hasFollowers() {
        LeaderState leader = role.leader();
        return leader != null && leader.hasFollowers();
    }

    /** Whether only elapsed time can change the in-sync set: all replicas are in it, and no recovery is under way. */
    public boolean isComplete() {
        LeaderState leader = role.leader();
        return leader == null || leader.isInSyncSetComplete();
    }

    /**
     * Requires a new log start offset of every replica that joins the in-sync set, and sends it to the followers that
     * wait.
     */
    void logStartAdvanced(long logStartOffset) {
        lock.lock();
        try {
            LeaderState leader = role.leader();
            if (leader != null && leader.hasFollowers()) {
                leader.logStartAdvanced(logStartOffset);
            }
            requests.partitionChanged(hasFollowers());
        } finally {
            lock.unlock();
        }
    }

    /** See {@link LeaderState#lowWatermark}; -1 also if another broker leads. */
    long lowWatermark(long logStartOffset) {
        lock.lock();
        try {
            LeaderState leader = role.leader();
            return leader == null ? -1 : leader.lowWatermark(logStartOffset, role.minInSyncReplicas());
        } finally {
            lock.unlock();
        }
    }

    /** See {@link LeaderState#followersWith}. */
    public List<Integer> followersWith(long offset) {
        lock.lock();
        try {
            LeaderState leader = role.leader();
            return leader == null ? List.of() : leader.followersWith(offset);
        } finally {
            lock.unlock();
        }
    }

    /**
     * The change of the in-sync set to request from the controller; null if there is none. From this call on, the high
     * watermark also waits for the replicas to be added, until {@link #rejected} or the cluster image ends the change.
     */
    public @Nullable InSyncChange proposeChange(
            long nowNanos, IntToLongFunction lagMaxNanos, Map<Integer, BrokerRegistration> brokers) {
        InSyncChange change = null;
        lock.lock();
        try {
            LeaderState leader = role.leader();
            PartitionLog log = offsets.log();
            if (leader == null || log == null || role.isIncomplete()) {
                return null;
            }
            long required = Math.max(offsets.highWatermark().offset(), leader.epochStartOffset());
            List<InSyncReplica> next =
                    leader.nextInSyncSet(log.end().offset(), required, nowNanos, lagMaxNanos, brokers);
            if (next != null) {
                leader.proposed(next);
                change = new InSyncChange(
                        id.topicId(), id.partition(), leader.leaderEpoch(), leader.partitionEpoch(), next, false);
            }
            offsets.advance();
        } finally {
            lock.unlock();
        }
        requests.acknowledgeReached();
        return change;
    }

    /** The controller has rejected this change for good. */
    public void rejected(InSyncChange change) {
        lock.lock();
        try {
            LeaderState leader = role.leader();
            if (leader != null && leader.leaderEpoch() == change.leaderEpoch()) {
                leader.rejected(change.partitionEpoch());
                offsets.advance();
            }
        } finally {
            lock.unlock();
        }
        requests.acknowledgeReached();
    }
}
