package io.millrace.monitoring.metrics;

import io.millrace.insight.activity.BrokerActivity;
import io.millrace.insight.activity.DependencyRow;
import java.util.List;

/** The services and files outside this broker on which it depends. */
record DependencyMetrics(BrokerActivity activity) implements MetricsSource {
    @Override
    public void addTo(MetricFamilies metrics) {
        List<DependencyRow> rows = activity.dependencies();
        metrics.gauge(
                "millrace_dependency_up",
                "1 if the last use or check of a service or file outside the broker has succeeded.");
        rows.forEach(row -> metrics.sample(row.problem().isEmpty() ? 1 : 0, labels(row)));
        metrics.gauge(
                "millrace_dependency_blocks_logins",
                "1 if the broker has no key of an issuer, and so accepts none of its tokens.");
        rows.forEach(row -> metrics.sample(row.blocksLogins() ? 1 : 0, labels(row)));
    }

    private static String[] labels(DependencyRow row) {
        return new String[] {"kind", row.kind(), "target", row.target()};
    }
}
