package io.millrace.monitoring.metrics;

import io.millrace.network.NetworkServer;
import io.millrace.network.stats.CloseReason;
import io.millrace.network.stats.ListenerStats;
import java.util.Locale;
import java.util.Map;

/** Connections and certificates by listener. */
record ListenerMetrics(NetworkServer network) implements MetricsSource {
    private static final String LISTENER = "listener";

    @Override
    public void addTo(MetricFamilies metrics) {
        Map<String, ListenerStats> listeners = network.listenerStats();
        metrics.gauge("millrace_listener_connections", "Open connections of a listener.");
        listeners.forEach((name, stats) -> metrics.sample(LISTENER, name, stats.open()));
        metrics.counter("millrace_connections_closed_total", "Accepted connections that have ended.");
        listeners.forEach((name, stats) -> {
            for (CloseReason reason : CloseReason.values()) {
                metrics.sample(
                        stats.closed(reason),
                        LISTENER,
                        name,
                        "reason",
                        reason.name().toLowerCase(Locale.ROOT));
            }
        });
        metrics.gauge(
                "millrace_tls_certificate_expiry_timestamp_seconds",
                "Time since 1970 at which the first certificate of a listener's chain expires.");
        network.certificateExpiryMs().forEach((name, ms) -> metrics.sample(LISTENER, name, ms / 1_000));
    }
}
