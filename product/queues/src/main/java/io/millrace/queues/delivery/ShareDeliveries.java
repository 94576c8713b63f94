package io.millrace.queues.delivery;

import io.millrace.api.queues.ShareWaits;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.queues.delivery.Delivery.Acquired;
import io.millrace.queues.delivery.Delivery.Available;
import io.millrace.queues.delivery.Delivery.Undeliverable;
import io.millrace.queues.delivery.OffsetRanges.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides which member of a share group has which record of one partition. Not thread-safe.
 *
 * <pre>
 *  finished | start offset   acquired, available, waiting or finished   end offset | not read
 * </pre>
 *
 * <p>Invariants: at most one member has a record. Except by {@link #redrive} and {@link #undo}, a finished record never comes back, and the
 * delivery count of a record and the start offset never decrease. Every offset between start and end has a state, and the one at the
 * start is not finished.
 */
public final class ShareDeliveries {
    private static final int RANGE_BYTES = 120;

    /** So many records may wait even without room in the memory budget, so that every partition makes progress. */
    private static final int WAITING_RECORDS_MIN = 16;

    private final DeliveryWindow window;
    private final WaitingRecords waits;
    private DeliveryLimits limits;
    private boolean hasMemory = true;
    private long deletedOffsets;
    /** Ends behind the end offset if a fetch has locked only a part of a record batch. */
    private InFlightBatch newestBatch = InFlightBatch.NONE;

    /** @param batches persistent state of the records from the start offset on */
    public ShareDeliveries(long startOffset, List<StateBatch> batches, DeliveryLimits limits, Timestamps now) {
        this.limits = limits;
        this.window = new DeliveryWindow(startOffset);
        this.waits = new WaitingRecords(window);
        new StoredDeliveries(window, waits.arrivals(), limits, now).restore(batches);
        waits.configure(limits.waits(), now.steadyMs());
    }

    /** @param mayGrow whether the broker has memory for further waiting records */
    public void configure(DeliveryLimits next, boolean mayGrow, long nowMs) {
        limits = next;
        hasMemory = mayGrow;
        waits.configure(next.waits(), nowMs);
    }

    public long startOffset() {
        return window.startOffset();
    }

    /** Number of records behind the start offset that are finished. */
    public int finishedCount() {
        return (int) Math.min(Integer.MAX_VALUE, window.endOffset() - window.startOffset() - window.unfinished());
    }

    /** Number of records that members have now. */
    public long lockedCount() {
        return window.locked();
    }

    /** Number of records up to the end of the log that no member has now, and that one will get. */
    public long waitingCount(long logEndOffset) {
        return Math.max(0, logEndOffset - window.endOffset()) + window.available() + window.waiting();
    }

    /** Describes the records that wait for a time or a key. */
    public ShareWaits waits(long logEndOffset, Timestamps now) {
        return waits.report(window.endOffset() < logEndOffset ? reachedLimit() : ShareWaits.Limit.NONE, now);
    }

    /** Estimates the heap that a {@link WaitPolicy} adds. */
    public long waitingBytes() {
        return limits.waits().isEnabled() ? (long) RANGE_BYTES * window.all().size() + waits.heapBytes() : 0;
    }

    private ShareWaits.Limit reachedLimit() {
        if (window.waiting() >= limits.waits().recordsMax()) {
            return ShareWaits.Limit.RECORDS;
        }
        return hasMemory || window.waiting() < WAITING_RECORDS_MIN ? ShareWaits.Limit.NONE : ShareWaits.Limit.MEMORY;
    }

    /** Number of records that the window can take now. This bounds the persistent state. */
    private long room() {
        return reachedLimit() == ShareWaits.Limit.NONE
                ? Math.max(0, limits.recordsMax() - window.unfinished() + window.waiting())
                : 0;
    }

    /** The offset from which a member should read next. */
    public long nextOffset() {
        return waits.knowsLockedKeys()
                ? Math.min(window.firstAvailable(), waits.firstUnexamined())
                : waits.firstUnexamined();
    }

    /** Whether a member might get records now, if the log has any before this offset. */
    public boolean hasDeliverable(long logEndOffset) {
        return window.locked() < limits.recordsMax() && isReadable(nextOffset(), logEndOffset);
    }

    /** Whether the next record has one delivery left, which must come without other records. */
    public boolean startsWithLastDelivery() {
        return window.at(nextOffset()) instanceof Available available && limits.comesAlone(available.count() + 1);
    }

    private boolean isReadable(long offset, long logEndOffset) {
        return offset < logEndOffset && (offset < window.endOffset() || room() > 0);
    }

    /** The offset from which {@link #examine} needs records, if it needs any. */
    public OptionalLong nextUnexamined(long logEndOffset) {
        long next = waits.firstUnexamined();
        return limits.waits().readsRecords() && isReadable(next, logEndOffset)
                ? OptionalLong.of(next)
                : OptionalLong.empty();
    }

    /** Notes that the records before an offset exist, so that their delay starts now at the latest. */
    public void logEndsAt(long logEndOffset, long nowMs) {
        if (limits.waits().delayMs() > 0) {
            waits.arrivals().observe(logEndOffset, nowMs, limits.waits().delayMs());
        }
    }

    /** Finishes the records before the start of the log, except for those that still need their dead letter. */
    public void logStartsAt(long logStartOffset) {
        if (logStartOffset > window.startOffset()) {
            window.extend(logStartOffset);
            for (Range<Delivery> range : window.between(window.startOffset(), logStartOffset - 1)) {
                // A locked record keeps the next one with its key from being delivered.
                boolean holdsKey = limits.waits().isKeyOrdered() && range.value() instanceof Acquired;
                if (range.value().isPending() && !holdsKey) {
                    deletedOffsets += range.size();
                    waits.end(range.first(), range.last(), DeliveryWindow.FINISHED);
                }
            }
            waits.skip(window.startOffset(), logStartOffset - 1);
            window.advanceStart();
        }
    }

    /** Returns the number of unfinished offsets that {@link #logStartsAt} has finished since the last call. */
    public long takeDeletedOffsets() {
        long count = deletedOffsets;
        deletedOffsets = 0;
        return count;
    }

    /**
     * Locks records for a member. May finish offsets without a deliverable record even if it locks nothing; the caller
     * can then read on from {@link #nextOffset}. Redeliveries can be smaller, see {@link Selection}.
     *
     * @param read starts at {@link #nextOffset}
     * @param recordsMax how many records the member wants. Whole batches may exceed it, but not the limit of the group
     * @param isExact whether to lock a part of a batch instead
     */
    public List<AcquiredRange> acquire(String memberId, LogRead read, int recordsMax, boolean isExact, Timestamps now) {
        long lockable = limits.recordsMax() - window.locked();
        Selection selection =
                new Selection(window, limits.deliveriesMax(), isExact ? Math.min(recordsMax, lockable) : lockable);
        scan(read, now, batch -> {
            if (batch.isDeliverable() && waits.knowsLockedKeys()) {
                offer(selection, batch);
            }
            return !selection.isFull() && selection.count() < recordsMax;
        });
        return lock(selection, memberId, now.steadyMs() + limits.lockMs());
    }

    /** Finds out which records wait, and locks none. The read starts at {@link #nextUnexamined}. */
    public void examine(LogRead read, Timestamps now) {
        scan(read, now, _ -> true);
    }

    /** Finishes gaps, examines records, and passes the batches to a visitor until it returns false or the window is full. */
    private void scan(LogRead read, Timestamps now, Predicate<ReadBatch> visitor) {
        long next = Math.max(read.offset(), window.startOffset());
        for (ReadBatch batch : read.batches()) {
            long first = Math.max(next, batch.firstOffset());
            if (first >= window.endOffset() && room() == 0) {
                archive(next, window.endOffset() - 1);
                break;
            }
            archive(next, first - 1);
            if (!batch.isDeliverable()) {
                archive(first, batch.lastOffset());
            } else if (limits.waits().readsRecords()) {
                waits.examine(first, batch.lastOffset(), read.facts(), () -> room() > 0, now);
            }
            if (!visitor.test(new ReadBatch(first, batch.lastOffset(), batch.isDeliverable()))
                    || window.endOffset() <= batch.lastOffset()) {
                break;
            }
            next = batch.lastOffset() + 1;
        }
        window.advanceStart();
    }

    /** Offers the available records of a batch. Adds the new ones that are selected to the window. */
    private void offer(Selection selection, ReadBatch batch) {
        for (Range<Delivery> range : window.between(batch.firstOffset(), batch.lastOffset())) {
            if (range.value() instanceof Available available) {
                selection.offer(range.first(), range.last(), available, batch);
            }
        }
        long endOffset = window.endOffset();
        long last = Math.min(batch.lastOffset(), endOffset + room() - 1);
        if (endOffset <= last) {
            InFlightBatch known = endOffset <= newestBatch.lastOffset() ? newestBatch : InFlightBatch.NONE;
            window.extend(endOffset + selection.offer(endOffset, last, new Available(0, known), batch));
        }
    }

    private List<AcquiredRange> lock(Selection selection, String memberId, long deadlineMs) {
        List<AcquiredRange> acquired = new ArrayList<>();
        for (Range<Available> range : selection.ranges()) {
            InFlightBatch batch = range.value().batch();
            if (batch.equals(InFlightBatch.NONE)) {
                batch = selection.newBatch();
                newestBatch = batch;
            }
            int deliveryCount = range.value().count() + 1;
            window.set(range.first(), range.last(), new Acquired(deliveryCount, batch, memberId, deadlineMs));
            acquired.add(new AcquiredRange(range.first(), range.last(), deliveryCount));
        }
        return acquired;
    }

    /** Finishes offsets that have no record for a member. */
    private void archive(long first, long last) {
        if (first <= last) {
            window.extend(last + 1);
            waits.skip(first, last);
            for (Range<Delivery> range : window.between(first, last)) {
                if (range.value().isPending() && !(range.value() instanceof Acquired)) {
                    waits.end(range.first(), range.last(), DeliveryWindow.FINISHED);
                }
            }
        }
    }

    /**
     * Applies a member's acknowledgements: all of them, or none if there is an error.
     *
     * @return NONE; INVALID_REQUEST if they overlap, are malformed or name records that no member ever had; INVALID_RECORD_STATE if the member does not have
     *     all of the records, for example because its lock has timed out
     */
    public Errors acknowledge(String memberId, List<Acknowledgement> acknowledgements, long nowMs) {
        long previousLast = -1;
        for (Acknowledgement acknowledgement : acknowledgements) {
            if (!acknowledgement.isWellFormed()
                    || acknowledgement.firstOffset() <= previousLast
                    || acknowledgement.lastOffset() >= window.endOffset()) {
                return Errors.INVALID_REQUEST;
            }
            previousLast = acknowledgement.lastOffset();
            if (!owns(memberId, Math.max(window.startOffset(), acknowledgement.firstOffset()), previousLast)) {
                return Errors.INVALID_RECORD_STATE;
            }
        }
        acknowledgements.forEach(acknowledgement -> apply(acknowledgement, nowMs));
        window.advanceStart();
        return Errors.NONE;
    }

    /** Unlocks a record that has not reached its member. The delivery does not count, and there is no back-off. */
    public void undo(long offset) {
        if (window.at(offset) instanceof Acquired acquired) {
            waits.endWait(offset, offset, new Available(acquired.count() - 1, acquired.batch()));
        }
    }

    public boolean owns(String memberId, long first, long last) {
        long owned = 0;
        for (Range<Delivery> range : window.between(first, last)) {
            boolean isOwner = range.value() instanceof Acquired acquired
                    && acquired.memberId().equals(memberId);
            owned += isOwner ? range.size() : 0;
        }
        return owned == Math.max(0, last - first + 1);
    }

    private void apply(Acknowledgement acknowledgement, long nowMs) {
        long end;
        for (long first = Math.max(window.startOffset(), acknowledgement.firstOffset());
                first <= acknowledgement.lastOffset();
                first = end + 1) {
            end = acknowledgement.endOfRun(first);
            byte type = acknowledgement.type(first);
            for (Range<Delivery> range : window.between(first, end)) {
                if (range.value() instanceof Acquired acquired) {
                    apply(range, acquired, type, nowMs);
                }
            }
        }
    }

    private void apply(Range<Delivery> range, Acquired acquired, byte type, long nowMs) {
        boolean isRejected = type == Acknowledgement.REJECT;
        if (type == Acknowledgement.RENEW) {
            window.set(
                    range.first(),
                    range.last(),
                    new Acquired(acquired.count(), acquired.batch(), acquired.memberId(), nowMs + limits.lockMs()));
        } else if (type == Acknowledgement.RELEASE && acquired.count() < limits.deliveriesMax()) {
            waits.retry(range.first(), range.last(), new Available(acquired.count(), acquired.batch()), nowMs);
        } else if ((isRejected || type == Acknowledgement.RELEASE)
                && limits.givenUp().isKeptFor(acquired.memberId())) {
            waits.end(range.first(), range.last(), new Undeliverable(acquired.count(), isRejected));
        } else {
            waits.end(range.first(), range.last(), DeliveryWindow.FINISHED);
        }
    }

    /** Whether the group has a record, or gets it without a redrive. */
    boolean isPending(long offset) {
        return window.at(offset).isPending();
    }

    /**
     * Makes a finished record available again, with all its deliveries. It may lie before the start offset.
     *
     * @return false if the window is full, or the dead letter of the record is still being written
     */
    boolean redrive(long offset) {
        long unfinishedMax =
                limits.recordsMax() + (hasMemory ? (long) limits.waits().recordsMax() : 0);
        if (!(window.at(offset) instanceof Delivery.Finished) || window.unfinished() >= unfinishedMax) {
            return false;
        }
        window.set(offset, offset, DeliveryWindow.NEW);
        waits.examineLater(offset, offset);
        return true;
    }

    /** Whether a record is given up, and not in the dead-letter topic yet. */
    public boolean needsDeadLetter(long offset) {
        return window.at(offset) instanceof Undeliverable;
    }

    /** The records to write to the dead-letter topic. */
    public List<DeadLetters> deadLetters() {
        if (window.undeliverable() == 0) {
            return List.of();
        }
        List<DeadLetters> all = new ArrayList<>();
        for (Range<Delivery> range : window.all()) {
            if (range.value() instanceof Undeliverable(int count, boolean isRejected)) {
                all.add(new DeadLetters(range.first(), range.last(), count, isRejected));
            }
        }
        return all;
    }

    /** Finishes records that are in the dead-letter topic now. */
    public void deadLettersWritten(List<DeadLetters> written) {
        for (DeadLetters letters : written) {
            for (Range<Delivery> range : window.between(letters.firstOffset(), letters.lastOffset())) {
                if (range.value() instanceof Undeliverable) {
                    window.set(range.first(), range.last(), DeliveryWindow.FINISHED);
                }
            }
        }
        window.advanceStart();
    }

    /** Releases all records of a member. Returns whether it had any. */
    public boolean releaseAll(String memberId, long nowMs) {
        return release(acquired -> acquired.memberId().equals(memberId), nowMs);
    }

    /** Ends the waits that are over, and releases the records whose locks have timed out. Returns whether there are such locks. */
    public boolean expire(long nowMs) {
        waits.endDueWaits(nowMs);
        return release(acquired -> acquired.deadlineMs() <= nowMs, nowMs);
    }

    private boolean release(Predicate<Acquired> condition, long nowMs) {
        boolean isChanged = false;
        for (Range<Delivery> range : List.copyOf(window.all())) {
            if (range.value() instanceof Acquired acquired && condition.test(acquired)) {
                apply(range, acquired, Acknowledgement.RELEASE, nowMs);
                isChanged = true;
            }
        }
        window.advanceStart();
        return isChanged;
    }

    /** No delay or back-off ends before this time, which is {@code Long.MAX_VALUE} if there is none. */
    public long nextDueMs() {
        return waits.nextDueMs();
    }

    /** When the next lock times out. */
    public OptionalLong nextDeadlineMs() {
        return window.all().stream()
                .map(Range::value)
                .filter(Acquired.class::isInstance)
                .mapToLong(delivery -> ((Acquired) delivery).deadlineMs())
                .min();
    }

    /**
     * The persistent state of the records behind the start offset. Locks do not survive a change of leader, so a record
     * that was locked for its last delivery gets another one.
     */
    public List<StateBatch> persistentState(Timestamps now) {
        return new StoredDeliveries(window, waits.arrivals(), limits, now).batches();
    }
}
