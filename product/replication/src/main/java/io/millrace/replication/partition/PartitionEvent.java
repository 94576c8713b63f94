package io.millrace.replication.partition;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.PartitionImage;
import io.millrace.replication.comparison.FollowerLog;
import io.millrace.replication.comparison.Verdict;
import io.millrace.replication.partition.PartitionRole.CommittedRange;
import io.millrace.replication.partition.PartitionRole.DelayedDeletion;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogView;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;
import org.apache.kafka.common.protocol.Errors;

/** An input of {@link PartitionStateMachine}. A time is that of the monotonic clock, and brokers are all those of the cluster. */
sealed interface PartitionEvent {
    // ---- the cluster image

    /** The partition has a new state or configuration. */
    record ImageChanged(PartitionImage image, int minInSyncReplicas) implements PartitionEvent {}

    /** The log may be from an earlier run of the broker. Comes before the log is opened. */
    record FoundOnDisk() implements PartitionEvent {}

    record StopRequested(Errors error) implements PartitionEvent {}

    // ---- appends

    record AppendRequested(PartitionAppend append) implements PartitionEvent {}

    /** The log has the records of the append, or had them before. */
    record AppendWritten(PartitionAppend append) implements PartitionEvent {}

    /** Appends have to wait until {@link AppendsResumed} has come as often. */
    record AppendsPaused() implements PartitionEvent {}

    /** An append that does not wait during a pause. The log is open. */
    record UrgentAppendRequested(PartitionAppend append) implements PartitionEvent {}

    /** An attempt to write the transaction markers that a restored topic has missed is over. Comes before its pause ends. */
    record MissedMarkersAttempted(boolean areWritten) implements PartitionEvent {}

    record AppendsResumed() implements PartitionEvent {}

    /** Answers {@link PartitionEffect.ConfirmQueueWritten}. */
    record QueueWritten() implements PartitionEvent {}

    record TimeoutsChecked(long nowNanos) implements PartitionEvent {}

    // ---- the log

    record LogOpened(LogView log) implements PartitionEvent {}

    record LogOpenFailed(Errors error) implements PartitionEvent {}

    record LogGrew(LogPosition end) implements PartitionEvent {}

    record LogDurable(LogPosition end) implements PartitionEvent {}

    /** Asks for permission to truncate the log. Unless that is refused, {@link TruncationEnded} follows. */
    record TruncationRequested(int leaderEpoch) implements PartitionEvent {}

    /** The log has a new end, up to which it is durable. */
    record LogTruncated(LogPosition end) implements PartitionEvent {}

    /** The truncation has succeeded or failed. */
    record TruncationEnded() implements PartitionEvent {}

    /** The log is about to get a new start offset. {@link LogStartAdvanced} follows. */
    record LogStartAdvancing() implements PartitionEvent {}

    /** The new start offset is durable, or the change has failed. */
    record LogStartAdvanced() implements PartitionEvent {}

    // ---- as leader

    /** A follower has fetched, and its log matches the leader's up to its position. May be refused. */
    record FollowerFetched(FollowerFetch fetch, long nowNanos) implements PartitionEvent {}

    /**
     * The in-sync replicas are checked.
     *
     * @param lastRoundNanos the last periodic check before this one, which an idle partition has missed
     * @param lagMaxNanos by broker id
     * @param demoted ids of the brokers that are in sync only if they are needed
     */
    record InSyncChecked(
            long nowNanos,
            long lastRoundNanos,
            IntToLongFunction lagMaxNanos,
            Map<Integer, BrokerRegistration> brokers,
            Set<Integer> demoted)
            implements PartitionEvent {}

    /** The controller has rejected a proposal for good. */
    record InSyncRejected(int leaderEpoch, int partitionEpoch) implements PartitionEvent {}

    /** This log has deleted the records before an offset for a request. */
    record RecordsDeleted(long logStartOffset, DelayedDeletion request) implements PartitionEvent {}

    // ---- the comparison of logs

    /** A follower has sent the summary of its log. If that is refused, the follower must not be told to truncate. */
    record FollowerReported(
            int leaderEpoch, FollowerLog follower, Map<Integer, BrokerRegistration> brokers, boolean uncleanElections)
            implements PartitionEvent {}

    record ComparisonChecked(
            long nowNanos, long timeoutNanos, Map<Integer, BrokerRegistration> brokers, boolean uncleanElections)
            implements PartitionEvent {}

    /** An operator accepts the loss of the records that only absent brokers may have. */
    record ComparisonForced() implements PartitionEvent {}

    /** The change of the log that a verdict required has ended. */
    record VerdictApplied(int leaderEpoch, Verdict verdict, boolean succeeded) implements PartitionEvent {}

    // ---- as follower

    record LeaderHighWatermark(int leaderEpoch, long offset) implements PartitionEvent {}

    /** The leader has found no divergence in this log, and knows all committed records. */
    record LeaderCommitted(int leaderEpoch, CommittedRange range) implements PartitionEvent {}

    /** The leader has not served this follower for some time, or does so again. */
    record ContactNoted(int leaderEpoch, boolean hasContact) implements PartitionEvent {}

    /** The log is empty, and gets the leader's records from their start. */
    record CopyStarted() implements PartitionEvent {}
}
