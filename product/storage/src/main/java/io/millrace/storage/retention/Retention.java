package io.millrace.storage.retention;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore.RetentionHold;
import io.millrace.storage.Tiering.EvictionGuard;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.retention.RetentionRules.AgedLog;
import io.millrace.storage.retention.RetentionRules.Step;
import io.millrace.storage.segment.Segment;
import io.millrace.system.CheckSchedule;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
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
     * @param hold is asked only if a segment has expired, because its answer may need other brokers
     * @param nextCheck receives the time at which the log needs its next check, unless it changes before
     */
    static CompletableFuture<?> apply(
            SegmentedLog log, RetentionHold hold, EvictionGuard guard, LongConsumer nextCheck) {
        return examine(log, true, guard, nextCheck, (aged, segments) -> {
            if (!RetentionRules.deletesByAge(aged, log.volume().expiryMs())) {
                return takeStep(log, aged, segments, 0);
            }
            // The log or its configuration may change during the wait.
            return hold.heldFrom(log.partition())
                    .thenCompose(held -> examine(
                            log, true, guard, nextCheck, (later, present) -> takeStep(log, later, present, held)));
        });
    }

    /** As {@link #apply}, for a tiered log whose remote range has changed. Starts no segment, which would be uploaded in turn. */
    static CompletableFuture<?> evict(SegmentedLog log, EvictionGuard guard) {
        return examine(log, false, guard, _ -> {}, (_, _) -> CompletableFuture.completedFuture(null));
    }

    /** Reads the ages of a log's segments. Evicts from a tiered log, and passes any other log on. */
    private static CompletableFuture<?> examine(
            SegmentedLog log,
            boolean mayRoll,
            EvictionGuard guard,
            LongConsumer nextCheck,
            BiFunction<AgedLog, SegmentList, CompletableFuture<?>> untiered) {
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
        long activeSinceMs = 0;
        for (int i = 0; i < segments.size(); i++) {
            long endOffset = segments.endOf(i, state.end().offset());
            try {
                ages.add(age(log, segments.get(i), endOffset));
                if (i == segments.size() - 1 && config.cleanup().compactionLagMsMax() < Long.MAX_VALUE) {
                    activeSinceMs = firstRecordMs(log, segments.get(i));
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
        var aged = new AgedLog(config, ages, activeSinceMs, start, state.start().offset(), limit);
        nextCheck.accept(RetentionRules.nextCheckMs(aged));
        return config.tiering().enabled()
                ? Eviction.apply(log, config, segments, ages, mayRoll, guard)
                : untiered.apply(aged, segments);
    }

    private static CompletableFuture<?> takeStep(SegmentedLog log, AgedLog aged, SegmentList segments, long heldFrom) {
        Volume volume = log.volume();
        return switch (RetentionRules.nextStep(aged, heldFrom, volume.expiryMs(), volume.nowMs())) {
            case Step.Keep _ -> CompletableFuture.completedFuture(null);
            case Step.Expire(long offset) -> {
                LOG.info(
                        "Deleting the records of {} before offset {}, which are past their retention",
                        log.partition(),
                        offset);
                yield log.advanceStart(offset, offset);
            }
            case Step.FreePurged(long offset) -> log.advanceStart(offset, offset);
            case Step.Roll _ ->
                log.runWithWriter(writer -> writer.rollBehind(segments.last().baseOffset()));
        };
    }

    private static long firstRecordMs(SegmentedLog log, Segment segment) throws IOException {
        if (segment.sizeInBytes() == 0) {
            return 0;
        }
        long firstMs = segment.firstTimestampMs();
        return firstMs >= 0
                ? firstMs
                : log.volume().disk().lastModifiedMs(segment.log().path());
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
