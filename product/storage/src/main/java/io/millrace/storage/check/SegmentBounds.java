package io.millrace.storage.check;

import io.millrace.storage.log.LeaderEpochs;

/**
 * The facts about a segment that its batches must agree with.
 *
 * @param size bytes of its batches
 * @param endOffset the base offset of the next segment, or the end of the log
 * @param mayHaveGaps false if gaps between batches are unusual, because this broker has not compacted the segment, and will not
 * @param mayEndWithGap whether the offsets before the end offset may have no batch, as after compaction
 */
public record SegmentBounds(
        long baseOffset, int size, long endOffset, boolean mayHaveGaps, boolean mayEndWithGap, LeaderEpochs epochs) {}
