package io.millrace.storage;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A part of a log, which one replica reads for the repair of another. Starts at the requested offset.
 *
 * @param endOffset offset behind this part. It may be before the end of the request, and is always behind its start
 * @param intact false if the replica does not have these offsets, or has damage there. An intact part lacks only what compaction removed
 * @param batches the complete batches that have offsets of this part
 * @param aborted the aborted transactions with records or markers in this part
 * @param epoch leader epoch of the last offset of this part, -1 if unknown
 * @param epochBehindRequest leader epoch of the offset behind the request, -1 if the log ends before it
 */
public record LogCopy(
        long endOffset,
        boolean intact,
        ByteBuffer batches,
        List<AbortedRecords> aborted,
        int epoch,
        int epochBehindRequest,
        Origin origin) {
    /**
     * The log that the part is from.
     *
     * @param committed its high watermark
     * @param compacted whether compaction may have removed records from it
     */
    public record Origin(long logStartOffset, long committed, boolean compacted) {}

    /** Returns a part that the replica does not have. */
    public static LogCopy missing(long endOffset, Origin origin) {
        return new LogCopy(endOffset, false, ByteBuffer.allocate(0), List.of(), -1, -1, origin);
    }
}
