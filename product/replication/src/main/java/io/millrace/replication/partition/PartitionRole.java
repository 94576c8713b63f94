package io.millrace.replication.partition;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Role of this broker for one partition: leader, follower, or none after the partition was stopped. Any thread may read
 * it; it changes under the partition's lock.
 */
final class PartitionRole {
    private volatile LeaderAndEpoch leaderAndEpoch;
    private volatile int minInSyncReplicas;
    /** Null while another broker leads. */
    private volatile @Nullable LeaderState leader;

    private volatile Errors stopped = Errors.NONE;
    private volatile boolean behindRemote;
    private volatile boolean comparing;
    private int truncations;

    PartitionRole(LeaderAndEpoch leaderAndEpoch, int minInSyncReplicas) {
        this.leaderAndEpoch = leaderAndEpoch;
        this.minInSyncReplicas = minInSyncReplicas;
        this.leader = leaderAndEpoch.isLeader() ? new LeaderState(leaderAndEpoch) : null;
    }

    LeaderAndEpoch leaderAndEpoch() {
        return leaderAndEpoch;
    }

    int minInSyncReplicas() {
        return minInSyncReplicas;
    }

    /** The leader's view of its followers; null while another broker leads. */
    @Nullable
    LeaderState leader() {
        return leader;
    }

    /**
     * NONE while this broker hosts the partition and its log directory is online; otherwise the error for all requests.
     */
    Errors stopped() {
        return stopped;
    }

    void stop(Errors error) {
        stopped = error;
    }

    /** Takes over a new state of the partition. Returns whether the leader epoch has changed. */
    boolean change(LeaderAndEpoch next, int newMinInSyncReplicas) {
        boolean newEpoch = next.leaderEpoch() != leaderAndEpoch.leaderEpoch();
        leaderAndEpoch = next;
        minInSyncReplicas = newMinInSyncReplicas;
        if (newEpoch) {
            leader = next.isLeader() ? new LeaderState(next) : null;
        }
        return newEpoch;
    }

    /** See {@link Partition#isBehindRemote}. */
    boolean isBehindRemote() {
        return behindRemote && !comparing && stopped == Errors.NONE;
    }

    void behindRemote(boolean isBehind) {
        behindRemote = isBehind;
    }

    /** See {@link LogConfirmation}. */
    boolean isComparing() {
        return comparing;
    }

    void comparing(boolean isComparing) {
        comparing = isComparing;
    }

    /** Whether this broker leads, but rejects requests because its log may lack records. */
    boolean isIncomplete() {
        return comparing || isBehindRemote();
    }

    /** Whether the log may be truncated under this leader epoch. */
    boolean mayTruncate(int leaderEpoch) {
        return isFollowing(leaderEpoch) || (isIncomplete() && leaderAndEpoch.leaderEpoch() == leaderEpoch);
    }

    boolean isFollowing(int leaderEpoch) {
        return leader == null && stopped == Errors.NONE && leaderAndEpoch.leaderEpoch() == leaderEpoch;
    }

    /** Error for an append that is in the log; NONE if this broker can still acknowledge it. */
    Errors acknowledgementError(PartitionAppend append) {
        return stopped == Errors.NONE ? leaderAndEpoch.acknowledgementError(append) : stopped;
    }

    /** Error for an append with acks=all that has timed out. */
    Errors timeoutError() {
        return leaderAndEpoch.hasEnoughInSync(minInSyncReplicas)
                ? Errors.REQUEST_TIMED_OUT
                : Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
    }

    void truncationStarted() {
        truncations++;
    }

    void truncationEnded() {
        truncations--;
    }

    /**
     * Whether the log is being truncated. Until that ends, a leader commits nothing and accepts no follower's offset.
     */
    boolean isTruncating() {
        return truncations > 0;
    }
}
