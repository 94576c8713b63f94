package io.millrace.broker.audit;

import io.millrace.protocol.state.BoundedCache;
import io.millrace.protocol.state.HeapSizes;

/**
 * Decides which of the events that clients can cause as often as they like are written, so that no client fills the disk: the same event
 * once a minute, and a few lines a second. Safe for any thread.
 */
final class RepeatedEvents {
    static final int SUPPRESS = -1;

    private static final int MAX_BYTES = 2 << 20;
    private static final long INTERVAL_MS = 60_000;
    private static final long SECOND_MS = 1_000;

    private final int linesPerSecond;
    /** The time at which each event was written last. */
    private final BoundedCache<Object, Long> written = new BoundedCache<>(MAX_BYTES);

    private long second = Long.MIN_VALUE;
    private int lines;
    private int suppressed;

    RepeatedEvents(int linesPerSecond) {
        this.linesPerSecond = linesPerSecond;
    }

    /** Returns the number of events that were suppressed before this one, or {@link #SUPPRESS} if it is one of them. */
    synchronized int add(Object event, long nowMs) {
        if (nowMs / SECOND_MS != second) {
            second = nowMs / SECOND_MS;
            lines = 0;
        }
        Long last = written.get(event);
        if (lines >= linesPerSecond || (last != null && nowMs - last < INTERVAL_MS)) {
            suppressed++;
            return SUPPRESS;
        }
        lines++;
        written.put(event, nowMs, HeapSizes.MAP_ENTRY + HeapSizes.of(event.toString()));
        int before = suppressed;
        suppressed = 0;
        return before;
    }
}
