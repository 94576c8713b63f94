package io.millrace.replication.partition;

import io.millrace.replication.comparison.FollowerLog;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The role of this broker for one partition. Only {@link PartitionStateMachine} uses the mutable parts of a role.
 *
 * <pre>
 *           elected           log open              compared                 restarted
 * Follower ---------> Opening ---------> Comparing ---------> BehindRemote ----------> Leader
 *    ^                                      ^                                            |
 *    |                                      +--- a follower has more committed records --+
 *    +--- from any role but Stopped: another broker leads, or none
 * </pre>
 *
 * <p>An elected broker skips the roles that its log does not need. Every role can end as Stopped.
 */
sealed interface PartitionRole {
    /**
     * Another broker leads, or none.
     *
     * @param atLeader the last report of this epoch's leader. Null without one, or if the log was confirmed before
     */
    record Follower(@Nullable CommittedRange atLeader) implements PartitionRole {}

    /** The cluster image names this broker as the leader. */
    sealed interface Elected extends PartitionRole {
        Followers followers();
    }

    /** Accepts requests, which open the log and are checked again then. So a start does not have to open all logs. */
    record Opening(Followers followers) implements Elected {}

    /** Rejects requests and commits nothing, until it has compared its log with those of its followers. */
    record Comparing(Followers followers, Comparison comparison) implements Elected {}

    /** Rejects requests, because its log lacks records that the object store has. The log has to restart behind them. */
    record BehindRemote(Followers followers) implements Elected {}

    /**
     * Serves requests.
     *
     * @param deletions the DeleteRecords requests that wait for the low watermark (KIP-107)
     */
    record Leader(Followers followers, List<DelayedDeletion> deletions) implements Elected {}

    /** This broker no longer hosts the partition, or its log directory is offline. All requests fail with the error. */
    record Stopped(Errors error) implements PartitionRole {}

    /** All committed records of a leader. */
    record CommittedRange(long startOffset, long endOffset) {}

    /** A DeleteRecords request. */
    interface DelayedDeletion {
        long offset();

        /** Whether it has timed out. */
        boolean isAbandoned();

        void complete(long lowWatermark);

        void fail(Errors error);
    }

    /** The comparison of logs in one leader epoch. */
    final class Comparison {
        /** By broker id. */
        final Map<Integer, FollowerLog> reports = new TreeMap<>();

        /** Null before the first check. */
        @Nullable
        Long startNanos;

        /** Whether an operator has ended the wait for other brokers. */
        boolean forced;

        /** Whether a verdict is being applied to the log. */
        boolean changesLog;

        /** Whether a follower has shown more committed records since that verdict. */
        boolean isVerdictOutdated;

        /** The brokers that the last verdict waits for. */
        List<Integer> awaited = List.of();
    }
}
