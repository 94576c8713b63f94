package io.millrace.insight.lag;

import io.millrace.insight.lag.LeaderLogs.Range;

/**
 * The position of a group in one partition.
 *
 * @param offset the committed offset, or the start offset of a share group; negative if there is none
 * @param unfinished records from that offset on that a share group has not finished; negative for other groups
 */
public record GroupPosition(long offset, long unfinished) {
    /** The group reads the partition, but has no offset in it. Its lag depends on what the members do without one. */
    public static final GroupPosition UNCOMMITTED = committed(ConsumerLag.UNKNOWN);

    /** The share coordinator of the partition does not answer. */
    public static final GroupPosition UNREADABLE = new GroupPosition(ConsumerLag.UNKNOWN, Long.MIN_VALUE);

    public static GroupPosition committed(long offset) {
        return new GroupPosition(offset, ConsumerLag.UNKNOWN);
    }

    public boolean isReadable() {
        return !equals(UNREADABLE);
    }

    public boolean hasOffset() {
        return offset >= 0;
    }

    /** Number of offsets that the group has not consumed; 0 without an offset. Records that were deleted do not count. */
    long unread(Range range) {
        long behind = hasOffset() ? Math.max(0, range.end() - Math.max(offset, range.start())) : 0;
        return unfinished < 0 ? behind : Math.min(behind, unfinished);
    }
}
