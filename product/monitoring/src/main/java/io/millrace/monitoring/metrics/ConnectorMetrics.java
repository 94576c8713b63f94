package io.millrace.monitoring.metrics;

import io.millrace.admin.connector.ConnectorReports;
import io.millrace.api.connector.ConnectorList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** The states of the connectors. Only the broker that leads the topic with their reports exports them. */
final class ConnectorMetrics implements MetricsSource {
    private static final int CONNECTORS_MAX = 1_000;

    private final ConnectorReports reports;
    private final int brokerId;
    private final BackgroundValue<ConnectorList> value;

    ConnectorMetrics(ConnectorReports reports, int brokerId) {
        this.reports = reports;
        this.brokerId = brokerId;
        this.value = new BackgroundValue<>(
                "connectors",
                reports::list,
                task -> Thread.ofPlatform().daemon().name("connector-reports").start(task),
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    @Override
    public void addTo(MetricFamilies metrics) {
        List<ConnectorList.Row> rows = !reports.isLedBy(brokerId)
                ? List.of()
                : value.get().stream()
                        .flatMap(result -> result.value().rows().stream())
                        .sorted(Comparator.comparing(row -> !row.verdict().hasProblem()))
                        .limit(CONNECTORS_MAX)
                        .toList();
        metrics.gauge("millrace_connector_state", "1 for the present state of a connector.");
        rows.forEach(row -> metrics.sample(
                1,
                "workers",
                row.workers(),
                "connector",
                row.connector().name(),
                "state",
                row.verdict().state()));
        metrics.gauge(
                "millrace_connector_problem",
                "1 if a connector has failed, retries, has no tasks or no worker, or is stalled.");
        sample(metrics, rows, row -> row.verdict().hasProblem() ? 1 : 0);
        metrics.gauge(
                "millrace_connector_skipped_records",
                "Records that the tasks of a connector have skipped after errors, since they started.");
        sample(metrics, rows, row -> row.connector().skipped().records());
        metrics.gauge(
                "millrace_connector_dead_letters",
                "Dead letters that the tasks of a sink have written since they started.");
        sample(metrics, rows, row -> row.connector().skipped().deadLetters());
    }

    private static void sample(
            MetricFamilies metrics, List<ConnectorList.Row> rows, ToLongFunction<ConnectorList.Row> number) {
        rows.forEach(row -> metrics.sample(
                number.applyAsLong(row),
                "workers",
                row.workers(),
                "connector",
                row.connector().name()));
    }
}
