package io.millrace.replication.follower;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.follower.FollowerEffect.AdvanceLogStart;
import io.millrace.replication.follower.FollowerEffect.Append;
import io.millrace.replication.follower.FollowerEffect.CheckAge;
import io.millrace.replication.follower.FollowerEffect.CheckAtLeader;
import io.millrace.replication.follower.FollowerEffect.FetchBeforeFlush;
import io.millrace.replication.follower.FollowerEffect.FetchNow;
import io.millrace.replication.follower.FollowerEffect.FollowHighWatermark;
import io.millrace.replication.follower.FollowerEffect.Keep;
import io.millrace.replication.follower.FollowerEffect.NoteCommitted;
import io.millrace.replication.follower.FollowerEffect.NoteContact;
import io.millrace.replication.follower.FollowerEffect.Operation;
import io.millrace.replication.follower.FollowerEffect.Pause;
import io.millrace.replication.follower.FollowerEffect.RenewSession;
import io.millrace.replication.follower.FollowerEffect.ReportPosition;
import io.millrace.replication.follower.FollowerEffect.Restart;
import io.millrace.replication.follower.FollowerEffect.RetryLater;
import io.millrace.replication.follower.FollowerEffect.RewindAndAppend;
import io.millrace.replication.follower.FollowerEffect.SkipRemote;
import io.millrace.replication.follower.FollowerEffect.StartCopy;
import io.millrace.replication.follower.FollowerEffect.Truncate;
import io.millrace.replication.follower.FollowerEffect.WaitForSpace;
import io.millrace.replication.follower.FollowerEvent.AgeChecked;
import io.millrace.replication.follower.FollowerEvent.AppendDurable;
import io.millrace.replication.follower.FollowerEvent.AppendFailed;
import io.millrace.replication.follower.FollowerEvent.AppendWritten;
import io.millrace.replication.follower.FollowerEvent.ContactChecked;
import io.millrace.replication.follower.FollowerEvent.Failed;
import io.millrace.replication.follower.FollowerEvent.Overtaken;
import io.millrace.replication.follower.FollowerEvent.Requested;
import io.millrace.replication.follower.FollowerEvent.Responded;
import io.millrace.replication.follower.FollowerEvent.Succeeded;
import io.millrace.replication.follower.FollowerEvent.ThrottlingEnded;
import io.millrace.replication.partition.RemoteHistory;
import io.millrace.storage.LogView;
import io.millrace.storage.PartitionLog.EpochEnd;
import io.millrace.storage.Tiering.RemoteRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Makes all decisions of a follower about one partition in one leader epoch: what it appends, where it truncates, and when it fetches again. An
 * event goes in, and effects come out. It has no lock, thread, clock or I/O, and only reads the offsets of its log. Not thread-safe.
 *
 * <ul>
 *   <li>Only a response that continues the log is used.
 *   <li>Committed records that the leader lacks are copied aside before they are removed.
 *   <li>A batch whose header does not fit the log is stored only after the leader has checked it.
 *   <li>The leader sends each high watermark once, so that of an overtaken fetch counts, too.
 * </ul>
 */
final class FollowerStateMachine {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    private static final long NONE = -1;

    /** The contact is lost at this many checks in a row without it. A count, unlike a time, ignores a pause of this broker. */
    private static final int MISSED_CHECKS_MAX = 5;

    /** By this check, a leader that responds should have served the partition. */
    private static final int MISSED_CHECKS_BEFORE_RENEWAL = 2;

    private final int leaderEpoch;

    /** The last request. Retention and the remote range raise the log's start without a request. */
    private Requested request = new Requested(NONE, 0);

    /** The last fetch offset from which the leader has checked its log. */
    private long checkedOffset = NONE;

    /** The leader's log start offset that is being applied here. */
    private long pendingLogStart;

    private boolean isAccepted;
    private boolean isWriting;
    private boolean isThrottled;

    /** Set if the object store has failed for an empty log. The leader may have all records itself. */
    private boolean copiesAll;

    private int failures;
    private int missedChecks;

    /** Those of the present event. */
    private List<FollowerEffect> effects = List.of();

    FollowerStateMachine(int leaderEpoch) {
        this.leaderEpoch = leaderEpoch;
    }

    /** Applies an event, and returns its effects. */
    List<FollowerEffect> step(FollowerEvent event) {
        List<FollowerEffect> result = new ArrayList<>();
        effects = result;
        switch (event) {
            case Requested requested -> request = requested;
            case Responded responded -> responded(responded);
            case Overtaken(PartitionData response) -> overtaken(response);
            case ContactChecked(boolean hasResponded) -> checkContact(hasResponded);
            case ThrottlingEnded _ -> isThrottled = false;
            case AppendWritten written -> written(written);
            case AppendDurable _ -> reportPosition();
            case AppendFailed(String cause) -> retryLater(cause);
            case AgeChecked checked -> ageChecked(checked);
            case Succeeded(Operation operation) -> succeeded(operation);
            case Failed(Operation operation, String cause) -> failed(operation, cause);
        }
        effects = List.of();
        return result;
    }

    /** Whether the leader has served the last fetch. Otherwise it may be waiting for the summary of this log. */
    boolean isAccepted() {
        return isAccepted;
    }

    /** Whether fetched records are not in the log yet. */
    boolean isWriting() {
        return isWriting;
    }

    // ---- responses

    private void responded(Responded responded) {
        PartitionData response = responded.response();
        LogView log = responded.replica().log();
        if (log.end().offset() != request.fetchOffset()) {
            effects.add(new ReportPosition());
            return;
        }
        Errors error = Errors.forCode(response.errorCode());
        isAccepted = isServed(response);
        if (isAccepted) {
            if (missedChecks >= MISSED_CHECKS_MAX) {
                effects.add(new NoteContact(true));
            }
            missedChecks = 0;
            accepted(responded);
        } else if (error == Errors.NONE) {
            diverged(responded);
        } else if (error == Errors.OFFSET_OUT_OF_RANGE && response.logStartOffset() >= 0) {
            begin(new Restart(response.logStartOffset(), keepCommitted(responded, response.logStartOffset())));
        } else if (error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE
                && log.end().offset() < RemoteHistory.range(log).endOffset()) {
            skipRemoteIfKnown(responded);
        } else {
            retryLater(error.name());
        }
    }

    private static boolean isServed(PartitionData response) {
        return response.errorCode() == Errors.NONE.code()
                && response.divergingEpoch().epoch() < 0;
    }

    /** The leader repeats records, errors and a divergence by itself. A high watermark holds only for a log that is known to match. */
    private void overtaken(PartitionData response) {
        if (isServed(response)) {
            effects.add(isAccepted ? new FollowHighWatermark(response.highWatermark()) : new RenewSession());
        }
    }

    private void checkContact(boolean hasResponded) {
        if (hasResponded && isAccepted) {
            missedChecks = 0;
            effects.add(new NoteContact(true));
        } else if (++missedChecks >= MISSED_CHECKS_MAX) {
            effects.add(new NoteContact(false));
        } else if (hasResponded && missedChecks == MISSED_CHECKS_BEFORE_RENEWAL) {
            // A session leaves out an idle partition whose offsets it has sent before, even in an earlier leader epoch.
            effects.add(new RenewSession());
        }
    }

    private void accepted(Responded responded) {
        LogView log = responded.replica().log();
        if (!copiesAll && RemoteHistory.canReplace(log)) {
            skipRemote(responded);
            return;
        }
        ByteBuffer batches;
        try {
            batches = responded.response().records() instanceof MemoryRecords records
                    ? FetchedBatchValidation.newBatches(records.buffer(), request.fetchOffset())
                    : EMPTY;
        } catch (CorruptRecordException corrupt) {
            begin(new CheckAtLeader(request.fetchOffset(), Optional.of(String.valueOf(corrupt.getMessage()))));
            return;
        }
        if (checkedOffset != request.fetchOffset() && isUnusual(batches, log)) {
            begin(new CheckAtLeader(request.fetchOffset(), Optional.empty()));
        } else if (request.fetchOffset() == log.logStartOffset()) {
            effects.add(new StartCopy());
            store(responded, batches);
        } else if (mayHaveMissedTombstones(responded, batches)) {
            effects.add(new CheckAge(responded, batches));
        } else {
            store(responded, batches);
        }
    }

    /** Base offset and leader epoch lie outside the checksum. Only the leader can tell whether unusual values are damage. */
    private boolean isUnusual(ByteBuffer batches, LogView log) {
        long offset = request.fetchOffset();
        boolean mayStartWithinBatch = batches.hasRemaining() && offset == log.logStartOffset();
        return FetchedBatchValidation.hasUnusualHeader(
                batches,
                mayStartWithinBatch ? Math.min(offset, RecordBatchFormat.baseOffset(batches, 0)) : offset,
                log.config().cleanup().compacts(),
                log.latestEpoch().orElse(-1),
                leaderEpoch);
    }

    private boolean mayHaveMissedTombstones(Responded responded, ByteBuffer batches) {
        return responded.replica().log().config().cleanup().compacts()
                && !responded.replica().isContinuous()
                && FetchedBatchValidation.skipsCommitted(
                        batches, request.fetchOffset(), responded.response().highWatermark());
    }

    private void ageChecked(AgeChecked checked) {
        if (checked.isOld()) {
            long start = checked.responded().replica().log().logStartOffset();
            begin(new Restart(start, Optional.of(new Keep(start, RecordKeeper.Reason.OUTDATED))));
        } else {
            store(checked.responded(), checked.batches());
        }
    }

    // ---- appends

    private void store(Responded responded, ByteBuffer batches) {
        PartitionData response = responded.response();
        LogView log = responded.replica().log();
        long highWatermark = response.highWatermark();
        failures = 0;
        if (response.lastStableOffset() >= 0) { // unknown while the high watermark may be behind an earlier leader's
            effects.add(new NoteCommitted(response.logStartOffset(), highWatermark));
        }
        if (responded.replica().lacksSpace() && FetchedBatchValidation.hasRecordsOfProducers(batches)) {
            effects.add(new WaitForSpace());
            effects.add(new FollowHighWatermark(highWatermark));
        } else if (!batches.hasRemaining()) {
            effects.add(new FollowHighWatermark(highWatermark));
        } else if (RecordBatchFormat.baseOffset(batches, 0) < request.fetchOffset()) {
            // The leader's log starts within this batch. This log advances its start again after the next response.
            long offset = RecordBatchFormat.baseOffset(batches, 0);
            isWriting = true;
            effects.add(new RewindAndAppend(new Append(batches, offset, highWatermark), offset < log.logStartOffset()));
            return;
        } else {
            isWriting = true;
            isThrottled = true;
            effects.add(new Append(batches, request.fetchOffset(), highWatermark));
        }
        followLogStart(response.logStartOffset(), log);
    }

    private void written(AppendWritten written) {
        isWriting = false;
        effects.add(new FollowHighWatermark(written.leaderHighWatermark()));
        if (written.leaderHighWatermark() > written.logEndOffset()) {
            effects.add(new FetchBeforeFlush());
        }
        reportPosition();
    }

    /** A report would end the pause of a throttled partition. */
    private void reportPosition() {
        if (!isThrottled) {
            effects.add(new ReportPosition());
        }
    }

    /** The fetch after it reports the new start offset, for which a DeleteRecords request may wait. */
    private void followLogStart(long leaderLogStart, LogView log) {
        if (leaderLogStart > Math.min(log.logStartOffset(), request.logStartOffset())
                && leaderLogStart > pendingLogStart
                && leaderLogStart <= log.end().offset()) {
            pendingLogStart = leaderLogStart;
            effects.add(new AdvanceLogStart(leaderLogStart));
        }
    }

    // ---- truncation

    /**
     * Truncates the log, given the leader's end offset of the epoch in which the logs diverge (KIP-101, KIP-279). If this log does not have that
     * epoch, it is truncated to the end of the epoch before, and the next response names an earlier one.
     */
    private void diverged(Responded responded) {
        EpochEndOffset leaderEnd = responded.response().divergingEpoch();
        LogView log = responded.replica().log();
        long commonEnd = log.endOf(leaderEnd.epoch(), leaderEpoch)
                .map(ownEnd -> commonEnd(ownEnd, leaderEnd))
                .orElse(Math.min(log.logStartOffset(), leaderEnd.endOffset()));
        if (commonEnd < log.logStartOffset()) {
            begin(new Restart(commonEnd, keepCommitted(responded, commonEnd)));
        } else if (commonEnd < log.localStartOffset()) {
            skipRemoteIfKnown(responded); // only the object store has the producers at an evicted offset
        } else {
            begin(new Truncate(commonEnd, keepCommitted(responded, commonEnd)));
        }
    }

    private static long commonEnd(EpochEnd ownEnd, EpochEndOffset leaderEnd) {
        return ownEnd.leaderEpoch() == leaderEnd.epoch()
                ? Math.min(ownEnd.endOffset(), leaderEnd.endOffset())
                : ownEnd.endOffset();
    }

    /** Waits for a later remote range if this broker knows none that would change the log. */
    private void skipRemoteIfKnown(Responded responded) {
        LogView log = responded.replica().log();
        RemoteRange remote = RemoteHistory.range(log);
        boolean isAtRemoteEnd =
                log.localStartOffset() == log.end().offset() && log.end().offset() == remote.endOffset();
        if (remote.isEmpty() || isAtRemoteEnd || remote.endOffset() < log.localStartOffset()) {
            retryLater(Errors.OFFSET_MOVED_TO_TIERED_STORAGE.name());
        } else {
            skipRemote(responded);
        }
    }

    private void skipRemote(Responded responded) {
        long remoteEnd = RemoteHistory.range(responded.replica().log()).endOffset();
        begin(new SkipRemote(keepCommitted(responded, remoteEnd)));
    }

    /** The records from an offset on are kept if the response shows that the leader lacks committed ones. */
    private static Optional<Keep> keepCommitted(Responded responded, long offset) {
        // A compacted leader can lack a whole epoch. The epoch before it then covers its offsets, and nothing is lost.
        long leaderEnd = Math.max(offset, responded.response().divergingEpoch().endOffset());
        return leaderEnd < responded.replica().highWatermark()
                ? Optional.of(new Keep(offset, RecordKeeper.Reason.CONFLICT))
                : Optional.empty();
    }

    // ---- operations

    /** No fetch is sent until the operation has ended. */
    private void begin(Operation operation) {
        effects.add(new Pause());
        effects.add(operation);
    }

    private void succeeded(Operation operation) {
        switch (operation) {
            case CheckAtLeader(long offset, Optional<String> corruption) -> {
                checkedOffset = offset;
                if (corruption.isPresent()) {
                    retryLater("corrupt records");
                } else {
                    effects.add(new FetchNow());
                }
            }
            case RewindAndAppend _ -> {} // the append reports its own progress
            case Truncate _, Restart _, SkipRemote _, AdvanceLogStart _ -> effects.add(new FetchNow());
        }
    }

    private void failed(Operation operation, String cause) {
        switch (operation) {
            case AdvanceLogStart _ -> pendingLogStart = 0; // the next response repeats it
            case RewindAndAppend _ -> {
                isWriting = false;
                retryLater(cause);
            }
            case SkipRemote _ -> {
                copiesAll = true;
                retryLater(cause);
            }
            case CheckAtLeader _, Truncate _, Restart _ -> retryLater(cause);
        }
    }

    private void retryLater(String cause) {
        effects.add(new RetryLater(cause, failures++));
    }
}
