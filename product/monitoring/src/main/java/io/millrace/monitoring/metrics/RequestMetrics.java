package io.millrace.monitoring.metrics;

import io.millrace.broker.api.RequestStats;
import io.millrace.broker.api.RequestStats.ApiStats;
import java.util.List;

/** Number, errors and latency of client requests by API key. */
record RequestMetrics(RequestStats stats) implements MetricsSource {
    private static final String KEY = "api";

    private static final double NANOS_PER_SECOND = 1e9;

    @Override
    public void addTo(MetricFamilies metrics) {
        List<ApiStats> keys = stats.snapshot();
        metrics.counter("millrace_requests_total", "Requests of clients.");
        keys.forEach(key -> metrics.sample(KEY, key.key().name, key.count()));
        metrics.counter("millrace_request_errors_total", "Requests that failed, at least for one partition.");
        keys.forEach(key -> metrics.sample(KEY, key.key().name, key.errors()));
        metrics.histogram(
                "millrace_request_seconds",
                "Time from the decoding of a request until its response is ready. A fetch includes the wait for"
                        + " records.");
        keys.forEach(
                key -> metrics.buckets(KEY, key.key().name, RequestStats.BUCKET_MICROS, key.buckets(), key.nanos()));
        metrics.counter(
                "millrace_produce_stage_seconds_total",
                "Time of produce requests until they are written (queue), and then in waiting for the local flush alone (disk) or for followers (replication).");
        stats.produceStages()
                .nanosByStage()
                .forEach((stage, nanos) -> metrics.sample(nanos / NANOS_PER_SECOND, "stage", stage));
    }
}
