package io.millrace.storage.retention;

import io.millrace.storage.LogConfig;
import java.util.List;

/** Decides which of a log's oldest segments are deleted, as Kafka does. */
final class RetentionRules {
    private RetentionRules() {}

    /**
     * A segment with its age.
     *
     * @param endOffset offset behind the segment
     * @param latestMs its largest timestamp, or the time of its last change if it has none
     */
    record SegmentAge(long endOffset, long sizeInBytes, long latestMs) {}

    /**
     * Returns the new start of a log: the end of a segment, or the present start if none is deleted.
     *
     * @param segments all segments, the oldest first and the active one last
     * @param limit nothing at or behind this offset is deleted
     */
    static long newStart(List<SegmentAge> segments, LogConfig config, long start, long limit, long nowMs) {
        if (!config.cleanup().deletes()) {
            return start;
        }
        long excess = segments.stream().mapToLong(SegmentAge::sizeInBytes).sum() - config.retentionBytes();
        boolean bySize = config.retentionBytes() >= 0;
        long newStart = start;
        int seen = 0;
        for (SegmentAge segment : segments) {
            boolean tooLarge = bySize && excess - segment.sizeInBytes() >= 0;
            boolean tooOld = isTooOld(segment.latestMs(), config, nowMs);
            seen++;
            boolean emptyActive = segment.sizeInBytes() == 0 && seen == segments.size();
            if (emptyActive || segment.endOffset() > limit || !(tooLarge || tooOld)) {
                break;
            }
            newStart = Math.max(newStart, segment.endOffset());
            excess -= segment.sizeInBytes();
        }
        return newStart;
    }

    /** Whether retention.ms deletes a segment with this largest timestamp. */
    static boolean isTooOld(long latestMs, LogConfig config, long nowMs) {
        return config.cleanup().deletes() && config.retentionMs() >= 0 && nowMs - latestMs > config.retentionMs();
    }
}
