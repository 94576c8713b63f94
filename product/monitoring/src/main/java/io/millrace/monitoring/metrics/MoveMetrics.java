package io.millrace.monitoring.metrics;

import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.Outage;

/** Automatic moves, repairs and maintenance of the whole cluster. All brokers report the same values. */
record MoveMetrics(MetadataLog metadata) implements MetricsSource {
    @Override
    public void addTo(MetricFamilies metrics) {
        MoveImage moves = metadata.image().moves();
        metrics.gauge("millrace_automatic_moves", "Partitions of the cluster that the controller is moving.");
        for (MoveKind kind : MoveKind.values()) {
            metrics.sample("kind", kind.label(), moves.countMoves(kind));
        }
        metrics.gauge(
                "millrace_repairs",
                "Absent brokers and brokers with a failed disk whose replicas are being copied, or wait for another reason.");
        for (Outage.State state : Outage.State.values()) {
            metrics.sample(
                    "state",
                    state.label(),
                    moves.outages().stream()
                            .filter(outage -> outage.state() == state)
                            .count());
        }
        metrics.gauge("millrace_brokers_in_maintenance", "Brokers of the cluster that are in maintenance.")
                .sample(moves.maintenance().size());
    }
}
