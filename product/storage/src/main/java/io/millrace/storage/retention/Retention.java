package io.millrace.storage.retention;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore.RetentionHold;
import io.millrace.storage.Tiering.EvictionGuard;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.segment.Segment;
import io.millrace.system.CheckSchedule;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@link RetentionRules} to open logs. May read from disk. */
final class Retention {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    private Retention() {}

    /**
     * Deletes or evicts the segments of a log that are past their retention.
     *
     * @param heldFrom as of {@link RetentionHold}
     * @param nextCheck receives the time at which the log needs its next check, unless it changes before
     */
    static CompletableFuture<?> apply(SegmentedLog log, long heldFrom, EvictionGuard guard, LongConsumer nextCheck) {
        return apply(log, heldFrom, true, guard, nextCheck);
    }

    /** As {@link #apply}, for a tiered log whose remote range has changed. Starts no segment, which would be uploaded in turn. */
    static CompletableFuture<?> evict(SegmentedLog log, EvictionGuard guard) {
        return apply(log, RetentionHold.NOTHING, false, guard, _ -> {});
    }

    private static CompletableFuture<?> apply(
            SegmentedLog log, long heldFrom, boolean mayRoll, EvictionGuard guard, LongConsumer nextCheck) {
        LogState state = log.state();
        LogConfig config = state.config();
        long limit = state.retentionLimit();
        long start = state.localStartOffset();
        SegmentList segments = state.segments();
        if (segments.isEmpty()) {
            nextCheck.accept(CheckSchedule.NEVER_MS);
            return CompletableFuture.completedFuture(null);
        }
        List<RetentionRules.SegmentAge> ages = new ArrayList<>();
        long rollDueMs = CheckSchedule.NEVER_MS;
        for (int i = 0; i < segments.size(); i++) {
            long endOffset = segments.endOf(i, state.end().offset());
            try {
                ages.add(age(log, segments.get(i), endOffset));
                if (i == segments.size() - 1) {
                    rollDueMs = rollDueMs(log, config, segments.get(i));
                }
            } catch (NoSuchFileException e) {
                nextCheck.accept(CheckSchedule.NOW_MS); // a segment was deleted meanwhile
                return CompletableFuture.completedFuture(null);
            } catch (IOException | CorruptRecordException e) {
                nextCheck.accept(CheckSchedule.NOW_MS);
                // Once the damage is known, the age is read around it.
                log.volume().failedToRead(state.partition(), segments.get(i).baseOffset(), endOffset - 1, e);
                return CompletableFuture.failedFuture(
                        new KafkaStorageException("cannot read the age of a segment: " + e.getMessage(), e));
            }
        }
        nextCheck.accept(Math.min(RetentionRules.nextCheckMs(ages, config), rollDueMs));
        if (config.tiering().enabled()) {
            return Eviction.apply(log, config, segments, ages, mayRoll, guard);
        }
        long newStart =
                RetentionRules.newStart(ages, config, start, limit, log.volume().expiryMs());
        if (newStart > heldFrom) {
            newStart = sparing(log, ages, newStart, RetentionRules.heldStart(ages, config, start, limit, heldFrom));
        }
        if (newStart == start && isPurged(ages.getFirst(), state.start().offset())) {
            return log.advanceStart(ages.getFirst().endOffset(), ages.getFirst().endOffset());
        }
        if (newStart == start) {
            return rollDueMs > log.volume().nowMs()
                    ? CompletableFuture.completedFuture(null)
                    : log.runWithWriter(
                            writer -> writer.rollBehind(segments.last().baseOffset()));
        }
        LOG.info(
                "Deleting the records of {} before offset {}, which are past their retention",
                state.partition(),
                newStart);
        return log.advanceStart(newStart, newStart);
    }

    /** Chooses the new start of a log that has held records past their retention. */
    private static long sparing(
            SegmentedLog log, List<RetentionRules.SegmentAge> ages, long expiredEnd, long heldStart) {
        long bytes = ages.stream()
                .filter(segment -> segment.endOffset() > heldStart && segment.endOffset() <= expiredEnd)
                .mapToLong(RetentionRules.SegmentAge::sizeInBytes)
                .sum();
        if (bytes == 0 || log.volume().maySpare(bytes)) {
            return heldStart;
        }
        LOG.warn(
                "The volume of {} is nearly full, so retention no longer spares the {} bytes from offset {} to {}."
                        + " Queues lose their unfinished jobs among them, without a dead letter. Free space on the volume",
                log.partition(),
                bytes,
                heldStart,
                expiredEnd - 1);
        return expiredEnd;
    }

    /** A purge leaves such a segment if the disk has no space for the next one. Logs of earlier releases have them too. */
    private static boolean isPurged(RetentionRules.SegmentAge segment, long logStartOffset) {
        return segment.sizeInBytes() > 0 && segment.endOffset() <= logStartOffset;
    }

    /** Returns when the active segment has to end for max.compaction.lag.ms. Without appends, nothing else would end it. */
    private static long rollDueMs(SegmentedLog log, LogConfig config, Segment active) throws IOException {
        long lagMsMax = config.cleanup().compactionLagMsMax();
        if (lagMsMax == Long.MAX_VALUE || active.sizeInBytes() == 0) {
            return CheckSchedule.NEVER_MS;
        }
        long firstMs = active.firstTimestampMs();
        return RetentionRules.expirationMs(
                firstMs >= 0
                        ? firstMs
                        : log.volume().disk().lastModifiedMs(active.log().path()),
                lagMsMax);
    }

    private static RetentionRules.SegmentAge age(SegmentedLog log, Segment segment, long endOffset) throws IOException {
        Volume volume = log.volume();
        long latest = segment.indexedMaxTimestampMs();
        if (RetentionRules.isTooOld(latest, log.config(), volume.nowMs())) {
            latest = segment.maxTimestampMs(); // may read much of the segment, so only before it is deleted
        }
        return new RetentionRules.SegmentAge(
                endOffset,
                segment.sizeInBytes(),
                RetentionRules.givesAge(latest, log.config(), volume.nowMs())
                        ? latest
                        : volume.disk().lastModifiedMs(segment.log().path()));
    }
}
