package io.millrace.monitoring.metrics;

import io.millrace.http.HttpBudgets;
import io.millrace.network.NetworkServer;
import io.millrace.protocol.records.RecordMemory;
import io.millrace.protocol.state.BudgetUsage;
import java.util.Map;
import java.util.TreeMap;

/** The budgets of memory for requests, each summed over all users. */
record RequestMemoryMetrics(NetworkServer network, HttpBudgets http) implements MetricsSource {
    private static final String LABEL = "budget";

    @Override
    public void addTo(MetricFamilies metrics) {
        Map<String, BudgetUsage> budgets = new TreeMap<>(network.budgets());
        budgets.put("records", RecordMemory.SHARED.usage());
        budgets.put("http_requests", http.requests().usage());
        budgets.put("http_before_login", http.beforeLogin().usage());
        budgets.put("http_streams", http.streams().usage());
        metrics.gauge("millrace_request_memory_used_bytes", "Memory that requests hold of a budget.");
        budgets.forEach((name, usage) -> metrics.sample(LABEL, name, usage.usedBytes()));
        metrics.gauge("millrace_request_memory_limit_bytes", "Size of a budget for the requests of all users.");
        budgets.forEach((name, usage) -> metrics.sample(LABEL, name, usage.limitBytes()));
        metrics.counter("millrace_request_memory_waits_total", "Times that a request has waited for room in a budget.");
        budgets.forEach((name, usage) -> metrics.sample(LABEL, name, usage.waits()));
        metrics.counter(
                "millrace_request_memory_refusals_total", "Times that a request was denied memory of a budget.");
        budgets.forEach((name, usage) -> metrics.sample(LABEL, name, usage.refusals()));
    }
}
