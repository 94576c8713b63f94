package io.millrace.monitoring.metrics;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.StoredTable;
import java.util.Map;
import java.util.TreeMap;

/** The states of the Iceberg tables. Only the active broker with the lowest id exports them. Their lag is that of their groups. */
record TableMetrics(MetadataLog metadata, int brokerId) implements MetricsSource {
    @Override
    public void addTo(MetricFamilies metrics) {
        ClusterImage image = metadata.image();
        Map<String, StoredTable> tables = new TreeMap<>();
        if (image.isLowestActiveBroker(brokerId)) {
            image.state()
                    .keys(StateParts.TABLES)
                    .forEach(name -> tables.put(
                            name, image.state().get(StateParts.TABLES, name).orElseThrow()));
        }
        metrics.gauge(
                "millrace_table_problem",
                "1 if the writer of an Iceberg table has stopped with a reason, or fails again and again.");
        tables.forEach(
                (name, table) -> metrics.sample("table", name, table.problem().isEmpty() ? 0 : 1));
        metrics.gauge("millrace_table_rows", "Rows in the current snapshot of a table.");
        tables.forEach(
                (name, table) -> metrics.sample("table", name, table.totals().rows()));
        metrics.gauge(
                "millrace_table_dead_letters",
                "Records that a table lacks, because they did not fit its columns or its query.");
        tables.forEach(
                (name, table) -> metrics.sample("table", name, table.totals().deadLetters()));
    }
}
