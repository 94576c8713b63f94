package io.millrace.storage.retention;

import io.millrace.storage.LogPosition;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@link RetentionRules} to open logs. May read from disk. */
final class Retention {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    private Retention() {}

    /** Deletes the segments of a log that are past their retention. Completes with the log start offset. */
    static CompletableFuture<Long> apply(SegmentedLog log) {
        LogState state = log.state();
        LogPosition durable = state.durable();
        long start = state.startOffset();
        SegmentList segments = state.segments();
        List<RetentionRules.SegmentAge> ages = new ArrayList<>();
        try {
            for (int i = 0; i < segments.size(); i++) {
                ages.add(age(log, segments.get(i), segments.endOf(i, state.end().offset())));
            }
        } catch (NoSuchFileException e) {
            return CompletableFuture.completedFuture(state.startOffset()); // a segment was deleted meanwhile
        } catch (IOException e) {
            return CompletableFuture.failedFuture(
                    new KafkaStorageException(log.volume().failed(e).message(), e));
        }
        long newStart = RetentionRules.newStart(
                ages, state.config(), start, durable.offset(), log.volume().nowMs());
        if (newStart == start) {
            return CompletableFuture.completedFuture(start);
        }
        LOG.info(
                "Deleting the records of {} before offset {}, which are past their retention",
                state.partition(),
                newStart);
        return log.advanceStart(newStart, newStart);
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
                latest >= 0
                        ? latest
                        : volume.disk().lastModifiedMs(segment.log().path()));
    }
}
