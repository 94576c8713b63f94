package io.millrace.broker.slow;

import io.millrace.metadata.slow.WorkReport;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Knows which brokers have just got many replicas. To open those is a load that no count of bytes shows. Pure; not thread-safe. */
final class NewReplicas {
    static final int MANY = 100;
    private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(45);

    private final Deque<Counts> recent = new ArrayDeque<>();
    private final Map<Integer, Long> gainedNanos = new HashMap<>();

    private record Counts(long nanos, Map<Integer, Integer> byBroker) {}

    /** @param replicas their number on each broker */
    void update(Map<Integer, Integer> replicas, long nowNanos) {
        Counts earliest = recent.isEmpty() ? new Counts(nowNanos, replicas) : recent.getFirst();
        replicas.forEach((broker, count) -> {
            if (count - earliest.byBroker.getOrDefault(broker, 0) >= MANY) {
                gainedNanos.put(broker, nowNanos);
            }
        });
        gainedNanos.values().removeIf(nanos -> nowNanos - nanos >= BUSY_NANOS);
        recent.add(new Counts(nowNanos, replicas));
        recent.removeIf(counts -> nowNanos - counts.nanos >= WorkReport.HISTORY.toNanos());
    }

    boolean keepBusy(int brokerId) {
        return gainedNanos.containsKey(brokerId);
    }
}
