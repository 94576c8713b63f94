package io.millrace.replication.throttle;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;

/**
 * Separates the fetches of a copy that only make up for new records from those that reduce its backlog. If only the latter are throttled,
 * the backlog shrinks at the rate of the throttle, however fast producers write. Not thread-safe.
 */
public final class CopyBacklog {
    private static final long UNKNOWN = -1;

    private long highWatermark = UNKNOWN;

    /** Offsets that the leader has gained during the copy, and that no fetch has made up for. */
    private long gained;

    /** @param batches whole batches of one response, which begin at index 0 */
    public boolean isReducedBy(ByteBuffer batches, long leaderHighWatermark) {
        if (highWatermark != UNKNOWN) {
            gained += Math.max(0, leaderHighWatermark - highWatermark);
        }
        highWatermark = leaderHighWatermark;
        long offsets = 0;
        for (int at = 0; at < batches.limit(); at += RecordBatchFormat.sizeInBytes(batches, at)) {
            offsets += RecordBatchFormat.lastOffsetDelta(batches, at) + 1L;
        }
        if (offsets > gained) {
            // A replica at the high watermark may be joining the in-sync replicas. Its pause would be the producers'
            // too.
            return RecordBatchFormat.baseOffset(batches, 0) < leaderHighWatermark;
        }
        gained -= offsets;
        return false;
    }
}
