package io.millrace.monitoring.metrics;

import io.millrace.api.report.ActivityRows;
import io.millrace.api.report.ActivityRows.ClientRow;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.insight.activity.BrokerActivity;
import io.millrace.storage.LogStore;
import java.util.Comparator;
import java.util.List;

/** The busiest clients, the latest writers, disk forecasts and changes. */
record ActivityMetrics(BrokerActivity activity, List<LogStore.Directory> directories) implements MetricsSource {
    private static final int CLIENTS_MAX = 200;
    private static final int WRITERS_MAX = 1_000;

    @Override
    public void addTo(MetricFamilies metrics) {
        List<ClientRow> clients = activity.clients()
                .sorted(Comparator.comparingDouble(row -> -row.bytesInPerSecond() - row.bytesOutPerSecond()))
                .limit(CLIENTS_MAX)
                .toList();
        metrics.counter("millrace_client_network_bytes_total", "Bytes from (in) and to (out) the busiest clients.");
        for (ClientRow row : clients) {
            metrics.sample(row.bytesIn(), labels("direction", "in", row.principal(), row.clientId(), row.address()));
            metrics.sample(row.bytesOut(), labels("direction", "out", row.principal(), row.clientId(), row.address()));
        }
        metrics.counter(
                "millrace_topic_writer_records_total",
                "Records that a client has written to a topic, for the latest writers.");
        activity.writers()
                .sorted(Comparator.comparingLong(WriterRow::lastWriteMs).reversed())
                .limit(WRITERS_MAX)
                .forEach(row -> metrics.sample(
                        row.records(), labels("topic", row.topic(), row.principal(), row.clientId(), row.address())));
        metrics.gauge(
                "millrace_log_directory_full_in_seconds",
                "Time until the volume is full at the trend of the last hour; +Inf if it is not filling up.");
        directories.stream()
                .filter(LogStore.Directory::online)
                .map(activity::disk)
                .forEach(disk -> metrics.sample(
                        disk.fullInSeconds() == ActivityRows.NONE
                                ? Double.POSITIVE_INFINITY
                                : (double) disk.fullInSeconds(),
                        "directory",
                        disk.directory()));
        metrics.counter(
                "millrace_changes_total", "Administrative changes and broker events that this broker has recorded.");
        activity.history().counts().forEach((kind, count) -> metrics.sample("kind", kind, count));
    }

    private static String[] labels(String name, String value, String principal, String clientId, String address) {
        return new String[] {name, value, "principal", principal, "client_id", clientId, "address", address};
    }
}
