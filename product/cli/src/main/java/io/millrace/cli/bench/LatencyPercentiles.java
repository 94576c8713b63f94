package io.millrace.cli.bench;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Latencies in milliseconds, by the names of their percentiles. */
record LatencyPercentiles(Map<String, Double> byName) {
    private static final double MILLIS = 1e6;

    static LatencyPercentiles of(Histogram nanos) {
        Map<String, Double> all = new LinkedHashMap<>();
        all.put("p50", nanos.getValueAtPercentile(50) / MILLIS);
        all.put("p90", nanos.getValueAtPercentile(90) / MILLIS);
        all.put("p99", nanos.getValueAtPercentile(99) / MILLIS);
        all.put("p99.9", nanos.getValueAtPercentile(99.9) / MILLIS);
        all.put("max", nanos.getMaxValue() / MILLIS);
        return new LatencyPercentiles(all);
    }

    String text() {
        return byName.entrySet().stream()
                .map(each -> each.getKey() + ' ' + String.format(Locale.ROOT, "%.2f", each.getValue()) + " ms")
                .collect(Collectors.joining(", "));
    }

    Map<String, @Nullable Object> json() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        byName.forEach((name, value) -> fields.put(name, Math.round(value * 1000) / 1000.0));
        return fields;
    }
}
