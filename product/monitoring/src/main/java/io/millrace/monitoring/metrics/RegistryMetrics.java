package io.millrace.monitoring.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/** Counts the requests of this broker's clients to the schema registry, and reports them with its size. Safe for any thread. */
public final class RegistryMetrics implements MetricsSource {
    private final IntSupplier schemas;
    private final IntSupplier subjects;
    private final Map<Integer, LongAdder> byStatus = new ConcurrentHashMap<>();

    public RegistryMetrics(IntSupplier schemas, IntSupplier subjects) {
        this.schemas = schemas;
        this.subjects = subjects;
    }

    public void answered(int status) {
        byStatus.computeIfAbsent(status, _ -> new LongAdder()).increment();
    }

    @Override
    public void addTo(MetricFamilies metrics) {
        metrics.counter(
                "millrace_registry_requests_total",
                "Requests of this broker's clients to the schema registry, by HTTP status.");
        byStatus.forEach((status, count) -> metrics.sample(count.sum(), "status", status.toString()));
        metrics.gauge(
                        "millrace_registry_schemas",
                        "Schemas of the registry, with soft-deleted ones. 0 unless this broker leads it.")
                .sample(schemas.getAsInt());
        metrics.gauge(
                        "millrace_registry_subjects",
                        "Subjects of the registry, with soft-deleted ones. 0 unless this broker leads it.")
                .sample(subjects.getAsInt());
    }
}
