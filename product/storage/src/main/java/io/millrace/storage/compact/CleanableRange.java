package io.millrace.storage.compact;

import io.millrace.storage.LogConfig.Compaction;
import io.millrace.storage.LogPosition;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.producer.LastRecord;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Determines which part of a log can be compacted, from its state at one time. Reads batch headers and indexes if the
 * configuration has lags.
 */
final class CleanableRange {
    private final SegmentList segments;
    private final Compaction config;
    private final long cleanedTo;
    private final long nowMs;
    private final long recoveryPoint;
    private final long committed;
    private final long limit;
    private final long committedEnd;

    /** @param cleanedTo offset up to which the log is compacted already */
    CleanableRange(LogState state, long cleanedTo, long nowMs) {
        this.config = state.config().cleanup().compaction();
        this.cleanedTo = cleanedTo;
        this.nowMs = nowMs;
        // Read in this order: each value can only grow, so an older one is a safe limit for what is read after it.
        LogPosition checkpointed = state.recoveryPoint();
        this.recoveryPoint = checkpointed.offset();
        this.committed = Math.min(state.committed(), state.durable().offset());
        this.limit = Math.min(
                limit(state, checkpointed, committed), state.config().cleanup().limitOffset());
        this.committedEnd = Math.min(state.flushed().offset(), state.durable().offset());
        this.segments = state.segments();
    }

    /** Returns the offset up to which recovery changes nothing, all records are committed, and all transactions are decided. */
    private static long limit(LogState state, LogPosition recoveryPoint, long committed) {
        long flushed =
                Math.min(recoveryPoint.segmentBaseOffset(), state.flushed().offset());
        LogPosition end = new LogPosition(committed, -1, -1);
        return Math.min(flushed, state.unstable().stableBefore(end).offset());
    }

    SegmentList segments() {
        return segments;
    }

    Compaction config() {
        return config;
    }

    /** Offset up to which neither recovery nor a new leader changes the log. */
    long settledTo() {
        return Math.min(recoveryPoint, committed);
    }

    /** Whether the last record of a producer may be truncated or lost, so that an earlier one becomes the last. */
    boolean mayBeTruncated(@Nullable LastRecord last) {
        return last == null
                || last.lastDataOffset() == LastRecord.NO_DATA
                || last.lastDataOffset() >= Math.min(committed, committedEnd);
    }

    /** The end of the committed and flushed log, where a reader may be waiting. */
    long committedEnd() {
        return committedEnd;
    }

    /** Returns the range that can be compacted. */
    CleanableLog find() throws IOException {
        return findBefore(limit);
    }

    /** Returns the range before an offset that can be compacted. */
    CleanableLog findBefore(long offset) throws IOException {
        List<CleanableLog.Part> parts = new ArrayList<>();
        for (int i = 0; i + 1 < segments.size(); i++) {
            parts.add(part(segments.get(i), segments.get(i + 1).baseOffset()));
        }
        return CleanableLog.of(
                parts,
                cleanedTo,
                Math.min(offset, limit),
                new CleanableLog.Lag(config.minLagMs(), config.maxLagMs(), nowMs));
    }

    private CleanableLog.Part part(Segment segment, long end) throws IOException {
        boolean dirty = end > cleanedTo;
        boolean hasMaxLag = config.maxLagMs() < Long.MAX_VALUE;
        return new CleanableLog.Part(
                segment.baseOffset(),
                end,
                segment.sizeInBytes(),
                dirty && hasMaxLag ? segment.firstTimestampMs() : -1,
                dirty && config.minLagMs() > 0 ? segment.maxTimestampMs() : -1);
    }
}
