package io.millrace.storage.budget;

import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateBudget.Priority;
import io.millrace.protocol.state.StateKind;
import org.apache.kafka.common.TopicPartition;

/**
 * Limits the heap that grows with the records of all logs: their sealed segments, and the newest index entries of their active ones. No append
 * is refused for it. Instead, logs with many segments start fewer new ones, and index entries are written to their files sooner.
 *
 * <p>Logs count their growth here, and the store replaces that count by the true one from time to time. So logs that are closed, moved or
 * reopened need not give anything back. Safe for any thread.
 */
public final class SegmentBudget {
    /** A segment with the paths of its files. */
    public static final int SEGMENT_BYTES = 1_500;

    /** Any log may have this many sealed segments, so that retention and compaction have something to work on. */
    private static final int SEGMENTS_MIN = 2;

    private final StateBudget budget;
    private volatile int logs = 1;

    public SegmentBudget(StateBudget budget) {
        this.budget = budget;
    }

    public static SegmentBudget unlimited() {
        return new SegmentBudget(StateBudget.unlimited(StateKind.SEGMENTS));
    }

    /** @param bytes negative for heap that is free again */
    public void add(long bytes) {
        budget.add(bytes);
    }

    /** Takes the true usage of so many open logs. */
    public void measured(long bytes, int openLogs) {
        budget.measured(bytes);
        logs = Math.max(1, openLogs);
    }

    /** Whether index entries may stay in memory. They leave half of the budget to segments, which have no other place. */
    public boolean hasRoomForIndexes() {
        return budget.usedBytes() < budget.limitBytes() / 2;
    }

    /** Whether a log with so many sealed segments may seal another before it has the default size. Half of an equal share is certain. */
    public boolean hasRoomForSegment(int sealedSegments) {
        return budget.hasRoom(SEGMENT_BYTES, Priority.NEW)
                || sealedSegments < Math.max(SEGMENTS_MIN, budget.limitBytes() / SEGMENT_BYTES / 2 / logs);
    }

    /** Counts and logs that a log continues in a segment that is full by its topic's settings. */
    public void postponed(TopicPartition partition, int segments) {
        budget.limited("Postponed a new segment of " + partition + ", which has " + segments);
    }
}
