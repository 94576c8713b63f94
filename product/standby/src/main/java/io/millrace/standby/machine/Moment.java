package io.millrace.standby.machine;

import io.millrace.metadata.ClusterImage;

/**
 * The metadata and the clocks of this cluster before a step.
 *
 * @param timeMs the time of day
 * @param expiryMs the time of day on which the brokers agree. Only it lets a delay end
 * @param steadyMs of a monotonic clock
 */
public record Moment(ClusterImage image, long timeMs, long expiryMs, long steadyMs) {}
