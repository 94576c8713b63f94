package io.millrace.replication.follower;

import io.millrace.replication.follower.FollowerEvent.Responded;
import java.nio.ByteBuffer;
import java.util.Optional;

/** An output of {@link FollowerStateMachine}. The effects of one event are executed in their order. */
sealed interface FollowerEffect {
    /** Takes time, and is answered with {@link FollowerEvent.Succeeded} or {@link FollowerEvent.Failed}. */
    sealed interface Operation extends FollowerEffect {}

    /** Does not depend on the records of a response. Overtaken fetches and checks of the contact have no other effects. */
    sealed interface Notice extends FollowerEffect {}

    // ---- fetches

    /** The next fetch has the present position of the log. */
    record ReportPosition() implements FollowerEffect {}

    /** The same, and that fetch does not wait for other partitions. */
    record FetchNow() implements FollowerEffect {}

    /** The leader has more records, so the next fetch does not wait until the last ones are durable. */
    record FetchBeforeFlush() implements FollowerEffect {}

    /** The next fetch starts another session, whose first response contains all partitions. */
    record RenewSession() implements Notice {}

    /** Leaves the partition out of fetches until {@link FetchNow}. */
    record Pause() implements FollowerEffect {}

    record RetryLater(String cause, int earlierFailures) implements FollowerEffect {}

    /** Fetches again after some seconds. */
    record WaitForSpace() implements FollowerEffect {}

    /**
     * Asks the leader to check its log from an offset on.
     *
     * @param corruption empty if the batches are only unusual
     */
    record CheckAtLeader(long offset, Optional<String> corruption) implements Operation {}

    // ---- the partition

    /** The log is empty, and gets the leader's records from their start. */
    record StartCopy() implements FollowerEffect {}

    /** These are all committed records of the leader, which has found no divergence in this log. */
    record NoteCommitted(long startOffset, long endOffset) implements FollowerEffect {}

    record FollowHighWatermark(long offset) implements Notice {}

    /** Tells the partition whether the leader still serves this replica. */
    record NoteContact(boolean hasContact) implements Notice {}

    // ---- the log

    /** Asks for {@link FollowerEvent.AgeChecked}, which may need a read from disk. */
    record CheckAge(Responded responded, ByteBuffer batches) implements FollowerEffect {}

    /**
     * Counts the batches towards a quota, and appends them. {@link FollowerEvent.ThrottlingEnded} and {@link FollowerEvent.AppendWritten}
     * follow, and after the latter the outcome.
     *
     * @param offset at which the log must end
     */
    record Append(ByteBuffer batches, long offset, long leaderHighWatermark) implements FollowerEffect {}

    /**
     * Lets the log end at the offset of an append, and then appends without a quota.
     *
     * @param restarts whether that offset is before the log start
     */
    record RewindAndAppend(Append append, boolean restarts) implements Operation {}

    /** Removes the records from an offset on, which the leader does not have. */
    record Truncate(long offset, Optional<Keep> keep) implements Operation {}

    /** Removes all records, and continues at an offset. */
    record Restart(long offset, Optional<Keep> keep) implements Operation {}

    /** Removes all records, and continues at the end of the remote ones (KIP-1023). */
    record SkipRemote(Optional<Keep> keep) implements Operation {}

    /** Deletes the records that the leader has deleted. */
    record AdvanceLogStart(long offset) implements Operation {}

    /** Committed records that are copied aside before they are removed. */
    record Keep(long fromOffset, RecordKeeper.Reason reason) {}
}
