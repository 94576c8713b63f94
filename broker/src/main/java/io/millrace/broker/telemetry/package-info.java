/**
 * Metrics that clients push to this broker (KIP-714).
 *
 * <pre>
 * GetTelemetrySubscriptions -> {@link io.millrace.broker.telemetry.ClientTelemetry} -> {@link io.millrace.broker.telemetry.MetricsSubscriptions}
 * PushTelemetry -> {@link io.millrace.broker.telemetry.ClientTelemetry} -> {@link io.millrace.broker.telemetry.OtlpDecoder}
 *               -> {@link io.millrace.broker.telemetry.PushedMetrics} -> /metrics
 * </pre>
 */
@NullMarked
package io.millrace.broker.telemetry;

import org.jspecify.annotations.NullMarked;
