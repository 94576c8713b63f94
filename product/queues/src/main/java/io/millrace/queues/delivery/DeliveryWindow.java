package io.millrace.queues.delivery;

import io.millrace.queues.delivery.Delivery.Acquired;
import io.millrace.queues.delivery.Delivery.Available;
import io.millrace.queues.delivery.Delivery.Held;
import io.millrace.queues.delivery.Delivery.Undeliverable;
import io.millrace.queues.delivery.Delivery.Waiting;
import io.millrace.queues.delivery.OffsetRanges.Range;
import java.util.Collection;
import java.util.List;

/** Stores and counts the states of all offsets from the start offset of a share-partition to the last one that was read. */
final class DeliveryWindow {
    static final Delivery FINISHED = new Delivery.Finished();
    static final Delivery NEW = new Available(0, InFlightBatch.NONE);

    private final OffsetRanges<Delivery> states = new OffsetRanges<>();
    private long startOffset;
    private long endOffset;
    private long available;
    private long locked;
    private long waiting;
    private long undeliverable;
    /** No record before this offset is available. */
    private long availableFrom;

    DeliveryWindow(long startOffset) {
        this.startOffset = startOffset;
        this.endOffset = startOffset;
    }

    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    long available() {
        return available;
    }

    long locked() {
        return locked;
    }

    /** Number of records that wait for a time or a key. */
    long waiting() {
        return waiting;
    }

    long undeliverable() {
        return undeliverable;
    }

    long unfinished() {
        return available + locked + waiting + undeliverable;
    }

    Collection<Range<Delivery>> all() {
        return states.all();
    }

    List<Range<Delivery>> between(long first, long last) {
        return states.between(first, last);
    }

    /** The state of any offset, also outside the window. */
    Delivery at(long offset) {
        if (offset < startOffset) {
            return FINISHED;
        }
        return offset >= endOffset
                ? NEW
                : states.between(offset, offset).getFirst().value();
    }

    /** The first available offset, or else the end offset. */
    long firstAvailable() {
        if (available > 0) {
            for (Range<Delivery> range : states.from(availableFrom)) {
                if (range.value() instanceof Available) {
                    availableFrom = range.first();
                    return availableFrom;
                }
            }
        }
        return endOffset;
    }

    /** Adds undelivered records. */
    void extend(long newEnd) {
        if (newEnd > endOffset) {
            set(endOffset, newEnd - 1, NEW);
        }
    }

    /** Sets the state of offsets. The window grows to include them. */
    void set(long first, long last, Delivery next) {
        extend(first);
        if (first < startOffset) {
            states.put(first, startOffset - 1, FINISHED);
            startOffset = first;
        }
        for (Range<Delivery> before : states.between(first, Math.min(last, endOffset - 1))) {
            count(before.value(), -before.size());
        }
        states.put(first, last, next);
        count(next, last - first + 1);
        endOffset = Math.max(endOffset, last + 1);
        if (next instanceof Available) {
            availableFrom = Math.min(availableFrom, first);
        }
    }

    private void count(Delivery state, long records) {
        switch (state) {
            case Available _ -> available += records;
            case Acquired _ -> locked += records;
            case Waiting _, Held _ -> waiting += records;
            case Undeliverable _ -> undeliverable += records;
            case Delivery.Finished _ -> {}
        }
    }

    /** Moves the start offset to the first unfinished record. */
    void advanceStart() {
        if (startOffset < endOffset) {
            Range<Delivery> first = states.all().iterator().next();
            if (first.value() instanceof Delivery.Finished) {
                states.remove(first.first(), first.last());
                startOffset = first.last() + 1;
            }
        }
    }
}
