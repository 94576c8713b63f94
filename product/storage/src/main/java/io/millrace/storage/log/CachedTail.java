package io.millrace.storage.log;

import io.millrace.storage.LogPosition;
import java.util.ArrayDeque;
import java.util.Queue;

/** Tracks which offsets were written so recently that the page cache still has them. One thread writes, any thread reads. */
public final class CachedTail {
    /** The tail has at least this many bytes, once that much was written. */
    static final int MIN_BYTES = 16 << 20;

    /** The start of the tail moves in steps of about this size. */
    static final int STEP_BYTES = 2 << 20;

    /** The later starts, the oldest first. */
    private final Queue<Step> steps = new ArrayDeque<>(0);

    private volatile LogPosition start;
    private long writtenBytes;
    private long lastStepBytes;

    private record Step(LogPosition end, long writtenBytes) {}

    /** @param end the log's end when it was opened: nothing before it counts as cached */
    CachedTail(LogPosition end) {
        start = end;
    }

    public LogPosition start() {
        return start;
    }

    public boolean covers(long offset) {
        return offset >= start.offset();
    }

    void grew(LogPosition newEnd, int bytes) {
        writtenBytes += bytes;
        if (writtenBytes - lastStepBytes < STEP_BYTES) {
            return;
        }
        lastStepBytes = writtenBytes;
        steps.add(new Step(newEnd, writtenBytes));
        while (writtenBytes - steps.element().writtenBytes() >= MIN_BYTES) {
            start = steps.remove().end();
        }
    }
}
