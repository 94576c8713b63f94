package io.millrace.benchmarks.events;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Remembers when each record was due, acknowledged and first read. Thread-safe. */
final class RecordTimes {
    /** The time identifies the content, so another record at the same offset does not count as read. */
    private record Id(int partition, long offset, long dueNanos) {}

    /** @param deliveryMs infinite if the record was not read */
    record Sample(int partition, long dueNanos, double acknowledgementMs, double deliveryMs) {}

    private final Map<Id, Long> acknowledgedNanos = new ConcurrentHashMap<>();
    private final Map<Id, Long> deliveredNanos = new ConcurrentHashMap<>();
    private final Map<Integer, Long> lastDeliveredDueNanos = new ConcurrentHashMap<>();

    void acknowledged(int partition, long offset, long dueNanos, long nowNanos) {
        acknowledgedNanos.put(new Id(partition, offset, dueNanos), nowNanos);
    }

    void delivered(int partition, long offset, long dueNanos, long nowNanos) {
        deliveredNanos.putIfAbsent(new Id(partition, offset, dueNanos), nowNanos);
        lastDeliveredDueNanos.merge(partition, dueNanos, Math::max);
    }

    /** Counts the partitions that have delivered a record that was due after a time. */
    long partitionsDeliveringSince(long nanos) {
        return lastDeliveredDueNanos.values().stream()
                .filter(due -> due > nanos)
                .count();
    }

    int acknowledgedCount() {
        return acknowledgedNanos.size();
    }

    long unreadCount() {
        return acknowledgedNanos.keySet().stream()
                .filter(id -> !deliveredNanos.containsKey(id))
                .count();
    }

    /** Returns the acknowledged records that were due in a period, in that order. */
    List<Sample> dueBetween(long fromNanos, long toNanos) {
        List<Sample> samples = new ArrayList<>();
        acknowledgedNanos.forEach((id, acknowledged) -> {
            if (id.dueNanos >= fromNanos && id.dueNanos < toNanos) {
                Long delivered = deliveredNanos.get(id);
                samples.add(new Sample(
                        id.partition,
                        id.dueNanos,
                        (acknowledged - id.dueNanos) / 1e6,
                        delivered == null ? Double.POSITIVE_INFINITY : (delivered - id.dueNanos) / 1e6));
            }
        });
        samples.sort(Comparator.comparingLong(Sample::dueNanos));
        return samples;
    }

    /** Groups samples by the second after a time in which they were due. */
    static NavigableMap<Long, List<Sample>> bySecond(List<Sample> samples, long fromNanos) {
        return samples.stream()
                .collect(Collectors.groupingBy(
                        each -> (each.dueNanos - fromNanos) / 1_000_000_000, TreeMap::new, Collectors.toList()));
    }

    /** Returns the value of the nearest rank, or NaN without samples. */
    static double percentile(List<Sample> samples, ToDoubleFunction<Sample> value, int percent) {
        double[] sorted = samples.stream().mapToDouble(value).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : sorted[(int) Math.ceilDiv((long) sorted.length * percent, 100) - 1];
    }
}
