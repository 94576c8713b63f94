package io.millrace.storage.append;

import io.millrace.storage.LogConfig;

/** Decides when the file of a log is extended, and how far. Used by the thread that holds the log's writer role. */
final class PreallocationPolicy {
    private static final long CONGESTION_BACKOFF_MS = 200;
    private static final int DISK_STEPS_AHEAD = 32;

    private final int stepBytes;
    private final BusyPeriod busy;
    private long bytesSinceStep;
    private long congestedMs = -CONGESTION_BACKOFF_MS;

    /**
     * The file of the active segment.
     *
     * @param allocatedEnd at least the written end
     * @param stableHash a number that differs between segments
     */
    record Space(long writtenEnd, long allocatedEnd, long stableHash) {}

    /** @param stepBytes a decision is due each time the log has grown by this much */
    PreallocationPolicy(int stepBytes, long nowMs) {
        this.stepBytes = stepBytes;
        this.busy = new BusyPeriod(nowMs);
    }

    /** Reports a write. Returns whether {@link #decide} is due. */
    boolean grewBy(int bytes) {
        bytesSinceStep += bytes;
        return bytesSinceStep >= stepBytes;
    }

    /** Returns the bytes to add behind the allocated end. 0 unless the log is busy and has little space left. */
    long decide(Space space, LogConfig config, long nowMs) {
        long ahead = busy.grewBy(bytesSinceStep, nowMs);
        long leftMin = 2 * bytesSinceStep;
        bytesSinceStep = 0;
        if (config.durability() == LogConfig.Durability.DISK) {
            ahead = Math.min(ahead, aheadMaxAtDurabilityDisk(space));
        } else {
            leftMin = Math.max(leftMin, ahead / 2); // early, because write-back can congest the disk for seconds
        }
        boolean backsOff = Math.abs(nowMs - congestedMs) < CONGESTION_BACKOFF_MS; // the clock may be set back
        if (backsOff || space.allocatedEnd - space.writtenEnd >= leftMin) {
            return 0;
        }
        return Math.max(0, Math.min(space.writtenEnd + ahead, config.segmentBytes()) - space.allocatedEnd);
    }

    /**
     * The appends of all logs wait while one allocates space. So it takes little at a time, and an amount that differs between logs, because
     * those of one topic would otherwise all allocate at the same moment.
     */
    private long aheadMaxAtDurabilityDisk(Space space) {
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
