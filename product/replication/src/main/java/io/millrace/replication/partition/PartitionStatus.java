package io.millrace.replication.partition;

import org.apache.kafka.common.protocol.Errors;

/**
 * The state of a partition that requests are checked against. Any thread may use it, because it reads only the type of the role.
 *
 * @param logConfirmed see {@link LogConfirmation}
 * @param epochStartOffset as leader: the log end offset at the start of the leader epoch. An earlier leader may have committed
 *     records up to it
 * @param servesAsFollower whether this broker follows, and consumers may read here
 */
record PartitionStatus(
        LeaderAndEpoch leaderAndEpoch,
        PartitionRole role,
        boolean logOpen,
        boolean logConfirmed,
        boolean appendsPaused,
        long epochStartOffset,
        boolean servesAsFollower) {

    /** NONE, or the error of all requests. */
    Errors stopped() {
        return role instanceof PartitionRole.Stopped(Errors error) ? error : Errors.NONE;
    }

    /** Whether this broker is elected, but rejects requests because its log may lack records. */
    boolean isIncomplete() {
        return role instanceof PartitionRole.Comparing || role instanceof PartitionRole.BehindRemote;
    }

    /** See {@link Partition#check}. */
    Errors checkLeader(int currentLeaderEpoch) {
        if (role instanceof PartitionRole.Stopped(Errors error)) {
            return error;
        }
        Errors error = leaderAndEpoch.checkEpoch(currentLeaderEpoch);
        boolean serves = role instanceof PartitionRole.Leader || role instanceof PartitionRole.Opening;
        return error != Errors.NONE || serves ? error : Errors.NOT_LEADER_OR_FOLLOWER;
    }

    /** See {@link Partition#checkReplica}. */
    Errors checkReplica(int currentLeaderEpoch) {
        return servesAsFollower ? leaderAndEpoch.checkEpoch(currentLeaderEpoch) : checkLeader(currentLeaderEpoch);
    }
}
