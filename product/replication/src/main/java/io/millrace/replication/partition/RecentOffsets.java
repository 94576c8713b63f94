package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Recent end positions of the log, so that the file position for an offset that a follower names is found without
 * reading an index. A ring of fixed size, guarded by the partition's lock.
 */
final class RecentOffsets {
    private static final int CAPACITY = 32;

    private final @Nullable LogPosition[] ends = new LogPosition[CAPACITY];
    private int next;

    void add(LogPosition end) {
        ends[next] = end;
        next = (next + 1) % CAPACITY;
    }

    /** The offset with its file position, or with position -1 if that is unknown: a reader then looks it up. */
    LogPosition find(long offset) {
        for (int back = 1; back <= CAPACITY; back++) {
            LogPosition end = ends[(next - back + CAPACITY) % CAPACITY];
            if (end == null || end.offset() < offset) {
                break;
            }
            if (end.offset() == offset) {
                return end;
            }
        }
        return new LogPosition(offset, -1, -1);
    }

    /** To be called when the log was truncated, which makes the positions invalid. */
    void clear() {
        Arrays.fill(ends, null);
    }
}
