package io.millrace.storage.retention;

import io.millrace.storage.LogConfig;
import io.millrace.system.CheckSchedule;
import java.util.List;

/** Decides which of a log's oldest segments are deleted or evicted, as Kafka does. */
final class RetentionRules {
    private RetentionRules() {}

    /**
     * A segment with its age.
     *
     * @param endOffset offset behind the segment
     * @param latestMs its largest timestamp, or the time of its last change unless that timestamp {@link #givesAge}
     */
    record SegmentAge(long endOffset, long sizeInBytes, long latestMs) {}

    /**
     * Returns the new local start of a log: the end of a segment, or the present start if none is deleted.
     *
     * @param segments all segments, the oldest first and the active one last
     * @param limit nothing at or behind this offset is deleted
     */
    static long newStart(List<SegmentAge> segments, LogConfig config, long start, long limit, long nowMs) {
        // Eviction loses no record.
        long cleanupLimit =
                config.tiering().enabled() ? Long.MAX_VALUE : config.cleanup().limitOffset();
        long excess = segments.stream()
                        .filter(segment -> segment.endOffset() <= cleanupLimit)
                        .mapToLong(SegmentAge::sizeInBytes)
                        .sum()
                - config.retentionBytesOnDisk();
        boolean bySize = config.retentionBytesOnDisk() >= 0;
        long newStart = start;
        int seen = 0;
        for (SegmentAge segment : segments) {
            boolean tooLarge = bySize && excess - segment.sizeInBytes() >= 0;
            boolean tooOld = isTooOld(segment.latestMs(), config, nowMs);
            seen++;
            boolean emptyActive = segment.sizeInBytes() == 0 && seen == segments.size();
            if (emptyActive || segment.endOffset() > Math.min(limit, cleanupLimit) || !(tooLarge || tooOld)) {
                break;
            }
            newStart = Math.max(newStart, segment.endOffset());
            excess -= segment.sizeInBytes();
        }
        return newStart;
    }

    /** As {@link #newStart}, for a log whose records before {@code heldFrom} have all expired. Only its size deletes later ones. */
    static long heldStart(List<SegmentAge> segments, LogConfig config, long start, long limit, long heldFrom) {
        long beforeAllRecordsMs = -1;
        return segments.stream()
                .mapToLong(SegmentAge::endOffset)
                .filter(end -> end <= heldFrom)
                .reduce(newStart(segments, config, start, limit, beforeAllRecordsMs), Math::max);
    }

    /**
     * Returns when a log that does not change needs its next check. Segments are deleted in order, but a tiered log also seals its active
     * one when that expires.
     */
    static long nextCheckMs(List<SegmentAge> segments, LogConfig config) {
        long bytes = segments.stream().mapToLong(SegmentAge::sizeInBytes).sum();
        if (bytes == 0) {
            return CheckSchedule.NEVER_MS;
        }
        SegmentAge oldest = segments.getFirst();
        if (config.retentionBytesOnDisk() >= 0 && bytes - oldest.sizeInBytes() >= config.retentionBytesOnDisk()) {
            return CheckSchedule.NOW_MS;
        }
        long latestMs = config.tiering().enabled()
                ? Math.min(oldest.latestMs(), segments.getLast().latestMs())
                : oldest.latestMs();
        return config.retentionMsOnDisk() < 0
                ? CheckSchedule.NEVER_MS
                : expirationMs(latestMs, config.retentionMsOnDisk());
    }

    /** Returns the first time at which a segment with this largest timestamp {@link #isTooOld}. */
    static long expirationMs(long latestMs, long retentionMs) {
        long expiration = latestMs + retentionMs + 1;
        return expiration < latestMs ? CheckSchedule.NEVER_MS : expiration;
    }

    /** Whether a segment with this largest timestamp is past its retention on this broker. */
    static boolean isTooOld(long latestMs, LogConfig config, long nowMs) {
        long limitMs = config.retentionMsOnDisk();
        return limitMs >= 0 && nowMs - latestMs > limitMs;
    }

    /** Whether the age of a segment follows from its largest timestamp. One in the future delays deletion, but not eviction. */
    static boolean givesAge(long timestampMs, LogConfig config, long nowMs) {
        return timestampMs >= 0 && (timestampMs <= nowMs || !config.tiering().enabled());
    }
}
