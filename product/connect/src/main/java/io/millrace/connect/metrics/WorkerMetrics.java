package io.millrace.connect.metrics;

import io.millrace.monitoring.metrics.MetricFamilies;
import io.millrace.monitoring.metrics.MetricFamily;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.connect.runtime.AbstractStatus;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.storage.StatusBackingStore;

/**
 * Collects the states and counters of the connectors and tasks that one worker runs. It reads only memory, so it also answers while the
 * brokers are down. Safe for any thread.
 *
 * @param group of the workers
 * @param restarts gives the automatic restarts by connector; empty unless this worker leads its group
 */
public record WorkerMetrics(Herder herder, String group, String workerId, Supplier<Map<String, Integer>> restarts) {
    private static final String CONNECTOR = "connector";
    private static final String TASK = "task";
    private static final Set<String> TASK_GROUPS =
            Set.of("source-task-metrics", "sink-task-metrics", "task-error-metrics");

    /** @param sources the names of metrics of Kafka Connect, of which a task has at most one */
    private record TaskCounter(String name, String help, Set<String> sources) {}

    private static final List<TaskCounter> COUNTERS = List.of(
            new TaskCounter(
                    "millrace_worker_task_records_read_total",
                    "Records that a source task has returned, or that a sink task has read from its topics.",
                    Set.of("source-record-poll-total", "sink-record-read-total")),
            new TaskCounter(
                    "millrace_worker_task_records_written_total",
                    "Records that a source task has written to topics, or that a sink task has accepted.",
                    Set.of("source-record-write-total", "sink-record-send-total")),
            new TaskCounter(
                    "millrace_worker_task_errors_total",
                    "Failed attempts to convert, transform or write a record, also those that were repeated.",
                    Set.of("total-record-failures")),
            new TaskCounter(
                    "millrace_worker_task_skipped_records_total",
                    "Records that a task has skipped after errors.",
                    Set.of("total-records-skipped")),
            new TaskCounter(
                    "millrace_worker_task_dead_letters_total",
                    "Dead letters that a sink task has sent.",
                    Set.of("deadletterqueue-produce-requests")),
            new TaskCounter(
                    "millrace_worker_task_dead_letter_failures_total",
                    "Dead letters that a sink task has sent, and that could not be written.",
                    Set.of("deadletterqueue-produce-failures")));

    List<MetricFamily> collect() {
        var metrics = new MetricFamilies("workers", group);
        addStates(metrics);
        COUNTERS.forEach(counter -> add(metrics, counter));
        metrics.counter(
                "millrace_worker_connector_restarts_total",
                "Automatic restarts of a connector with its present configuration, from the leader of the workers.");
        restarts.get().forEach((connector, count) -> metrics.sample(count, CONNECTOR, connector));
        return metrics.families();
    }

    /** Kafka Connect has no metrics for a task that it could not create, but it has a status. */
    private void addStates(MetricFamilies metrics) {
        StatusBackingStore statuses = herder.statusBackingStore();
        Collection<String> connectors = List.copyOf(herder.connectors());
        metrics.gauge("millrace_worker_connector_state", "1 for the state of a connector on this worker.");
        connectors.stream()
                .map(statuses::get)
                .filter(Objects::nonNull)
                .filter(this::isHere)
                .forEach(status -> metrics.sample(1, CONNECTOR, status.id(), "state", state(status)));
        metrics.gauge("millrace_worker_task_state", "1 for the state of a task on this worker.");
        connectors.stream()
                .flatMap(connector -> statuses.getAll(connector).stream())
                .filter(this::isHere)
                .forEach(status -> metrics.sample(
                        1,
                        CONNECTOR,
                        status.id().connector(),
                        TASK,
                        Integer.toString(status.id().task()),
                        "state",
                        state(status)));
    }

    private boolean isHere(AbstractStatus<?> status) {
        return workerId.equals(status.workerId());
    }

    private static String state(AbstractStatus<?> status) {
        return status.state().name().toLowerCase(Locale.ROOT);
    }

    private void add(MetricFamilies metrics, TaskCounter counter) {
        metrics.counter(counter.name(), counter.help());
        herder.connectMetrics().metrics().metrics().forEach((name, metric) -> {
            if (TASK_GROUPS.contains(name.group())
                    && counter.sources().contains(name.name())
                    && metric.metricValue() instanceof Number value) {
                Map<String, String> tags = name.tags();
                metrics.sample(value, CONNECTOR, tags.getOrDefault(CONNECTOR, ""), TASK, tags.getOrDefault(TASK, ""));
            }
        });
    }
}
