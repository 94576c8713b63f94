package io.millrace.queues.delivery;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Remembers by when offsets were in the log. The delay of a record starts then at the latest, whatever its timestamp says. */
final class ArrivalTimes {
    private static final int STEPS_PER_DELAY = 50;

    /** Times of a steady clock, by the end offset of the log. */
    private final NavigableMap<Long, Long> times = new TreeMap<>();

    /** Notes the present end of the log. Keeps a fixed number of entries. */
    void observe(long endOffset, long nowMs, long delayMs) {
        long stepMs = Math.max(1, delayMs / STEPS_PER_DELAY);
        add(endOffset, Math.ceilDiv(nowMs, stepMs) * stepMs);
        while (times.size() > 1 && latestMs(times.firstKey(), nowMs) + delayMs <= nowMs) {
            times.pollFirstEntry();
        }
    }

    void add(long endOffset, long timeMs) {
        Map.Entry<Long, Long> last = times.lastEntry();
        if (last == null || endOffset > last.getKey()) {
            if (last != null && last.getValue() == timeMs) {
                times.pollLastEntry();
            }
            times.put(endOffset, timeMs);
        }
    }

    /** The latest time at which a record can have arrived. */
    long latestMs(long offset, long nowMs) {
        Map.Entry<Long, Long> entry = times.higherEntry(offset);
        return entry == null ? nowMs : Math.min(nowMs, entry.getValue());
    }
}
