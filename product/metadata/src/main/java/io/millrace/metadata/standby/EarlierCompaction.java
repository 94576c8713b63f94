package io.millrace.metadata.standby;

/**
 * The settings under which a primary has removed the tombstones of a topic sooner than it does now. A standby that was absent cannot have seen them.
 *
 * @param tombstoneMs the lowest delete.retention.ms of all such settings
 * @param untilMs the time of day at which the last of them ended
 */
public record EarlierCompaction(long tombstoneMs, long untilMs) {
    /** Covers the clocks of two clusters, and a cleaning that had begun. */
    private static final long MARGIN_MS = 60_000;

    /** Whether these settings may have applied to records that the primary got after a time of the standby's clock. */
    public boolean appliedAfter(long timeMs) {
        return untilMs + MARGIN_MS >= timeMs;
    }
}
