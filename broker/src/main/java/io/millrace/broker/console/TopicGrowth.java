package io.millrace.broker.console;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Computes how fast topics grow from the sizes at two looks at the console. Remembers one set of sizes, and none before the
 * first look. Safe for any thread.
 */
final class TopicGrowth {
    private static final long INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
    private static final double NANOS_PER_SECOND = 1e9;

    private Map<String, Long> before = Map.of();
    private long beforeNanos;
    private Map<String, Double> rates = Map.of();

    /** Returns the growth of each topic in bytes per second; empty until it is known. */
    synchronized Map<String, Double> update(Map<String, Long> sizes, long nowNanos) {
        if (before.isEmpty()) {
            before = Map.copyOf(sizes);
            beforeNanos = nowNanos;
        } else if (nowNanos - beforeNanos >= INTERVAL_NANOS_MIN) {
            double seconds = (nowNanos - beforeNanos) / NANOS_PER_SECOND;
            Map<String, Double> next = new HashMap<>();
            sizes.forEach((topic, size) -> {
                long grown = size - before.getOrDefault(topic, 0L);
                if (grown > 0) {
                    next.put(topic, grown / seconds);
                }
            });
            rates = next;
            before = Map.copyOf(sizes);
            beforeNanos = nowNanos;
        }
        return rates;
    }
}
