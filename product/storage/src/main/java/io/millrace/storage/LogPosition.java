package io.millrace.storage;

/**
 * An offset with its position in the log's files, so that a read up to it needs no index lookup.
 *
 * @param segmentBaseOffset base offset of the segment that has the offset, -1 if unknown
 * @param position byte position in that segment, -1 if unknown
 */
public record LogPosition(long offset, long segmentBaseOffset, int position) {}
