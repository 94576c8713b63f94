package io.millrace.queues.delivery;

import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.queues.delivery.Delivery.Acquired;
import io.millrace.queues.delivery.Delivery.Available;
import io.millrace.queues.delivery.Delivery.Held;
import io.millrace.queues.delivery.Delivery.Undeliverable;
import io.millrace.queues.delivery.Delivery.Waiting;
import io.millrace.queues.delivery.OffsetRanges.Range;
import java.util.ArrayList;
import java.util.List;

/** Converts a window to the batches that the share coordinator stores, and back. Stored times are those of the wall clock. */
record StoredDeliveries(DeliveryWindow window, ArrivalTimes arrivals, DeliveryLimits limits, Timestamps now) {
    /** The start of a wait that is over. */
    private static final long LONG_AGO_MS = 1;

    private static final long ARRIVAL_STEP_MS = 1_000;

    /** Fills the empty window. */
    void restore(List<StateBatch> batches) {
        for (StateBatch batch : batches) {
            long first = Math.max(window.startOffset(), batch.firstOffset());
            if (first <= batch.lastOffset()) {
                window.set(first, batch.lastOffset(), delivery(batch));
                if (batch.deliveryCount() == 0 && batch.waitStartMs() != StateBatch.NO_TIME) {
                    arrivals.add(batch.lastOffset() + 1, steadyMs(batch.waitStartMs()));
                }
            }
        }
        window.advanceStart();
    }

    private Delivery delivery(StateBatch batch) {
        return switch (batch.deliveryState()) {
            case StateBatch.ACKNOWLEDGED, StateBatch.ARCHIVED -> DeliveryWindow.FINISHED;
            case StateBatch.ARCHIVING ->
                new Undeliverable(batch.deliveryCount(), batch.deliveryCount() < limits.deliveriesMax());
            default -> batch.deliveryCount() == 0 ? DeliveryWindow.NEW : redelivery(batch);
        };
    }

    /** A batch without a time was locked. With key order, its member keeps the time of a whole lock to end its work. */
    private Delivery redelivery(StateBatch batch) {
        InFlightBatch inFlight = new InFlightBatch(batch.firstOffset(), batch.lastOffset());
        if (!limits.waits().isEnabled()) {
            return new Available(batch.deliveryCount(), inFlight);
        }
        long latestMs = now.steadyMs() + (limits.waits().isKeyOrdered() ? limits.lockMs() : 0);
        long sinceMs = batch.waitStartMs() == StateBatch.NO_TIME
                ? latestMs
                : Math.min(latestMs, steadyMs(batch.waitStartMs()));
        boolean wasLocked = batch.waitStartMs() == StateBatch.NO_TIME || batch.deliveryState() == StateBatch.LOCKED;
        return new Waiting(batch.deliveryCount(), inFlight, sinceMs, wasLocked);
    }

    List<StateBatch> batches() {
        List<StateBatch> batches = new ArrayList<>();
        for (Range<Delivery> range : window.all()) {
            StateBatch.append(
                    batches,
                    switch (range.value()) {
                        case Available available -> unlocked(range, available.count(), LONG_AGO_MS);
                        case Held held -> unlocked(range, held.count(), LONG_AGO_MS);
                        case Waiting waiting -> waiting(range, waiting);
                        case Acquired acquired -> batch(range, StateBatch.AVAILABLE, acquired.count());
                        case Undeliverable undeliverable -> batch(range, StateBatch.ARCHIVING, undeliverable.count());
                        case Delivery.Finished _ -> batch(range, StateBatch.ARCHIVED, 0);
                    });
        }
        return batches;
    }

    private StateBatch waiting(Range<Delivery> range, Waiting waiting) {
        long sinceMs = wallMs(waiting.sinceMs());
        return waiting.wasLocked() && waiting.sinceMs() > now.steadyMs()
                ? new StateBatch(range.first(), range.last(), StateBatch.LOCKED, (short) waiting.count(), sinceMs)
                : unlocked(range, waiting.count(), sinceMs);
    }

    /** For a delay, only the rough time of arrival is stored. The timestamps are in the log, and would need a batch each. */
    private StateBatch unlocked(Range<Delivery> range, int count, long failedMs) {
        long timeMs = StateBatch.NO_TIME;
        if (count > 0 && limits.waits().isEnabled()) {
            timeMs = failedMs;
        } else if (limits.waits().delayMs() > 0) {
            timeMs = Math.ceilDiv(wallMs(arrivals.latestMs(range.last(), now.steadyMs())), ARRIVAL_STEP_MS)
                    * ARRIVAL_STEP_MS;
        }
        return new StateBatch(range.first(), range.last(), StateBatch.AVAILABLE, (short) count, timeMs);
    }

    private static StateBatch batch(Range<Delivery> range, byte state, int count) {
        return new StateBatch(range.first(), range.last(), state, (short) count);
    }

    private long steadyMs(long wallMs) {
        return wallMs - now.wallMs() + now.steadyMs();
    }

    private long wallMs(long steadyMs) {
        return steadyMs - now.steadyMs() + now.wallMs();
    }
}
