package io.millrace.monitoring.metrics;

import io.millrace.insight.activity.MemoryRow;
import java.util.List;

/** The memory budgets of this broker, by kind of state. */
record MemoryMetrics(List<MemoryRow> budgets) implements MetricsSource {
    private static final String LABEL = "state";

    @Override
    public void addTo(MetricFamilies metrics) {
        metrics.gauge("millrace_state_used_bytes", "Estimated heap of a kind of state.");
        budgets.forEach(budget -> metrics.sample(LABEL, budget.state(), budget.usedBytes()));
        metrics.gauge(
                "millrace_state_limit_bytes", "Budget of a kind of state. New state is refused from 80 % of it on.");
        budgets.forEach(budget -> metrics.sample(LABEL, budget.state(), budget.limitBytes()));
        metrics.counter("millrace_state_limited_total", "Refusals and evictions because a budget had no room.");
        budgets.forEach(budget -> metrics.sample(LABEL, budget.state(), budget.limited()));
    }
}
