package io.millrace.simulation.check;

import io.millrace.queues.delivery.WaitPolicy;
import io.millrace.simulation.check.ShareChecker.Request;
import io.millrace.simulation.check.SimulatedRecords.ReadRecord;
import io.millrace.simulation.runtime.Timeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks back-off and key order in one partition of a share group. */
final class WaitChecker {
    private final WaitPolicy policy;
    private final Violations violations;
    private final long lockNanos;
    private final RedriveChecker redrives;
    private final Map<String, List<Delivered>> byKey = new HashMap<>();
    private final Map<String, Delivered> locks = new HashMap<>();
    private final Map<Long, Released> releases = new HashMap<>();

    private record Delivered(Request fetch, long offset, long atNanos) {}

    private record Released(Request request, int deliveryCount) {}

    WaitChecker(WaitPolicy policy, Violations violations, long lockNanos, RedriveChecker redrives) {
        this.redrives = redrives;
        this.policy = policy;
        this.violations = violations;
        this.lockNanos = lockNanos;
    }

    void onDelivered(Request fetch, ReadRecord record, int count, long nowNanos) {
        var delivered = new Delivered(fetch, record.offset(), nowNanos);
        Released released = releases.get(record.offset());
        // The clocks of different brokers are further apart than a back-off is long.
        if (released != null
                && released.request().broker() == fetch.broker()
                && count == released.deliveryCount() + 1) {
            long waitNanos = policy.waitMs(released.deliveryCount()) * Timeline.MILLIS * 95 / 100;
            if (waitNanos > 0 && nowNanos < released.request().sentNanos() + waitNanos) {
                violations.add(Invariant.RETRIES_WAIT, "%s follows %s", delivered, released);
            }
        }
        if (policy.isKeyOrdered()) {
            SimulatedRecords.key(record.value()).ifPresent(key -> checkOrder(key, delivered));
        }
    }

    private void checkOrder(String key, Delivered next) {
        List<Delivered> history = byKey.computeIfAbsent(key, _ -> new ArrayList<>());
        for (Delivered earlier : history) {
            if (earlier.offset() > next.offset()
                    && earlier.atNanos() <= next.fetch().sentNanos()
                    && !redrives.mayHaveReturned(next.offset(), Long.MIN_VALUE)) {
                violations.add(Invariant.KEYS_ARE_DELIVERED_IN_ORDER, "%s follows %s", next, earlier);
            }
        }
        history.add(next);
        Delivered other = isLocked(next, next.atNanos()) ? locks.put(key, next) : null;
        if (other != null && isLocked(other, next.atNanos())) {
            violations.add(Invariant.KEYS_ARE_DELIVERED_IN_ORDER, "%s overlaps %s", next, other);
        }
    }

    private boolean isLocked(Delivered delivered, long nowNanos) {
        return nowNanos < delivered.fetch().sentNanos() + lockNanos;
    }

    /** The member acknowledges all its records, or leaves. */
    void onDone(String member) {
        locks.values().removeIf(lock -> lock.fetch().member().equals(member));
    }

    void onReleased(Request request, long offset, int deliveryCount) {
        releases.put(offset, new Released(request, deliveryCount));
    }
}
