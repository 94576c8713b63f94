package io.millrace.coordinator;

/**
 * The current time on three clocks.
 *
 * @param wallMs milliseconds since 1970, for timestamps of records; may jump
 * @param steadyMs milliseconds since an arbitrary point, for deadlines and timers; never jumps
 * @param expiryMs the wall clock for decisions that delete for good; it follows a large jump forward only after a wait
 */
public record Timestamps(long wallMs, long steadyMs, long expiryMs) {
    /** With a wall clock that is not in doubt. */
    public Timestamps(long wallMs, long steadyMs) {
        this(wallMs, steadyMs, wallMs);
    }
}
