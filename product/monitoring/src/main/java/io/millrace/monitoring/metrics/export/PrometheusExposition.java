package io.millrace.monitoring.metrics.export;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.millrace.monitoring.metrics.MetricFamily;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Answers scrapes from Micrometer's Prometheus registry, one at a time. */
public final class PrometheusExposition implements AutoCloseable {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final BrokerMeters meters = new BrokerMeters(registry);
    private final Supplier<List<MetricFamily>> metrics;
    private List<MetricSnapshot> histograms = List.of();

    public PrometheusExposition(Supplier<List<MetricFamily>> metrics) {
        this.metrics = metrics;
        // Micrometer has no meter for buckets that are already counted.
        MultiCollector collector = () -> new MetricSnapshots(histograms);
        registry.getPrometheusRegistry().register(collector);
    }

    public synchronized byte[] scrape() throws IOException {
        List<MetricFamily> families = metrics.get();
        meters.update(families);
        histograms = families.stream()
                .filter(family -> !family.distributions().isEmpty())
                .map(PrometheusExposition::histogram)
                .toList();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        registry.scrape(text, CONTENT_TYPE);
        return text.toByteArray();
    }

    private static MetricSnapshot histogram(MetricFamily family) {
        HistogramSnapshot.Builder histogram =
                HistogramSnapshot.builder().name(family.name()).help(family.help());
        for (MetricFamily.Distribution each : family.distributions()) {
            List<Double> bounds = new ArrayList<>(each.boundsSeconds());
            bounds.add(Double.POSITIVE_INFINITY);
            histogram.dataPoint(HistogramDataPointSnapshot.builder()
                    .labels(Labels.of(each.labels().toArray(String[]::new)))
                    .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, each.counts()))
                    .sum(each.sumSeconds())
                    .build());
        }
        return histogram.build();
    }

    @Override
    public void close() {
        meters.close();
        registry.close();
    }
}
