/**
 * Metrics that clients push to this broker (KIP-714).
 *
 * <pre>
 * GetTelemetrySubscriptions -> {@link io.millrace.monitoring.telemetry.ClientTelemetry} -> {@link io.millrace.monitoring.telemetry.MetricsSubscriptions}
 * PushTelemetry -> {@link io.millrace.monitoring.telemetry.ClientTelemetry} -> {@link io.millrace.monitoring.telemetry.OtlpDecoder}
 *               -> {@link io.millrace.monitoring.telemetry.PushedMetrics} -> /metrics
 * </pre>
 */
@NullMarked
package io.millrace.monitoring.telemetry;

import org.jspecify.annotations.NullMarked;
