package io.millrace.replication.partition;

import io.millrace.metadata.MinInSyncDefault;
import io.millrace.metadata.PartitionImage;
import io.millrace.storage.LogAppend.Origin;
import org.apache.kafka.common.protocol.Errors;

/**
 * Leader and leader epoch of a partition as this broker knows them. Decides which requests and appends are allowed.
 * Immutable.
 *
 * @param brokerId this broker
 * @param image the partition in the cluster image
 * @param leaderSinceEpoch the leader epoch since which this broker has led without interruption. What it appended in
 *     earlier epochs may have been truncated
 */
public record LeaderAndEpoch(int brokerId, PartitionImage image, int leaderSinceEpoch) {
    /** Leader epoch of a request that names none (KIP-320). */
    static final int EPOCH_NOT_GIVEN = -1;

    /** For a partition that is new on this broker. */
    public LeaderAndEpoch(int brokerId, PartitionImage image) {
        this(brokerId, image, image.leaderEpoch());
    }

    LeaderAndEpoch next(PartitionImage changed) {
        boolean remainsLeader = isLeader() && changed.leader() == brokerId;
        return new LeaderAndEpoch(brokerId, changed, remainsLeader ? leaderSinceEpoch : changed.leaderEpoch());
    }

    boolean isLeader() {
        return image.leader() == brokerId;
    }

    int leaderEpoch() {
        return image.leaderEpoch();
    }

    /** NONE if this broker leads, and the request names the current leader epoch or none. */
    Errors check(int currentLeaderEpoch) {
        Errors error = checkEpoch(currentLeaderEpoch);
        return error == Errors.NONE && !isLeader() ? Errors.NOT_LEADER_OR_FOLLOWER : error;
    }

    Errors checkEpoch(int currentLeaderEpoch) {
        if (currentLeaderEpoch == EPOCH_NOT_GIVEN || currentLeaderEpoch == image.leaderEpoch()) {
            return Errors.NONE;
        }
        return currentLeaderEpoch < image.leaderEpoch() ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
    }

    /** Error for an append that is not in the log yet; NONE if it may be written. */
    Errors appendError(PartitionAppend append, int minInSyncReplicas) {
        if (append.origin() == Origin.REPLICATION) {
            return isLeader() || append.leaderEpoch() != leaderEpoch() ? Errors.FENCED_LEADER_EPOCH : Errors.NONE;
        }
        if (!isLeader()) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        return append.acks() == PartitionAppend.ACKS_ALL && !hasEnoughInSync(minInSyncReplicas)
                ? Errors.NOT_ENOUGH_REPLICAS
                : Errors.NONE;
    }

    /** Error for an append that is in the log; NONE if this broker can still acknowledge it. */
    Errors acknowledgementError(PartitionAppend append) {
        boolean valid =
                append.origin() == Origin.REPLICATION || (isLeader() && append.leaderEpoch() >= leaderSinceEpoch);
        return valid ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
    }

    boolean hasEnoughInSync(int minInSyncReplicas) {
        return hasEnoughInSync(image, minInSyncReplicas);
    }

    /** Whether acks=all is possible. A partition with fewer replicas than min.insync.replicas needs all of them. */
    static boolean hasEnoughInSync(PartitionImage image, int minInSyncReplicas) {
        return image.inSync().size()
                >= Math.min(
                        MinInSyncDefault.resolve(minInSyncReplicas, image),
                        image.replicas().size());
    }
}
