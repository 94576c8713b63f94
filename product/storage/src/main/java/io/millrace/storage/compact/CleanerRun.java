package io.millrace.storage.compact;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.LogConfig;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.maintenance.ProducerSnapshots;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.producer.LastRecord;
import io.millrace.storage.read.LogReader;
import io.millrace.storage.recovery.SegmentSwap;
import io.millrace.storage.segment.CleanedSegment;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentLimits;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts one log once, in steps. Between two steps it waits for the log's appender or for the maintenance thread. Used by one
 * thread at a time.
 *
 * <p>The range is determined before the appender reports the last record of each producer, and can only shrink after that. So the
 * range has no last record that is not known.
 */
final class CleanerRun {
    private static final Logger LOG = LoggerFactory.getLogger(CleanerRun.class);

    private final SegmentedLog log;
    private final Volume volume;
    private final CleanableRange range;
    private final CleanerConfig config;
    private final CleanerThrottle throttle;
    private final CleanerScan scan;
    private final CompletableFuture<Map<Long, LastRecord>> lastRecords;

    /** Segments that become one each. */
    private final Queue<List<Segment>> groups = new ArrayDeque<>();

    private @Nullable CompletableFuture<Boolean> replacing;
    private @Nullable Pass pass;
    private long bytesBefore;
    private long bytesAfter;

    /** The state of the second pass, which writes the remaining records. */
    private record Pass(long cleanedTo, BatchRewriter rewriter, CleanedTransactions transactions) {}

    CleanerRun(SegmentedLog log, CleanableRange range, CleanerConfig config, CleanerThrottle throttle) {
        this.log = log;
        this.volume = log.volume();
        this.range = range;
        this.config = config;
        this.throttle = throttle;
        this.scan = new CleanerScan(throttle, log.state().logStartOffset());
        this.lastRecords = log.lastRecords();
    }

    SegmentedLog log() {
        return log;
    }

    /** Completes when the next step can start. */
    CompletableFuture<?> ready() {
        CompletableFuture<Boolean> present = replacing;
        return present == null ? lastRecords : present;
    }

    /**
     * Takes the next step.
     *
     * @return whether there is another one
     * @throws CleaningStoppedException if the log cannot be compacted now
     * @throws org.apache.kafka.common.KafkaException if the log can never be compacted
     */
    boolean step() throws IOException {
        Pass present = pass;
        if (present == null) {
            pass = collectKeys();
            return true;
        }
        checkReplaced();
        List<Segment> next = groups.poll();
        if (next == null) {
            finish(present);
            return false;
        }
        Segment cleaned = clean(next, present);
        SegmentSwap.prepare(volume.disk(), next, cleaned);
        replacing = log.replace(next, cleaned);
        return true;
    }

    private void checkReplaced() throws IOException {
        CompletableFuture<Boolean> present = replacing;
        replacing = null;
        if (present != null && (present.isCompletedExceptionally() || !present.join())) {
            throw new CleaningStoppedException("a segment was deleted meanwhile");
        }
    }

    private Pass collectKeys() throws IOException {
        if (lastRecords.isCompletedExceptionally()) {
            throw new CleaningStoppedException("the log was closed");
        }
        ProducerSnapshots.Durable snapshot = ProducerSnapshots.makeDurable(
                volume.disk(),
                log.state().path(),
                range.settledTo(),
                volume.config().producers().perLogMax());
        CleanableLog cleanable = range.findBefore(snapshot.decidedTo());
        if (snapshot.decidedTo() < range.find().cleanableTo()) {
            var _ = log.checkpoint(1); // writes a newer snapshot, so that the next run can clean more
        }
        if (cleanable.cleanableBytes() == 0) {
            throw new CleaningStoppedException("nothing can be compacted yet");
        }
        List<AbortedRecords> aborted = UnreadableLogException.reading(
                0, () -> LogReader.abortedTransactions(range.segments(), 0, cleanable.cleanableTo()));
        KeyOffsets keys = keysFor(cleanable);
        scan.collectKeys(range.segments(), cleanable.firstDirtyOffset(), cleanable.cleanableTo(), aborted, keys);
        if (keys.latestOffset() < cleanable.firstDirtyOffset()) {
            throw new RecordTooLargeException("the keys of the batch at offset " + cleanable.firstDirtyOffset()
                    + " need more memory than log.cleaner.dedupe.buffer.size=" + config.keyBytes());
        }
        group(keys.latestOffset() + 1);
        requireOpen(volume.cleanedOffsets().changing(log.state(), cleanable.cleanableTo()));
        CleanedTransactions transactions = new CleanedTransactions(aborted, 0);
        return new Pass(keys.latestOffset() + 1, rewriter(keys, transactions, snapshot), transactions);
    }

    private static void requireOpen(boolean open) throws CleaningStoppedException {
        if (!open) {
            throw new CleaningStoppedException("the log was closed");
        }
    }

    /** Makes a map that is no larger than the range can need: most logs are small. */
    private KeyOffsets keysFor(CleanableLog cleanable) {
        long offsets = cleanable.cleanableTo() - cleanable.firstDirtyOffset();
        double needed = (offsets + 1) / config.keyLoadFactor() * KeyOffsets.ENTRY_BYTES + KeyOffsets.ENTRY_BYTES;
        long most = config.keyBytes() / Math.max(1, config.threads());
        return new KeyOffsets((long) Math.min(needed, (double) most), config.keyLoadFactor());
    }

    private BatchRewriter rewriter(
            KeyOffsets keys, CleanedTransactions transactions, ProducerSnapshots.Durable snapshot) {
        Map<Long, LastRecord> last = lastRecords.join();
        Map<Long, LastRecord> lastCommitted = new HashMap<>(snapshot.lastRecords());
        lastCommitted.keySet().removeIf(producerId -> !range.mayBeTruncated(last.get(producerId)));
        long retentionMs = range.config().keepsTombstones()
                ? Long.MAX_VALUE
                : range.config().deleteRetentionMs();
        return new BatchRewriter(
                new RecordRetention(
                        keys,
                        transactions,
                        List.of(last, lastCommitted),
                        new RecordRetention.Times(
                                volume.nowMs(), volume.expiryMs(), retentionMs, range.committedEnd())),
                scan);
    }

    /** Groups the segments before an offset, so that compaction does not leave many small ones. */
    private void group(long to) throws IOException {
        SegmentList segments = range.segments();
        List<SegmentGroups.Sized> sizes = new ArrayList<>();
        for (int i = 0; i + 1 < segments.size() && segments.get(i).baseOffset() < to; i++) {
            Segment segment = segments.get(i);
            long[] indexes = segment.indexBytes();
            sizes.add(new SegmentGroups.Sized(
                    segment.baseOffset(),
                    segments.get(i + 1).baseOffset(),
                    segment.sizeInBytes(),
                    indexes[0],
                    indexes[1]));
        }
        LogConfig logConfig = log.config();
        int at = 0;
        for (int length : SegmentGroups.lengths(
                sizes, new SegmentGroups.Limits(SegmentLimits.bytes(logConfig), logConfig.segmentIndexBytes()))) {
            groups.add(segments.all().subList(at, at + length));
            at += length;
        }
    }

    /** Writes the remaining records of a group into a new segment. */
    private Segment clean(List<Segment> group, Pass present) throws IOException {
        checkSpace(group);
        CleanedSegment cleaned = new CleanedSegment(
                volume.openFiles(),
                log.state().path(),
                group.getFirst().baseOffset(),
                log.config().indexIntervalBytes());
        boolean finished = false;
        try {
            for (Segment segment : group) {
                bytesBefore += segment.sizeInBytes();
                SegmentList segments = range.segments();
                long endOffset = segments.endOf(segments.floor(segment.baseOffset()), Long.MAX_VALUE);
                scan.scan(segment, 0, endOffset, batch -> {
                    int written = cleaned.sizeInBytes();
                    present.rewriter.rewrite(batch, CleanerScan.header(batch), cleaned);
                    throttle.used(cleaned.sizeInBytes() - written);
                    return true;
                });
            }
            bytesAfter += cleaned.sizeInBytes();
            Segment result = cleaned.finish(present.transactions.takeRemaining());
            finished = true;
            return result;
        } finally {
            if (!finished) {
                cleaned.discard();
            }
        }
    }

    private void checkSpace(List<Segment> group) throws IOException {
        long bytes = group.stream().mapToLong(Segment::sizeInBytes).sum();
        if (volume.disk().usableBytes(volume.path()) - bytes < volume.reserveBytes()) {
            throw new CleaningStoppedException("there is not enough space for the compacted segment");
        }
    }

    private void finish(Pass present) throws IOException {
        requireOpen(volume.cleanedOffsets().cleaned(log.state(), present.cleanedTo));
        LOG.info(
                "{}: compacted up to offset {}, from {} to {} bytes",
                log.partition(),
                present.cleanedTo,
                bytesBefore,
                bytesAfter);
    }
}
