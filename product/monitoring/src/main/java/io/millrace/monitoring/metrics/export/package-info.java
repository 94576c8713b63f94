/**
 * Publishes the metrics with Micrometer, at {@code GET /metrics} and over OTLP, and serves the health pages. No other package uses
 * Micrometer, so that it is loaded only when it is needed (decision 0031).
 */
@NullMarked
package io.millrace.monitoring.metrics.export;

import org.jspecify.annotations.NullMarked;
