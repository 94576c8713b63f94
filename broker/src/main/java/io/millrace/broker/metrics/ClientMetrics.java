package io.millrace.broker.metrics;

import io.millrace.broker.telemetry.PushedMetrics;
import io.millrace.broker.telemetry.PushedMetrics.Family;
import io.millrace.broker.telemetry.PushedMetrics.Sample;

/** Metrics that clients have pushed to this broker. */
record ClientMetrics(PushedMetrics pushed) implements MetricsSource {
    private static final String HELP = "Pushed by clients.";

    @Override
    public void addTo(MetricsText text) {
        text.gauge("millrace_client_metrics_clients", "Clients that push their metrics to this broker.")
                .sample(pushed.clientCount());
        text.counter(
                        "millrace_client_metrics_dropped_total",
                        "Values that clients have pushed beyond the limits of the broker.")
                .sample(pushed.droppedCount());
        for (Family family : pushed.families(System.currentTimeMillis())) {
            if (family.isCounter()) {
                text.counter(family.name(), HELP);
            } else {
                text.gauge(family.name(), HELP);
            }
            for (Sample sample : family.samples()) {
                text.sample("", number(sample.value()), sample.labels().toArray(String[]::new));
            }
        }
    }

    private static String number(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        return value == Math.rint(value) && Math.abs(value) < 1L << 53
                ? Long.toString((long) value)
                : Double.toString(value);
    }
}
