package io.millrace.storage.retention;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore.RetentionHold;
import io.millrace.system.CheckSchedule;
import java.util.List;

/** Decides which of a log's oldest segments are deleted or evicted, as Kafka does, and when its active segment ends. */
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
     * An open log at one moment.
     *
     * @param segments all segments, the oldest first and the active one last
     * @param activeSinceMs the time of the first record of the active segment; needed only with {@code max.compaction.lag.ms}
     * @param start the local start
     * @param limit nothing at or behind this offset is deleted
     */
    record AgedLog(
            LogConfig config, List<SegmentAge> segments, long activeSinceMs, long start, long logStart, long limit) {}

    /** The next change of a log that is not tiered. */
    sealed interface Step {
        record Keep() implements Step {}

        /** Deletes the segments before an offset, which are past their retention. */
        record Expire(long offset) implements Step {}

        /** Deletes a segment whose records a purge has deleted. A purge leaves it if the disk has no space for the next one. */
        record FreePurged(long offset) implements Step {}

        /** Ends the active segment for {@code max.compaction.lag.ms}. Without appends, nothing else would end it. */
        record Roll() implements Step {}
    }

    /**
     * @param heldFrom age deletes no record from this offset on
     * @param expiryMs the time by which records expire, which lags behind a clock that has jumped
     */
    static Step nextStep(AgedLog log, long heldFrom, long expiryMs, long nowMs) {
        long newStart = newStart(log, heldFrom, expiryMs);
        if (newStart > log.start()) {
            return new Step.Expire(newStart);
        }
        SegmentAge oldest = log.segments().getFirst();
        if (oldest.sizeInBytes() > 0 && oldest.endOffset() <= log.logStart()) {
            return new Step.FreePurged(oldest.endOffset());
        }
        return rollDueMs(log) <= nowMs ? new Step.Roll() : new Step.Keep();
    }

    /** Whether a hold can change the next step, because age alone would delete a segment. */
    static boolean deletesByAge(AgedLog log, long expiryMs) {
        return newStart(log, RetentionHold.NOTHING, expiryMs) > newStart(log, 0, expiryMs);
    }

    private static long rollDueMs(AgedLog log) {
        long lagMsMax = log.config().cleanup().compactionLagMsMax();
        return lagMsMax == Long.MAX_VALUE || log.segments().getLast().sizeInBytes() == 0
                ? CheckSchedule.NEVER_MS
                : expirationMs(log.activeSinceMs(), lagMsMax);
    }

    private static long newStart(AgedLog log, long heldFrom, long nowMs) {
        return newStart(log.segments(), log.config(), log.start(), log.limit(), heldFrom, nowMs);
    }

    /**
     * Returns the new local start of a log without a hold: the end of a segment, or the present start if none is deleted. The parameters
     * are those of {@link AgedLog}.
     */
    static long newStart(List<SegmentAge> segments, LogConfig config, long start, long limit, long nowMs) {
        return newStart(segments, config, start, limit, RetentionHold.NOTHING, nowMs);
    }

    private static long newStart(
            List<SegmentAge> segments, LogConfig config, long start, long limit, long heldFrom, long nowMs) {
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
            boolean tooOld = segment.endOffset() <= heldFrom && isTooOld(segment.latestMs(), config, nowMs);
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

    /** Returns when a log that does not change needs its next check. */
    static long nextCheckMs(AgedLog log) {
        return Math.min(deletionDueMs(log.segments(), log.config()), rollDueMs(log));
    }

    /** Segments are deleted in order, but a tiered log also seals its active one when that expires. */
    private static long deletionDueMs(List<SegmentAge> segments, LogConfig config) {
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
