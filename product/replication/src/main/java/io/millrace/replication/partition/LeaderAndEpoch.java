package io.millrace.replication.partition;

import io.millrace.metadata.PartitionImage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Leader and leader epoch of a partition as this broker knows them. Immutable.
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

    boolean isInSync() {
        return image.inSync().contains(brokerId);
    }

    /** Whether this broker leads, and has done so without interruption since a leader epoch. */
    boolean hasLedSince(int leaderEpoch) {
        return isLeader() && leaderEpoch >= leaderSinceEpoch;
    }

    /** NONE if the request names the current leader epoch or none. */
    Errors checkEpoch(int currentLeaderEpoch) {
        if (currentLeaderEpoch == EPOCH_NOT_GIVEN || currentLeaderEpoch == image.leaderEpoch()) {
            return Errors.NONE;
        }
        return currentLeaderEpoch < image.leaderEpoch() ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
    }
}
