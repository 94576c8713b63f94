package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.protocol.Errors;

/**
 * Changes the role of this broker for one partition, and runs what only a follower may do: truncating the log and
 * taking over the leader's high watermark. Safe for any thread.
 *
 * @param lock the partition's
 */
record RoleChanges(
        ReentrantLock lock,
        PartitionRole role,
        HighWatermarkTracker offsets,
        DelayedRequests requests,
        LogConfirmation confirmation) {

    /** Takes over a new state of the partition. Appends that wait fail if this broker no longer leads. */
    void change(LeaderAndEpoch next, int minInSyncReplicas) {
        List<PartitionAppend> failed = List.of();
        lock.lock();
        try {
            boolean wasLeader = role.leaderAndEpoch().isLeader();
            // Appends read the role without the lock, so they must be held back before it is published.
            if (next.isLeader()) {
                compareWithRemote(next);
            }
            confirmation.update(next);
            requests.partitionChanged(role.change(next, minInSyncReplicas));
            if (!next.isLeader()) {
                role.behindRemote(false);
                role.comparing(false);
            }
            LeaderState leader = role.leader();
            PartitionLog open = offsets.log();
            if (leader != null) {
                leader.update(next.image());
                if (open != null) {
                    leader.startsAt(open.end().offset(), open.logStartOffset());
                }
            } else if (wasLeader) {
                failed = requests.removeProduces();
            }
            offsets.advance();
        } finally {
            lock.unlock();
        }
        failed.forEach(append -> append.fail(Errors.NOT_LEADER_OR_FOLLOWER));
        requests.acknowledgeReached();
    }

    /** Takes in a log that has just been opened. */
    void opened(PartitionLog log) {
        lock.lock();
        try {
            offsets.opened(log);
            confirmation.update(role.leaderAndEpoch());
            compareWithRemote(role.leaderAndEpoch());
        } finally {
            lock.unlock();
        }
    }

    /** To be called when the remote range of the log may have changed. */
    void compareWithRemote() {
        lock.lock();
        try {
            compareWithRemote(role.leaderAndEpoch());
        } finally {
            lock.unlock();
        }
    }

    private void compareWithRemote(LeaderAndEpoch current) {
        PartitionLog open = offsets.log();
        role.behindRemote(current.isLeader()
                && open != null
                && RemoteHistory.range(open).endOffset() > 0
                && RemoteHistory.isMissingFrom(open, current.image().recovery().recovering()));
    }

    void endComparisonStep(LogConfirmation.Step step, boolean succeeded) {
        lock.lock();
        try {
            LeaderState leader = role.leader();
            if (leader != null && role.isComparing()) {
                leader.truncatedTo(step.log().end().offset());
                leader.logStartAdvanced(step.log().logStartOffset());
            }
            confirmation.endStep(step, succeeded);
            offsets.advance();
        } finally {
            lock.unlock();
        }
        requests.acknowledgeReached();
    }

    /** Ends every role: waiting and later appends fail with this error. */
    void stop(Errors error) {
        List<PartitionAppend> failed;
        lock.lock();
        try {
            role.stop(error);
            confirmation.update(role.leaderAndEpoch());
            failed = requests.removeProduces();
            requests.partitionChanged(true);
        } finally {
            lock.unlock();
        }
        failed.forEach(append -> append.fail(error));
        confirmation.announce();
    }

    /**
     * Runs an action before the log is truncated, if this broker follows or leads with an incomplete log under this leader epoch;
     * otherwise returns false. Should this broker be elected before {@link #endTruncation}, it commits nothing and accepts no follower's
     * offset until then: the followers could count records that it is about to lose.
     */
    boolean beginTruncation(int leaderEpoch, Runnable action) {
        lock.lock();
        try {
            boolean isAllowed = role.mayTruncate(leaderEpoch);
            if (isAllowed) {
                role.truncationStarted();
                action.run();
            }
            return isAllowed;
        } finally {
            lock.unlock();
        }
    }

    void endTruncation() {
        lock.lock();
        try {
            role.truncationEnded();
            confirmation.update(role.leaderAndEpoch());
            compareWithRemote(role.leaderAndEpoch());
            offsets.advance();
        } finally {
            lock.unlock();
        }
        requests.acknowledgeReached();
    }

    /** Fails all waiting appends, since their records may be among those that the log has lost. */
    void truncated(LogPosition end) {
        List<PartitionAppend> failed;
        lock.lock();
        try {
            LeaderState leader = role.leader();
            if (leader != null) {
                leader.truncatedTo(end.offset());
            }
            offsets.truncated(end);
            failed = requests.removeProduces();
        } finally {
            lock.unlock();
        }
        failed.forEach(append -> append.fail(Errors.NOT_LEADER_OR_FOLLOWER));
    }

    /** Takes over the leader's high watermark, if this broker still follows under this leader epoch. */
    void follow(int leaderEpoch, long leaderHighWatermark) {
        lock.lock();
        try {
            if (role.isFollowing(leaderEpoch)) {
                offsets.follow(leaderHighWatermark);
            }
        } finally {
            lock.unlock();
        }
    }
}
