package io.millrace.broker.metrics;

import io.millrace.broker.api.RequestStats;
import io.millrace.broker.api.RequestStats.ApiStats;
import java.util.List;

/** Number, errors and latency of client requests by API key. */
record RequestMetrics(RequestStats stats) implements MetricsSource {
    private static final String KEY = "api";
    private static final double MICROS_PER_SECOND = 1e6;
    private static final double NANOS_PER_SECOND = 1e9;

    @Override
    public void addTo(MetricsText text) {
        List<ApiStats> keys = stats.snapshot();
        text.counter("millrace_requests_total", "Requests of clients.");
        keys.forEach(key -> text.sample(KEY, key.key().name, key.count()));
        text.counter("millrace_request_errors_total", "Requests that failed, at least for one partition.");
        keys.forEach(key -> text.sample(KEY, key.key().name, key.errors()));
        text.histogram(
                "millrace_request_seconds",
                "Time from the decoding of a request until its response is ready. A fetch includes the wait for"
                        + " records.");
        keys.forEach(key -> addLatency(text, key));
    }

    private static void addLatency(MetricsText text, ApiStats stats) {
        long cumulative = 0;
        for (int bucket = 0; bucket < stats.buckets().size(); bucket++) {
            cumulative += stats.buckets().get(bucket);
            String bound = bucket < RequestStats.BUCKET_MICROS.size()
                    ? Double.toString(RequestStats.BUCKET_MICROS.get(bucket) / MICROS_PER_SECOND)
                    : "+Inf";
            text.sample("_bucket", Long.toString(cumulative), KEY, stats.key().name, "le", bound);
        }
        text.sample("_sum", Double.toString(stats.nanos() / NANOS_PER_SECOND), KEY, stats.key().name);
        text.sample("_count", Long.toString(cumulative), KEY, stats.key().name);
    }
}
