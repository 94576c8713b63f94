package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import io.millrace.storage.LogView;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the durable end and the high watermark of one replica. It remembers the last ends of the log, so that the file position
 * for an offset that another broker names is found without reading an index. Pure.
 */
final class HighWatermark {
    static final LogPosition START = new LogPosition(0, 0, 0);

    private static final int RECENT_ENDS = 32;

    private final @Nullable LogPosition[] recentEnds = new LogPosition[RECENT_ENDS];
    private int nextEnd;
    private LogPosition durable = START;
    private LogPosition committed = START;

    LogPosition committed() {
        return committed;
    }

    long durableOffset() {
        return durable.offset();
    }

    /** Starts with the high watermark that the log has stored, which is a lower bound. */
    void opened(LogView log) {
        LogPosition end = log.end();
        grew(end);
        // Only committed records are ever deleted or evicted.
        committed = find(Math.min(Math.max(log.committed(), log.localStartOffset()), end.offset()));
    }

    void grew(LogPosition end) {
        recentEnds[nextEnd] = end;
        nextEnd = (nextEnd + 1) % RECENT_ENDS;
    }

    void durable(LogPosition end) {
        durable = end;
    }

    /** @param isEmpty whether the log starts at its end. The records before that were deleted or evicted, so they are committed */
    void truncated(LogPosition end, boolean isEmpty) {
        Arrays.fill(recentEnds, null);
        durable = end;
        if (isEmpty || committed.offset() > end.offset()) {
            committed = end;
        }
    }

    /** Returns whether the high watermark has advanced. */
    boolean advanceAsLeader(long offset) {
        return advance(offset, durable);
    }

    /** Takes over the leader's high watermark, up to the end of this log. Returns whether it has advanced. */
    boolean advanceAsFollower(long offset, LogPosition end) {
        return advance(Math.min(offset, end.offset()), end);
    }

    /** @param known a position that saves the search if it has this offset */
    private boolean advance(long offset, LogPosition known) {
        if (offset <= committed.offset()) {
            return false;
        }
        committed = offset == known.offset() ? known : find(offset);
        return true;
    }

    /** The offset with its file position, or with position -1 if that is unknown: a reader then looks it up. */
    private LogPosition find(long offset) {
        for (int back = 1; back <= RECENT_ENDS; back++) {
            LogPosition end = recentEnds[(nextEnd - back + RECENT_ENDS) % RECENT_ENDS];
            if (end == null || end.offset() < offset) {
                break;
            }
            if (end.offset() == offset) {
                return end;
            }
        }
        return new LogPosition(offset, -1, -1);
    }
}
