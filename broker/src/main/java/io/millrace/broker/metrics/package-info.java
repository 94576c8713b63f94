/**
 * The Prometheus endpoint {@code GET /metrics}, on the address of {@code metrics.listen}, and the health pages for
 * supervisors. For each scrape {@link io.millrace.broker.metrics.BrokerMetrics} collects the current values and writes them
 * with {@link io.millrace.broker.metrics.MetricsText}. There is no registry.
 */
@NullMarked
package io.millrace.broker.metrics;

import org.jspecify.annotations.NullMarked;
