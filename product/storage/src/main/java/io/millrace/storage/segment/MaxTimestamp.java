package io.millrace.storage.segment;

/** The largest timestamp of a segment in ms, and the last offset of the first batch with it. */
public record MaxTimestamp(long timestampMs, long offset) {
    public static final MaxTimestamp NONE = new MaxTimestamp(-1, -1);
}
