package io.millrace.monitoring.metrics;

/** Adds metric families to a scrape. May wait. */
@FunctionalInterface
interface MetricsSource {
    void addTo(MetricFamilies metrics);
}
