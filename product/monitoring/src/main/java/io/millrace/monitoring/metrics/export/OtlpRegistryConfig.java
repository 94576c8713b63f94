package io.millrace.monitoring.metrics.export;

import io.micrometer.registry.otlp.AggregationTemporality;
import io.micrometer.registry.otlp.OtlpConfig;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The settings of the export as Micrometer reads them. The variables {@code OTEL_*} do not override them. */
record OtlpRegistryConfig(OtlpSettings settings, Map<String, String> resourceAttributes, Runnable beforeExport)
        implements OtlpConfig {
    /** More than a broker has, so that each export is one request. */
    private static final int METERS_PER_REQUEST = 1_000_000;

    @Override
    public @Nullable String get(String key) {
        return null;
    }

    @Override
    public String url() {
        return settings.endpoint().toString();
    }

    @Override
    public Duration step() {
        return Duration.ofMillis(settings.intervalMs());
    }

    @Override
    public AggregationTemporality aggregationTemporality() {
        return AggregationTemporality.CUMULATIVE;
    }

    @Override
    public TimeUnit baseTimeUnit() {
        return TimeUnit.SECONDS;
    }

    /** The registry calls this before it lists the meters of an export. One with a sender of its own has no other callback for that. */
    @Override
    public int batchSize() {
        beforeExport.run();
        return METERS_PER_REQUEST;
    }
}
