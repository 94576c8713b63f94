package io.millrace.sql.continuous;

/**
 * The settings of tumbling windows, which are aligned to 1970-01-01 in UTC.
 *
 * @param graceMs how far the time of a partition may pass the end of a window before records of that window are late
 * @param idleMs how long a partition must be without new records before the clock replaces its time
 * @param firstStartMs a new group writes no window that starts earlier
 */
public record WindowRules(long sizeMs, long graceMs, long idleMs, long firstStartMs) {
    long startOf(long timestampMs) {
        return timestampMs - timestampMs % sizeMs;
    }

    boolean isOver(long startMs, long timeMs) {
        return startMs + sizeMs + graceMs <= timeMs;
    }
}
