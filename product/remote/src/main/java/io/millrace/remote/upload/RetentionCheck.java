package io.millrace.remote.upload;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore.RetentionHold;

/** Applies {@code retention.ms} and {@code retention.bytes} to the segments of a log, the oldest first, as Kafka does. Single use. */
final class RetentionCheck {
    private final Limits limits;
    private long remainingBytes;

    /**
     * @param expiredBeforeMs a segment whose records are all older is deleted
     * @param bytes -1 for no limit
     * @param heldFrom as of {@link RetentionHold}
     */
    record Limits(long expiredBeforeMs, long bytes, long heldFrom) {
        static Limits of(LogConfig config, long nowMs) {
            boolean deletes = config.cleanup().deletes();
            return new Limits(
                    deletes && config.retentionMs() >= 0 ? nowMs - config.retentionMs() : Long.MIN_VALUE,
                    deletes ? config.retentionBytes() : -1,
                    RetentionHold.NOTHING);
        }
    }

    /** @param logBytes the size of the log, in which records that are both local and remote count once */
    RetentionCheck(Limits limits, long logBytes) {
        this.limits = limits;
        this.remainingBytes = logBytes;
    }

    /** Returns whether the next segment is deleted. After a segment that is not, the answers have no meaning. */
    boolean deletes(long sizeInBytes, long timestampMs, long endOffset) {
        remainingBytes -= sizeInBytes;
        return (timestampMs < limits.expiredBeforeMs && endOffset <= limits.heldFrom)
                || (limits.bytes >= 0 && remainingBytes >= limits.bytes);
    }
}
