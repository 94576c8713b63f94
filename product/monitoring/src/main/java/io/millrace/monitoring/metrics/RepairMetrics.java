package io.millrace.monitoring.metrics;

import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.repair.MoveKind;
import io.millrace.metadata.repair.Outage;
import io.millrace.metadata.repair.RepairImage;

/** Automatic moves, repairs and maintenance of the whole cluster. All brokers report the same values. */
record RepairMetrics(MetadataLog metadata) implements MetricsSource {
    @Override
    public void addTo(MetricFamilies metrics) {
        RepairImage repair = metadata.image().repair();
        metrics.gauge("millrace_automatic_moves", "Partitions of the cluster that the controller is moving.");
        for (MoveKind kind : MoveKind.values()) {
            metrics.sample("kind", kind.label(), repair.countMoves(kind));
        }
        metrics.gauge(
                "millrace_repairs",
                "Absent brokers and brokers with a failed disk whose replicas are being copied, or wait for another reason.");
        for (Outage.State state : Outage.State.values()) {
            metrics.sample(
                    "state",
                    state.label(),
                    repair.outages().stream()
                            .filter(outage -> outage.state() == state)
                            .count());
        }
        metrics.gauge("millrace_brokers_in_maintenance", "Brokers of the cluster that are in maintenance.")
                .sample(repair.maintenance().size());
    }
}
