package io.millrace.coordinator.share.delivery;

import io.millrace.coordinator.share.OffsetRanges;
import io.millrace.coordinator.share.OffsetRanges.Range;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.coordinator.share.delivery.Delivery.Acquired;
import io.millrace.coordinator.share.delivery.Delivery.Available;
import io.millrace.coordinator.share.delivery.Delivery.Undeliverable;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides which member of a share group has which record of one partition. Not thread-safe.
 *
 * <pre>
 *  finished | start offset   acquired, available or finished   end offset | never delivered
 * </pre>
 *
 * <p>Invariants: at most one member has a record. A finished record never comes back. The delivery count of a record and
 * the start offset never decrease. Every offset between start and end has a state, and the one at the start is not
 * finished.
 */
public final class ShareDeliveries {
    private static final Delivery ACKNOWLEDGED = new Delivery.Acknowledged();
    private static final Delivery ARCHIVED = new Delivery.Archived();

    private final OffsetRanges<Delivery> window = new OffsetRanges<>();
    private DeliveryLimits limits;
    private long startOffset;
    private long endOffset;
    /** Number of offsets in the window that are not finished. */
    private long unfinished;
    /** Ends behind the end offset if a fetch has locked only a part of a record batch. */
    private InFlightBatch newestBatch = InFlightBatch.NONE;

    /** @param batches persistent state of the records from the start offset on */
    public ShareDeliveries(long startOffset, List<StateBatch> batches, DeliveryLimits limits) {
        this.limits = limits;
        this.startOffset = startOffset;
        this.endOffset = startOffset;
        for (StateBatch batch : batches) {
            long first = Math.max(startOffset, batch.firstOffset());
            if (first <= batch.lastOffset()) {
                extend(batch.lastOffset() + 1);
                set(first, batch.lastOffset(), delivery(batch));
            }
        }
        advanceStart();
    }

    private Delivery delivery(StateBatch batch) {
        return switch (batch.deliveryState()) {
            case StateBatch.ACKNOWLEDGED -> ACKNOWLEDGED;
            case StateBatch.ARCHIVED -> ARCHIVED;
            case StateBatch.ARCHIVING ->
                new Undeliverable(batch.deliveryCount(), batch.deliveryCount() < limits.deliveriesMax());
            default -> new Available(batch.deliveryCount(), new InFlightBatch(batch.firstOffset(), batch.lastOffset()));
        };
    }

    /** Adds undelivered records to the window. */
    private void extend(long newEnd) {
        if (newEnd > endOffset) {
            window.put(endOffset, newEnd - 1, new Available(0, InFlightBatch.NONE));
            unfinished += newEnd - endOffset;
            endOffset = newEnd;
        }
    }

    private void set(long first, long last, Delivery next) {
        for (Range<Delivery> before : window.between(first, last)) {
            unfinished -= before.value().isFinished() ? 0 : before.size();
        }
        window.put(first, last, next);
        unfinished += next.isFinished() ? 0 : last - first + 1;
    }

    private void advanceStart() {
        while (!window.all().isEmpty()) {
            Range<Delivery> first = window.all().iterator().next();
            if (!first.value().isFinished()) {
                return;
            }
            window.remove(first.first(), first.last());
            startOffset = first.last() + 1;
        }
    }

    public void configure(DeliveryLimits next) {
        limits = next;
    }

    public long startOffset() {
        return startOffset;
    }

    /** Number of records behind the start offset that are finished. */
    public int finishedCount() {
        return (int) Math.min(Integer.MAX_VALUE, endOffset - startOffset - unfinished);
    }

    /** Number of records that members have now. */
    public long lockedCount() {
        return window.all().stream()
                .filter(range -> range.value() instanceof Acquired)
                .mapToLong(Range::size)
                .sum();
    }

    /** Number of records that wait for a member: released ones, and those up to the end of the log that nobody had yet. */
    public long waitingCount(long logEndOffset) {
        return Math.max(0, logEndOffset - endOffset)
                + window.all().stream()
                        .filter(range -> range.value() instanceof Available)
                        .mapToLong(Range::size)
                        .sum();
    }

    /** The offset from which a member should read next. */
    public long nextOffset() {
        for (Range<Delivery> range : window.all()) {
            if (range.value() instanceof Available) {
                return range.first();
            }
        }
        return endOffset;
    }

    /** Whether a member could get records now, if the log has any before this offset. */
    public boolean hasDeliverable(long logEndOffset) {
        long next = nextOffset();
        return next < logEndOffset && (next < endOffset || unfinished < limits.recordsMax());
    }

    /** Finishes the records before the start of the log, except for those that still need their dead letter. */
    public void logStartsAt(long logStartOffset) {
        if (logStartOffset > startOffset) {
            extend(logStartOffset);
            for (Range<Delivery> range : window.between(startOffset, logStartOffset - 1)) {
                if (!(range.value() instanceof Undeliverable)) {
                    set(range.first(), range.last(), ARCHIVED);
                }
            }
            advanceStart();
        }
    }

    /**
     * Locks records for a member. May finish offsets without a deliverable record even if it locks nothing; the caller
     * can then read on from {@link #nextOffset}. Redeliveries can be smaller, see {@link Selection}.
     *
     * @param readOffset result of {@link #nextOffset} from which the batches were read
     * @param batches in the order of the log; offsets between them have no records
     * @param recordsMax how many records the member wants. Whole batches may exceed it, but not the limit of the group
     * @param isExact whether to lock a part of a batch instead
     */
    public List<AcquiredRange> acquire(
            String memberId,
            long readOffset,
            Iterable<ReadBatch> batches,
            int recordsMax,
            boolean isExact,
            long nowMs) {
        Selection selection = new Selection(window, limits.deliveriesMax(), isExact ? recordsMax : Long.MAX_VALUE);
        long next = Math.max(readOffset, startOffset);
        for (ReadBatch batch : batches) {
            long first = Math.max(next, batch.firstOffset());
            if (first >= endOffset && unfinished >= limits.recordsMax()) {
                break;
            }
            archive(next, first - 1);
            if (batch.isDeliverable()) {
                offer(selection, first, batch);
            } else {
                archive(first, batch.lastOffset());
            }
            if (endOffset <= batch.lastOffset() || selection.isFull() || selection.count() >= recordsMax) {
                break;
            }
            next = batch.lastOffset() + 1;
        }
        advanceStart();
        return lock(selection, memberId, nowMs + limits.lockMs());
    }

    /** Offers the available records of a batch from an offset on. Adds the new ones that are selected to the window. */
    private void offer(Selection selection, long first, ReadBatch batch) {
        for (Range<Delivery> range : window.between(first, batch.lastOffset())) {
            if (range.value() instanceof Available available) {
                selection.offer(range.first(), range.last(), available, batch);
            }
        }
        long last = Math.min(batch.lastOffset(), lastLockable());
        if (endOffset <= last) {
            InFlightBatch known = endOffset <= newestBatch.lastOffset() ? newestBatch : InFlightBatch.NONE;
            extend(endOffset + selection.offer(endOffset, last, new Available(0, known), batch));
        }
    }

    /** The last offset that can be locked without too many unfinished records. This bounds the persistent state. */
    private long lastLockable() {
        return endOffset + Math.max(0, limits.recordsMax() - unfinished) - 1;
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
            set(range.first(), range.last(), new Acquired(deliveryCount, batch, memberId, deadlineMs));
            acquired.add(new AcquiredRange(range.first(), range.last(), deliveryCount));
        }
        return acquired;
    }

    /** Finishes offsets that have no record for a member. */
    private void archive(long first, long last) {
        if (first <= last) {
            extend(last + 1);
            for (Range<Delivery> range : window.between(first, last)) {
                if (range.value() instanceof Available) {
                    set(range.first(), range.last(), ARCHIVED);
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
                    || acknowledgement.lastOffset() >= endOffset) {
                return Errors.INVALID_REQUEST;
            }
            previousLast = acknowledgement.lastOffset();
            if (!owns(memberId, Math.max(startOffset, acknowledgement.firstOffset()), previousLast)) {
                return Errors.INVALID_RECORD_STATE;
            }
        }
        acknowledgements.forEach(acknowledgement -> apply(memberId, acknowledgement, nowMs));
        advanceStart();
        return Errors.NONE;
    }

    private boolean owns(String memberId, long first, long last) {
        long owned = 0;
        for (Range<Delivery> range : window.between(first, last)) {
            boolean isOwner = range.value() instanceof Acquired acquired
                    && acquired.memberId().equals(memberId);
            owned += isOwner ? range.size() : 0;
        }
        return owned == Math.max(0, last - first + 1);
    }

    private void apply(String memberId, Acknowledgement acknowledgement, long nowMs) {
        long end;
        for (long first = Math.max(startOffset, acknowledgement.firstOffset());
                first <= acknowledgement.lastOffset();
                first = end + 1) {
            end = acknowledgement.endOfRun(first);
            byte type = acknowledgement.type(first);
            for (Range<Delivery> range : window.between(first, end)) {
                if (range.value() instanceof Acquired acquired) {
                    set(range.first(), range.last(), next(acquired, memberId, type, nowMs));
                }
            }
        }
    }

    private Delivery next(Acquired acquired, String memberId, byte type, long nowMs) {
        return switch (type) {
            case Acknowledgement.ACCEPT -> ACKNOWLEDGED;
            case Acknowledgement.RELEASE -> released(acquired);
            case Acknowledgement.RENEW ->
                new Acquired(acquired.count(), acquired.batch(), memberId, nowMs + limits.lockMs());
            case Acknowledgement.REJECT -> givenUp(acquired, true);
            default -> ARCHIVED;
        };
    }

    private Delivery givenUp(Acquired acquired, boolean isRejected) {
        return limits.hasDeadLetters() ? new Undeliverable(acquired.count(), isRejected) : ARCHIVED;
    }

    private Delivery released(Acquired acquired) {
        return acquired.count() >= limits.deliveriesMax()
                ? givenUp(acquired, false)
                : new Available(acquired.count(), acquired.batch());
    }

    /** The records to write to the dead-letter topic. */
    public List<DeadLetters> deadLetters() {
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
                    set(range.first(), range.last(), ARCHIVED);
                }
            }
        }
        advanceStart();
    }

    /** Releases all records of a member. Returns whether it had any. */
    public boolean releaseAll(String memberId) {
        return release(acquired -> acquired.memberId().equals(memberId));
    }

    /** Releases the records whose locks have timed out. Returns whether there are any. */
    public boolean expire(long nowMs) {
        return release(acquired -> acquired.deadlineMs() <= nowMs);
    }

    private boolean release(Predicate<Acquired> condition) {
        boolean isChanged = false;
        for (Range<Delivery> range : List.copyOf(window.all())) {
            if (range.value() instanceof Acquired acquired && condition.test(acquired)) {
                set(range.first(), range.last(), released(acquired));
                isChanged = true;
            }
        }
        advanceStart();
        return isChanged;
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
    public List<StateBatch> persistentState() {
        List<StateBatch> batches = new ArrayList<>();
        for (Range<Delivery> range : window.all()) {
            batches.add(
                    switch (range.value()) {
                        case Available(int count, InFlightBatch _) -> batch(range, StateBatch.AVAILABLE, count);
                        case Acquired acquired -> batch(range, StateBatch.AVAILABLE, acquired.count());
                        case Undeliverable(int count, boolean _) -> batch(range, StateBatch.ARCHIVING, count);
                        case Delivery.Acknowledged _ -> batch(range, StateBatch.ACKNOWLEDGED, 0);
                        case Delivery.Archived _ -> batch(range, StateBatch.ARCHIVED, 0);
                    });
        }
        return batches;
    }

    private static StateBatch batch(Range<Delivery> range, byte state, int count) {
        return new StateBatch(range.first(), range.last(), state, (short) count);
    }
}
