package io.millrace.storage.append;

import io.millrace.storage.LogConfig;
import io.millrace.storage.segment.SegmentLimits;

/** Decides when the file of a log is extended, and how far. Used by the thread that holds the log's writer role. */
final class PreallocationPolicy {
    private static final long CONGESTION_BACKOFF_MS = 200;
    private static final int DISK_STEPS_AHEAD = 32;

    /** Larger writes rarely go to the journal, and their flushes take longer in preallocated space. */
    private static final int DISK_WRITE_BYTES_MAX = 64 << 10;

    private final BusyPeriod busy;
    private long bytesSinceStep;
    private long lastAhead;
    private long congestedMs = -CONGESTION_BACKOFF_MS;

    /**
     * The file of the active segment.
     *
     * @param tailEnd at least the written end
     * @param stableHash a number that differs between segments
     */
    record Space(long writtenEnd, long tailEnd, long stableHash) {}

    /** @param nowMs the time of the log's first write. Idle time before it would lower the rate */
    PreallocationPolicy(long nowMs) {
        this.busy = new BusyPeriod(nowMs);
    }

    /** Reports a write. Returns the bytes since the last {@link #decide}, which is due after each step. */
    long grewBy(int bytes, LogConfig config) {
        if (bytes <= DISK_WRITE_BYTES_MAX || config.durability() != LogConfig.Durability.DISK) {
            bytesSinceStep += bytes;
        }
        return bytesSinceStep;
    }

    /** Returns the bytes to add behind the tail. 0 unless the log is busy and has little space left. */
    long decide(Space space, int stepBytes, LogConfig config, long nowMs) {
        long ahead = busy.grewBy(bytesSinceStep, nowMs);
        long leftMin = 2 * bytesSinceStep;
        bytesSinceStep = 0;
        if (config.durability() == LogConfig.Durability.DISK) {
            ahead = Math.min(ahead, aheadMaxAtDurabilityDisk(space, stepBytes));
        } else {
            // early, because write-back can congest the disk for seconds
            leftMin = Math.max(leftMin, Math.min(ahead, lastAhead) / 2);
        }
        boolean backsOff = Math.abs(nowMs - congestedMs) < CONGESTION_BACKOFF_MS; // the clock may be set back
        if (backsOff || space.tailEnd - space.writtenEnd >= leftMin) {
            return 0;
        }
        lastAhead = ahead;
        long end = space.writtenEnd + ahead;
        // Each allocation may wait for the disk, so a small rest of the segment does not get one of its own.
        int segmentBytes = SegmentLimits.bytes(config);
        boolean takesRest = end + ahead / 4 >= segmentBytes;
        return Math.max(0, (takesRest ? segmentBytes : end) - space.tailEnd);
    }

    /**
     * The flusher, which serves all logs, may wait while one allocates space. So it takes little at a time, and an amount that differs between logs, because
     * those of one topic would otherwise all allocate at the same moment.
     */
    private long aheadMaxAtDurabilityDisk(Space space, int stepBytes) {
        long least = (long) DISK_STEPS_AHEAD * stepBytes;
        return least + Long.remainderUnsigned(space.stableHash, least);
    }

    /** Reports that a congested disk has prevented a preallocation. */
    void congested(long nowMs) {
        congestedMs = nowMs;
    }

    boolean isBusy(long nowMs) {
        return !busy.isOver(nowMs);
    }
}
