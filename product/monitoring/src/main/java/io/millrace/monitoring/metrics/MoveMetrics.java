package io.millrace.monitoring.metrics;

import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.Outage;
import java.util.List;
import java.util.Locale;

/** Automatic moves, repairs, maintenance and demotions of the whole cluster. All brokers report the same values. */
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
        List<SlowBrokers.Mark> slow = SlowBrokers.marks(metadata.image());
        metrics.gauge("millrace_brokers_demoted", "Brokers of the cluster that are demoted, because they are slow.")
                .sample(slow.size());
        metrics.gauge("millrace_demoted_broker_wait_seconds", "The wait for a broker that has led to its demotion.");
        for (SlowBrokers.Mark mark : slow) {
            metrics.sample(
                    mark.evidence().waitMs() / 1e3,
                    "broker",
                    Integer.toString(mark.brokerId()),
                    "symptom",
                    mark.evidence().symptom().name().toLowerCase(Locale.ROOT));
        }
    }
}
