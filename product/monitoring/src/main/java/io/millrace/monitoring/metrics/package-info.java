/**
 * The metrics and the health of a broker. For each scrape or export, {@link io.millrace.monitoring.metrics.BrokerMetrics} reads the
 * counters of the other packages and selects a bounded number of series.
 */
@NullMarked
package io.millrace.monitoring.metrics;

import org.jspecify.annotations.NullMarked;
