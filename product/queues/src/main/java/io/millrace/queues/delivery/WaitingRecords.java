package io.millrace.queues.delivery;

import io.millrace.api.queues.ShareWaits;
import io.millrace.api.queues.ShareWaits.BlockingKey;
import io.millrace.coordinator.Timestamps;
import io.millrace.queues.delivery.Delivery.Acquired;
import io.millrace.queues.delivery.Delivery.Available;
import io.millrace.queues.delivery.Delivery.Held;
import io.millrace.queues.delivery.Delivery.Waiting;
import io.millrace.queues.delivery.OffsetRanges.Range;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * Applies a {@link WaitPolicy}: moves records between available, waiting and held. A record waits for its time first, and then for its
 * key. Keys and timestamps are not stored, so records are examined in the order of the log before they can be locked.
 */
final class WaitingRecords {
    /** Waits are rounded up to steps, so that neighbours share a range and a run of the timer. */
    private static final int STEPS_PER_WAIT = 50;

    private static final int STEP_MS_MAX = 250;
    private static final int REPORTED_KEYS = 3;

    private final DeliveryWindow window;
    private final ArrivalTimes arrivals = new ArrivalTimes();
    /** The pending records in the window whose key and timestamp have to be read. */
    private OffsetRanges<Boolean> unexamined = new OffsetRanges<>();

    private KeyOrder keys = new KeyOrder();
    private WaitPolicy policy = WaitPolicy.NONE;
    private long nextDueMs = Long.MAX_VALUE;

    /** A member may have records up to this offset whose keys had to be read again. */
    private long lastLockWithoutKey = -1;

    WaitingRecords(DeliveryWindow window) {
        this.window = window;
    }

    ArrivalTimes arrivals() {
        return arrivals;
    }

    /** A new policy also applies to the records that wait already. */
    void configure(WaitPolicy next, long nowMs) {
        WaitPolicy before = policy;
        policy = next;
        if (next.isKeyOrdered() != before.isKeyOrdered() || next.delayMs() != before.delayMs()) {
            keys = new KeyOrder();
            unexamined = new OffsetRanges<>();
            for (Range<Delivery> range : List.copyOf(window.all())) {
                if (range.value() instanceof Held(int count, InFlightBatch batch)) {
                    window.set(range.first(), range.last(), new Available(count, batch));
                }
                if (range.value().isPending()) {
                    examineLater(range.first(), range.last());
                }
            }
        }
        if (!next.equals(before)) {
            endDueWaits(nowMs);
        }
    }

    void examineLater(long first, long last) {
        if (policy.readsRecords()) {
            unexamined.put(first, last, true);
        }
    }

    /** The first offset to examine, or else the end offset. */
    long firstUnexamined() {
        return unexamined.all().isEmpty()
                ? window.endOffset()
                : unexamined.all().iterator().next().first();
    }

    /** Whether the keys of all records that members may have are known. Until then, any other record could share its key with one. */
    boolean knowsLockedKeys() {
        return firstUnexamined() > lastLockWithoutKey;
    }

    /** The wait of a record that the previous leader had locked starts in the future, when that lock ends. */
    private static boolean mayBeLocked(Delivery state, long nowMs) {
        return state instanceof Acquired
                || (state instanceof Waiting waiting && waiting.count() > 0 && waiting.sinceMs() > nowMs);
    }

    /** Examines the records of a range that are in the window, and adds those behind it while there is room. */
    void examine(long first, long last, LongFunction<RecordFacts> facts, BooleanSupplier hasRoom, Timestamps now) {
        for (Range<Boolean> range : unexamined.between(first, last)) {
            for (long offset = range.first(); offset <= range.last(); offset++) {
                examine(offset, facts.apply(offset), now);
                unexamined.remove(offset, offset);
            }
        }
        while (window.endOffset() <= last && hasRoom.getAsBoolean()) {
            examine(window.endOffset(), facts.apply(window.endOffset()), now);
        }
    }

    private void examine(long offset, RecordFacts record, Timestamps now) {
        String key = record.key();
        boolean isHeld = policy.isKeyOrdered() && key != null && keys.add(offset, key);
        if (isHeld && mayBeLocked(window.at(offset), now.steadyMs())) {
            overtakeUndeliveredHead(offset);
        }
        if (!(window.at(offset) instanceof Available state)) {
            return;
        }
        if (state.count() == 0 && policy.delayMs() > 0) {
            long ageMs = record.timestampMs() < 0 ? 0 : Math.max(0, now.wallMs() - record.timestampMs());
            long sinceMs = Math.min(now.steadyMs() - ageMs, arrivals.latestMs(offset, now.steadyMs()));
            if (sinceMs + policy.delayMs() > now.steadyMs()) {
                startWait(offset, offset, state, sinceMs);
                return;
            }
        }
        window.set(offset, offset, isHeld ? new Held(state.count(), state.batch()) : state);
    }

    /** A locked record stays the head of its key although a redrive has returned an earlier one. */
    private void overtakeUndeliveredHead(long offset) {
        long head = keys.headOf(offset);
        Delivery state = window.at(head);
        if (state instanceof Available(int count, InFlightBatch batch) && count == 0) {
            keys.promote(offset);
            window.set(head, head, new Held(count, batch));
        } else if (state instanceof Waiting waiting && waiting.count() == 0) {
            keys.promote(offset);
        }
    }

    /** Schedules the next delivery of records whose delivery has failed. */
    void retry(long first, long last, Available state, long nowMs) {
        if (policy.backoffMs() > 0) {
            startWait(first, last, state, nowMs);
        } else {
            endWait(first, last, state);
        }
    }

    private void startWait(long first, long last, Available state, long sinceMs) {
        long stepMs = Math.clamp(policy.waitMs(state.count()) / STEPS_PER_WAIT, 1, STEP_MS_MAX);
        Waiting waiting = new Waiting(state.count(), state.batch(), Math.ceilDiv(sinceMs, stepMs) * stepMs, false);
        window.set(first, last, waiting);
        nextDueMs = Math.min(nextDueMs, dueMs(waiting));
    }

    void endWait(long first, long last, Available state) {
        window.set(first, last, state);
        keys.forEachHeld(
                first, last, (_, offset) -> window.set(offset, offset, new Held(state.count(), state.batch())));
    }

    private long dueMs(Waiting waiting) {
        return waiting.sinceMs() + policy.waitMs(waiting.count());
    }

    /** No wait ends before this time. */
    long nextDueMs() {
        return nextDueMs;
    }

    void endDueWaits(long nowMs) {
        nextDueMs = Long.MAX_VALUE;
        lastLockWithoutKey = -1;
        for (Range<Delivery> range : List.copyOf(window.all())) {
            if (policy.isKeyOrdered()
                    && mayBeLocked(range.value(), nowMs)
                    && !unexamined.between(range.first(), range.last()).isEmpty()) {
                lastLockWithoutKey = range.last();
            }
            if (range.value() instanceof Waiting waiting) {
                if (dueMs(waiting) <= nowMs) {
                    endWait(range.first(), range.last(), new Available(waiting.count(), waiting.batch()));
                } else {
                    nextDueMs = Math.min(nextDueMs, dueMs(waiting));
                }
            }
        }
    }

    /** Notes that the log has no records at these offsets. */
    void skip(long first, long last) {
        unexamined.remove(first, last);
    }

    /** Gives records a state that is not pending, which lets the next ones with their keys go. */
    void end(long first, long last, Delivery state) {
        window.set(first, last, state);
        unexamined.remove(first, last);
        keys.remove(first, last, head -> {
            if (window.at(head) instanceof Held(int count, InFlightBatch batch)) {
                window.set(head, head, new Available(count, batch));
            }
        });
    }

    long heapBytes() {
        return keys.heapBytes();
    }

    ShareWaits report(ShareWaits.Limit limit, Timestamps now) {
        long retrying = 0;
        long delayed = 0;
        LongSummaryStatistics due = new LongSummaryStatistics();
        Map<KeyOrder.Head, Long> held = new LinkedHashMap<>();
        for (Range<Delivery> range : window.all()) {
            if (range.value() instanceof Waiting waiting) {
                retrying += waiting.count() > 0 ? range.size() : 0;
                delayed += waiting.count() > 0 ? 0 : range.size();
                due.accept(dueWallMs(waiting, now));
            } else if (range.value() instanceof Held) {
                keys.forEachHeld(range.first(), range.last(), (head, _) -> held.merge(head, 1L, Long::sum));
            }
        }
        List<BlockingKey> blocking = held.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(REPORTED_KEYS)
                .map(entry -> blockingKey(entry.getKey(), entry.getValue(), now))
                .toList();
        boolean hasTimes = due.getCount() > 0;
        return new ShareWaits(
                retrying,
                delayed,
                window.waiting() - retrying - delayed,
                hasTimes ? due.getMin() : -1,
                hasTimes ? due.getMax() : -1,
                window.at(window.startOffset()) instanceof Waiting,
                limit,
                blocking);
    }

    private long dueWallMs(Waiting waiting, Timestamps now) {
        return now.wallMs() + dueMs(waiting) - now.steadyMs();
    }

    private BlockingKey blockingKey(KeyOrder.Head head, long held, Timestamps now) {
        Delivery state = window.at(head.offset());
        int failures = switch (state) {
            case Waiting waiting -> waiting.count();
            case Available available -> available.count();
            case Acquired acquired -> acquired.count() - 1;
            default -> 0;
        };
        return new BlockingKey(
                head.key(),
                head.offset(),
                failures,
                state instanceof Waiting waiting ? dueWallMs(waiting, now) : -1,
                held);
    }
}
