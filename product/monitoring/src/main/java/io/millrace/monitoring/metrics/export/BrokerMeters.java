package io.millrace.monitoring.metrics.export;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.millrace.monitoring.metrics.MetricFamily;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the gauges and counters of a registry equal to the latest values of the broker, and binds those of the JVM and the process.
 * One thread at a time updates and reads them.
 */
final class BrokerMeters implements AutoCloseable {
    private final MeterRegistry registry;
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final Map<Series, Meter> meters = new HashMap<>();
    private final Map<Series, Double> values = new HashMap<>();

    private record Series(String name, MetricFamily.Type type, String help, List<String> labels) {}

    BrokerMeters(MeterRegistry registry) {
        this.registry = registry;
        List.of(
                        collections,
                        new JvmMemoryMetrics(),
                        new JvmThreadMetrics(),
                        new FileDescriptorMetrics(),
                        new UptimeMetrics())
                .forEach(binder -> binder.bindTo(registry));
        // Dashboards expect this name. Micrometer's counter of nanoseconds has different names in a scrape and over
        // OTLP.
        FunctionCounter.builder("process_cpu_seconds_total", ProcessHandle.current(), BrokerMeters::cpuSeconds)
                .description("CPU time of the process.")
                .register(registry);
    }

    private static double cpuSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
    }

    /** Removes the meters of series that are gone, such as those of a deleted topic, and registers the new ones. */
    void update(List<MetricFamily> families) {
        values.clear();
        for (MetricFamily family : families) {
            for (MetricFamily.Sample sample : family.samples()) {
                // A client can push a negative counter, which would fail the whole scrape.
                if (family.type() == MetricFamily.Type.GAUGE || sample.value() >= 0) {
                    values.put(
                            new Series(family.name(), family.type(), family.help(), sample.labels()), sample.value());
                }
            }
        }
        List<Series> gone = meters.keySet().stream()
                .filter(series -> !values.containsKey(series))
                .toList();
        gone.stream().map(meters::remove).forEach(registry::remove);
        values.keySet().forEach(series -> meters.computeIfAbsent(series, this::register));
    }

    private Meter register(Series series) {
        String[] tags = series.labels().toArray(String[]::new);
        return series.type() == MetricFamily.Type.COUNTER
                ? FunctionCounter.builder(series.name(), series, this::value)
                        .description(series.help())
                        .tags(tags)
                        .register(registry)
                : Gauge.builder(series.name(), series, this::value)
                        .description(series.help())
                        .tags(tags)
                        .register(registry);
    }

    private double value(Series series) {
        return values.getOrDefault(series, Double.NaN);
    }

    @Override
    public void close() {
        collections.close();
    }
}
