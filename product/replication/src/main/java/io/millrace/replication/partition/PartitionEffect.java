package io.millrace.replication.partition;

import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.PartitionImage;
import io.millrace.replication.comparison.Verdict;
import io.millrace.replication.partition.PartitionRole.DelayedDeletion;
import io.millrace.storage.LogPosition;
import org.apache.kafka.common.protocol.Errors;

/** An output of {@link PartitionStateMachine}. The effects of one event are executed in their order. */
sealed interface PartitionEffect {
    /** Executed before the next event, so that readers see changes in order. It must not block, or cause an event. */
    sealed interface Immediate extends PartitionEffect {}

    /** Executed after the immediate effects, while further events may come in. */
    sealed interface Deferred extends PartitionEffect {}

    // ---- readers

    /** Followers can read up to here. */
    record AnnounceLogEnd(LogPosition end) implements Immediate {}

    /** The log and the consumers get a new high watermark. */
    record Commit(LogPosition highWatermark) implements Immediate {}

    /**
     * The state of the partition or its log start offset has changed.
     *
     * @param endsWaits whether the fetches that wait respond now
     */
    record AnnounceChange(boolean endsWaits) implements Immediate {}

    /** The log was truncated below the high watermark. */
    record WarnOfLostRecords(long endOffset, long highWatermark) implements Immediate {}

    // ---- responses

    /** The event was a request, and has failed. */
    record Refuse(Errors error) implements PartitionEffect {}

    /** Fails an append that the log has not got. */
    record Reject(PartitionAppend append, Errors error) implements Deferred {}

    record Acknowledge(PartitionAppend append) implements Deferred {}

    /** Fails an append whose records are in the log. They may still be committed. */
    record Fail(PartitionAppend append, Errors error) implements Deferred {}

    record CompleteDeletion(DelayedDeletion request, long lowWatermark) implements Deferred {}

    record FailDeletion(DelayedDeletion request, Errors error) implements Deferred {}

    /** A comparison or a pause of appends has ended. Whoever waits for that may go on. */
    record EndWaits() implements Deferred {}

    // ---- the log

    /** Opens the log, unless that has begun. */
    record OpenLog() implements Deferred {}

    /** Makes the log reject appends of earlier leader epochs. */
    record Fence(int leaderEpoch) implements Deferred {}

    record Write(PartitionAppend append, int leaderEpoch) implements Deferred {}

    /** Asks for {@link PartitionEvent.QueueWritten} after the writes before it. New appends wait until then, so that none overtakes. */
    record ConfirmQueueWritten() implements PartitionEffect {}

    /** The log is complete again. */
    record ForgetLostEnd() implements Deferred {}

    // ---- other parts of the broker

    record ProposeInSync(InSyncChange change) implements Deferred {}

    /** Asks for {@link PartitionEvent.ComparisonChecked} at intervals, as long as the role is Comparing. */
    record StartComparison() implements Deferred {}

    /** A verdict that changes the log is answered with {@link PartitionEvent.VerdictApplied}. */
    record ApplyVerdict(Verdict verdict, PartitionImage image) implements Deferred {}

    /** Restarts the log at the end of the remote records. */
    record CatchUpWithRemote() implements Deferred {}
}
