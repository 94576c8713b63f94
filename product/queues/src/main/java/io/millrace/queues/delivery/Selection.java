package io.millrace.queues.delivery;

import io.millrace.queues.delivery.Delivery.Available;
import io.millrace.queues.delivery.OffsetRanges.Range;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Selects the records of one fetch from those that are available, in the order of their offsets.
 *
 * <p>A member that fails on one record often releases all that came with it. So, as in Kafka, redeliveries get smaller. Once a record has
 * used half of its deliveries, it comes only with records of its own {@link InFlightBatch}, and with half as many each time. Its last
 * delivery has no other record. With a limit of two deliveries, neither is smaller.
 */
final class Selection {
    static final int FULL_DELIVERIES_MIN = 2;

    private final DeliveryWindow window;
    private final int deliveriesMax;
    private final int fullDeliveries;
    private final List<Range<Available>> ranges = new ArrayList<>();
    private final Set<InFlightBatch> inspected = new HashSet<>();
    private long count;
    private long countMax;
    private InFlightBatch current = InFlightBatch.NONE;
    private boolean isIsolated;
    private boolean isReduced;
    private InFlightBatch newBatch = InFlightBatch.NONE;

    /** @param window is only read */
    Selection(DeliveryWindow window, int deliveriesMax, long countMax) {
        this.window = window;
        this.deliveriesMax = deliveriesMax;
        this.fullDeliveries = Math.max(FULL_DELIVERIES_MIN, Math.ceilDiv(deliveriesMax, 2));
        this.countMax = countMax;
    }

    /** Selects as many records as fit from the start of a range within a record batch, and returns their number. */
    long offer(long first, long last, Available state, ReadBatch source) {
        if (isFull()) {
            return 0;
        }
        isolate(state.batch());
        reduce(state);
        long taken = Math.min(last - first + 1, countMax - count);
        if (taken > 0) {
            ranges.add(new Range<>(first, first + taken - 1, state));
            count += taken;
            if (state.batch().equals(InFlightBatch.NONE)) {
                newBatch = newBatch.plus(first, source.lastOffset());
            }
        }
        return taken;
    }

    /** Ends the selection between two in-flight batches if one of them has a record that has failed often. */
    private void isolate(InFlightBatch next) {
        if (!next.equals(current)) {
            current = next;
            if (inspected.add(next)) {
                for (Range<Delivery> range : window.between(next.firstOffset(), next.lastOffset())) {
                    isIsolated |= range.value() instanceof Available available && available.count() >= fullDeliveries;
                }
            }
            if (isIsolated && count > 0) {
                countMax = count;
            }
        }
    }

    private void reduce(Available state) {
        int delivery = state.count() + 1;
        if (delivery <= fullDeliveries) {
            return;
        }
        if (delivery >= deliveriesMax) {
            countMax = Math.max(1, count);
        } else if (!isReduced) {
            isReduced = true;
            long fraction = Math.max(1, state.batch().size() >> (delivery - fullDeliveries));
            // As in Kafka, the fraction does not apply if records with fewer deliveries have filled it.
            countMax = fraction > count ? Math.min(countMax, fraction) : countMax;
        }
    }

    boolean isFull() {
        return count >= countMax;
    }

    long count() {
        return count;
    }

    List<Range<Available>> ranges() {
        return ranges;
    }

    /** The in-flight batch of the selected records that had none before. */
    InFlightBatch newBatch() {
        return newBatch;
    }
}
