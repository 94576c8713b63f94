package io.millrace.formats;

import java.util.OptionalLong;

/**
 * Selects records by their timestamps, for all readers. Timestamps need not be in order, so a reader tests each record. The time index knows
 * only the largest timestamps: a reader can skip what precedes the first record of the range, but has to read on to the end of the partition.
 *
 * @param fromMs inclusive
 * @param toMs exclusive
 */
public record TimeRange(long fromMs, long toMs) {
    public static final TimeRange ALL = new TimeRange(Long.MIN_VALUE, Long.MAX_VALUE);

    public static TimeRange of(OptionalLong fromMs, OptionalLong toMs) {
        return new TimeRange(fromMs.orElse(ALL.fromMs), toMs.orElse(ALL.toMs));
    }

    /** A range without an end. Checkpoints and cursors store 0 for no start, so 0 also includes records without a timestamp. */
    public static TimeRange since(long fromMs) {
        return fromMs == 0 ? ALL : new TimeRange(fromMs, ALL.toMs);
    }

    public boolean contains(long timestampMs) {
        return timestampMs >= fromMs && !endsBefore(timestampMs);
    }

    public boolean endsBefore(long timestampMs) {
        return toMs != ALL.toMs && timestampMs >= toMs;
    }

    public TimeRange withoutStart() {
        return new TimeRange(ALL.fromMs, toMs);
    }
}
