package io.millrace.monitoring.metrics;

import io.millrace.api.report.DamageRow;
import io.millrace.insight.activity.BrokerDamage;
import io.millrace.replication.repair.RepairEvents;
import io.millrace.storage.LogChecks;
import java.util.List;

/** The damaged records of this broker, and the work of its checks. */
record DamageMetrics(BrokerDamage damage, RepairEvents repairs) implements MetricsSource {
    /** Each range is a series of its own. */
    private static final int NAMED_MAX = 100;

    @Override
    public void addTo(MetricFamilies metrics) {
        List<DamageRow> rows = damage.rows().toList();
        metrics.counter("millrace_corrupt_batches_total", "Damaged ranges of records that were found.")
                .sample(damage.logs().corruptBatches());
        metrics.gauge("millrace_damaged_ranges", "Damaged ranges of records that are not repaired.")
                .sample(rows.size());
        metrics.gauge(
                "millrace_damaged_offsets",
                "Offsets in a damaged range that is not repaired, for the first " + NAMED_MAX + " ranges.");
        rows.stream()
                .limit(NAMED_MAX)
                .forEach(row -> metrics.sample(
                        row.lastOffset() - row.firstOffset() + 1,
                        "topic",
                        row.topic(),
                        "partition",
                        Integer.toString(row.partition()),
                        "first_offset",
                        Long.toString(row.firstOffset()),
                        "last_offset",
                        Long.toString(row.lastOffset()),
                        "state",
                        row.state()));
        metrics.counter(
                        "millrace_repaired_ranges_total",
                        "Damaged ranges that were replaced by a copy from another replica.")
                .sample(repairs.repairs());
        metrics.counter(
                        "millrace_damage_handovers_total",
                        "Leaderships that this broker has handed over because of damage.")
                .sample(repairs.handovers());
        metrics.counter("millrace_given_up_offsets_total", "Damaged offsets that an operator has given up.")
                .sample(repairs.givenUpOffsets());
        LogChecks checks = damage.logs().checks();
        metrics.counter("millrace_log_verified_bytes_total", "Bytes of segments that were checked for damage.")
                .sample(checks.checkedBytes());
        metrics.gauge(
                        "millrace_log_verified_timestamp_seconds",
                        "Time at which the background check last finished with all logs; 0 if it never did.")
                .sample(checks.lastPassMs().orElse(0) / 1_000);
    }
}
