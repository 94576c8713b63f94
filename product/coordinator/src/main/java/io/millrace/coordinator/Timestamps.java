package io.millrace.coordinator;

/**
 * The current time on two clocks.
 *
 * @param wallMs milliseconds since 1970, for timestamps of records; may jump
 * @param steadyMs milliseconds since an arbitrary point, for deadlines and timers; never jumps
 */
public record Timestamps(long wallMs, long steadyMs) {}
