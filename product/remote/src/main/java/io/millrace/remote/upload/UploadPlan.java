package io.millrace.remote.upload;

import com.google.common.math.LongMath;
import io.millrace.metadata.config.TopicTiering;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.RemoteSettings;
import io.millrace.storage.LocalSegment;
import io.millrace.system.CheckSchedule;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides the next step of a partition's leader. Pure, and needs nothing from the object store.
 *
 * @param remote the committed pointer
 * @param deletedOffset the records before it were deleted on request or by retention
 * @param logStartOffset the local start offset instead if records before it are neither local nor remote
 * @param pending the local segments behind the remote records
 */
record UploadPlan(
        RemoteLog remote,
        long deletedOffset,
        long logStartOffset,
        List<LocalSegment> pending,
        LeaderLog.Committed committed,
        TopicTiering tiering,
        RetentionCheck.Limits retention,
        long nowMs) {
    static final int ROUND_SEGMENTS_MAX = 1_024;

    /** Up to this size a round takes more segments than it can upload at once. */
    private static final long ROUND_BYTES = 256 << 20;

    /** With a quota, a round ends within about this time, unless one segment takes longer. */
    private static final long ROUND_SECONDS = 10;

    sealed interface Step {}

    record Wait() implements Step {}

    /** Retention deletes all remote records, and local ones that are not uploaded. That must work while the store is away. */
    record DeleteBefore(long offset) implements Step {}

    /** A new pointer to a manifest of this cluster, without deleted and expired records, and with these segments, if any. */
    record Commit(List<LocalSegment> segments) implements Step {}

    /** Records are missing between the remote and the local ones. To go on would delete all remote records. */
    record Gap(long fromOffset, long toOffset) implements Step {}

    /** @param folder that of the partition */
    Step next(RemoteSettings settings, String folder) {
        long expiredEnd = expiredEnd();
        if (expiredEnd > logStartOffset) {
            return new DeleteBefore(expiredEnd);
        }
        boolean hasGap = !remote.isEmpty() && logStartOffset > remote.endOffset() && deletedOffset < remote.endOffset();
        if (hasGap) {
            return new Gap(remote.endOffset(), logStartOffset);
        }
        List<LocalSegment> segments = segmentsToUpload(settings);
        boolean shrinks = !remote.isEmpty() && (deletedOffset > remote.startOffset() || hasExpired(remote));
        return shrinks || !segments.isEmpty() || remote.hasInheritedManifest(folder)
                ? new Commit(segments)
                : new Wait();
    }

    /** Starts a check at the oldest segment of a pointer that has the same end as this plan's. */
    RetentionCheck retentionFrom(RemoteLog log) {
        return new RetentionCheck(retention, log.sizeInBytes() + bytesOf(pending));
    }

    /** Whether retention can delete something in this plan, or in the round that follows it. */
    boolean hasExpiredRecords() {
        return hasExpired(remote) || deletedOffset > remote.startOffset() || expiredEnd() > logStartOffset;
    }

    UploadPlan holding(long heldFrom) {
        var limits = new RetentionCheck.Limits(retention.expiredBeforeMs(), retention.bytes(), heldFrom);
        return new UploadPlan(remote, deletedOffset, logStartOffset, pending, committed, tiering, limits, nowMs);
    }

    boolean hasExpired(RemoteLog log) {
        RemoteLog.OldestSegment oldest = log.oldest();
        return !log.isEmpty()
                && retentionFrom(log).deletes(oldest.sizeInBytes(), oldest.retentionTimestampMs(), oldest.endOffset());
    }

    /** Returns the sealed segments that are still to be uploaded. */
    List<LocalSegment> lag() {
        return copies() ? pending.stream().filter(LocalSegment::sealed).toList() : List.of();
    }

    /** Returns the time from which the oldest segment of the {@link #lag} may be uploaded without further records. */
    long nextUploadMs() {
        List<LocalSegment> lag = lag();
        if (lag.isEmpty()) {
            return CheckSchedule.NEVER_MS;
        }
        LocalSegment oldest = lag.getFirst();
        if (isDue(oldest, bytesOf(pending) - oldest.sizeInBytes())) {
            return nowMs;
        }
        return tiering.copyLagMs() < 0
                ? CheckSchedule.NEVER_MS
                : LongMath.saturatedAdd(oldest.latestMs(), tiering.copyLagMs());
    }

    private boolean copies() {
        return tiering.enabled() && !tiering.copyDisabled();
    }

    static long bytesOf(List<LocalSegment> segments) {
        return segments.stream().mapToLong(LocalSegment::sizeInBytes).sum();
    }

    /** Returns the end of the pending segments that retention deletes, or -1 if it keeps them all. */
    private long expiredEnd() {
        RetentionCheck check = retentionFrom(remote);
        boolean deletesRemote = check.deletes(remote.sizeInBytes(), remote.maxTimestampMs(), remote.endOffset());
        long end = -1;
        if (deletesRemote || remote.isEmpty() || deletedOffset >= remote.endOffset()) {
            for (LocalSegment segment : pending) {
                if (segment.endOffset() > committed.highWatermark()
                        || !check.deletes(segment.sizeInBytes(), segment.latestMs(), segment.endOffset())) {
                    break;
                }
                end = segment.endOffset();
            }
        }
        return end;
    }

    private List<LocalSegment> segmentsToUpload(RemoteSettings settings) {
        if (!copies()) {
            return List.of();
        }
        List<LocalSegment> segments = new ArrayList<>();
        long bytes = 0;
        long followingBytes = bytesOf(pending);
        for (LocalSegment segment : pending) {
            bytes += segment.sizeInBytes();
            followingBytes -= segment.sizeInBytes();
            if (!segment.sealed()
                    || segment.endOffset() > committed.lastStableOffset()
                    || !isDue(segment, followingBytes)
                    || !fitsRound(segments.size() + 1, bytes, settings)) {
                break;
            }
            segments.add(segment);
        }
        return segments;
    }

    /** A timestamp in the future does not hold a segment back. */
    private boolean isDue(LocalSegment segment, long followingBytes) {
        long ageMs = nowMs - segment.latestMs();
        return (tiering.copyLagMs() >= 0 && (ageMs < 0 || ageMs >= tiering.copyLagMs()))
                || (tiering.copyLagBytes() >= 0 && followingBytes >= tiering.copyLagBytes());
    }

    private static boolean fitsRound(int count, long bytes, RemoteSettings settings) {
        return count == 1
                || (count <= ROUND_SEGMENTS_MAX
                        && bytes / ROUND_SECONDS <= settings.copyBytesPerSecond()
                        && (count <= settings.copierThreads() || bytes <= ROUND_BYTES));
    }
}
