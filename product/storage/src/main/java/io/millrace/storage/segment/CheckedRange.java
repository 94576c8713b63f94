package io.millrace.storage.segment;

/**
 * The part of a segment file in which contiguous batches were found or written since the broker started. There is one range: reads
 * that continue at its end extend it, reads elsewhere replace it. Safe for any thread. If two threads change it at once, one change
 * is lost, which only costs a repeated check.
 */
final class CheckedRange {
    private volatile Range range = new Range(0, 0);

    private record Range(int from, int to) {}

    void reset(int from, int to) {
        range = new Range(from, to);
    }

    boolean covers(int from, int to) {
        Range current = range;
        return current.from <= from && to <= current.to;
    }

    /** Returns the position from which a read that starts at {@code from} has to check batches. */
    int uncheckedFrom(int from) {
        Range current = range;
        return current.from <= from && from <= current.to ? current.to : from;
    }

    /** Adds a part that consists of contiguous batches. */
    void add(int from, int to) {
        Range current = range;
        range = current.from <= from && from <= current.to
                ? new Range(current.from, Math.max(current.to, to))
                : new Range(from, to);
    }
}
