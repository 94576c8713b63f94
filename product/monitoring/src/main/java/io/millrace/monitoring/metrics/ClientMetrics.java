package io.millrace.monitoring.metrics;

import io.millrace.monitoring.telemetry.PushedMetrics;
import io.millrace.monitoring.telemetry.PushedMetrics.Family;
import io.millrace.monitoring.telemetry.PushedMetrics.Sample;
import io.millrace.system.BrokerClock;

/** Metrics that clients have pushed to this broker. */
record ClientMetrics(PushedMetrics pushed) implements MetricsSource {
    private static final String HELP = "Pushed by clients.";

    @Override
    public void addTo(MetricFamilies metrics) {
        metrics.gauge("millrace_client_metrics_clients", "Clients that push their metrics to this broker.")
                .sample(pushed.clientCount());
        metrics.counter(
                        "millrace_client_metrics_dropped_total",
                        "Values that clients have pushed beyond the limits of the broker.")
                .sample(pushed.droppedCount());
        for (Family family : pushed.families(BrokerClock.SYSTEM.steadyMs())) {
            if (family.isCounter()) {
                metrics.counter(family.name(), HELP);
            } else {
                metrics.gauge(family.name(), HELP);
            }
            for (Sample sample : family.samples()) {
                metrics.sample(sample.value(), sample.labels().toArray(String[]::new));
            }
        }
    }
}
