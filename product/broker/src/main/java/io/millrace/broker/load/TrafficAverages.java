package io.millrace.broker.load;

import io.millrace.metadata.load.LoadReport.PartitionId;
import java.util.HashMap;
import java.util.Map;

/**
 * Turns the byte counters of partitions into exponential moving averages. The average of a replica that has moved away fades like that of an idle
 * one, so that the cluster's sum for the partition stays right. Not thread-safe.
 */
final class TrafficAverages {
    /** Long enough that a burst does not move partitions. */
    private static final double TIME_CONSTANT_NANOS = 300e9;

    /** Only partitions that have had traffic. */
    private final Map<PartitionId, Average> averages = new HashMap<>();

    private long lastNanos;

    /** Bytes from producers and to consumers. */
    record Traffic(long in, long out) {
        static final Traffic NONE = new Traffic(0, 0);
    }

    private static final class Average {
        private Traffic counted = Traffic.NONE;
        private double in;
        private double out;
    }

    /** @param startNanos when the counters were zero */
    TrafficAverages(long startNanos) {
        lastNanos = startNanos;
    }

    /**
     * @param counters totals of the replicas that have had traffic
     * @return bytes per second of the partitions with at least one
     */
    Map<PartitionId, Traffic> update(Map<PartitionId, Traffic> counters, long nowNanos) {
        double elapsedNanos = Math.max(1, nowNanos - lastNanos);
        lastNanos = nowNanos;
        double weight = -Math.expm1(-elapsedNanos / TIME_CONSTANT_NANOS);
        counters.keySet().forEach(id -> averages.computeIfAbsent(id, _ -> new Average()));
        Map<PartitionId, Traffic> rates = new HashMap<>();
        averages.forEach((id, average) -> {
            Traffic now = counters.getOrDefault(id, Traffic.NONE);
            average.in += weight * (increase(average.counted.in, now.in) * 1e9 / elapsedNanos - average.in);
            average.out += weight * (increase(average.counted.out, now.out) * 1e9 / elapsedNanos - average.out);
            average.counted = now;
            if (average.in >= 1 || average.out >= 1) {
                rates.put(id, new Traffic(Math.round(average.in), Math.round(average.out)));
            }
        });
        averages.keySet().removeIf(id -> !counters.containsKey(id) && !rates.containsKey(id));
        return rates;
    }

    /** The counter of a replica that has left and returned starts again at zero. */
    private static long increase(long before, long now) {
        return now >= before ? now - before : now;
    }
}
