package io.millrace.storage.repair;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.BatchMemory;
import io.millrace.protocol.records.RecordMemory;
import io.millrace.protocol.records.RecordMemory.Lease;
import io.millrace.protocol.records.RecordStream;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogCopy;
import io.millrace.storage.LogDamage;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.read.LogReader;
import io.millrace.storage.recovery.IntactBatches;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentDamage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.jspecify.annotations.Nullable;

/** Combines the intact batches of one segment with parts of another replica, which arrive in the order of their offsets. Used by one thread at a time. */
final class SegmentRewrite {
    private final SegmentedLog log;
    private final Segment original;
    private final SegmentDamage damage;
    private final long endOffset;
    private final @Nullable MergeRule rule;
    private final NavigableMap<Long, AbortedRecords> aborted = new TreeMap<>();
    private final IntactBatches own;
    private final RepairedSegment result;

    /** The leader epochs of the copied batches that the log has recorded too late. */
    private final Map<Integer, Long> lateEpochs = new TreeMap<>();

    private boolean started;
    private boolean hasOwn;
    private long doneTo;
    private boolean changed;

    /** @param rule null if only damaged ranges are copied */
    SegmentRewrite(SegmentedLog log, Segment original, long endOffset, @Nullable MergeRule rule) throws IOException {
        this.log = log;
        this.original = original;
        this.damage = original.damage();
        this.endOffset = endOffset;
        this.rule = rule;
        this.doneTo = original.baseOffset();
        original.transactions().all().forEach(entry -> aborted.put(entry.lastOffset(), entry));
        this.own = IntactBatches.from(log.volume().disk(), original, doneTo, endOffset);
        try {
            this.result = new RepairedSegment(log, doneTo);
        } catch (IOException e) {
            own.close();
            throw e;
        }
    }

    void accept(long from, LogCopy part) throws IOException {
        keepBefore(from);
        if (!part.intact()) {
            if (rule != null && from >= part.origin().logStartOffset()) {
                rule.sourceLacks(from);
            }
            return;
        }
        List<AbortedRecords> droppable = rule == null ? List.of() : droppable(from, part);
        for (ByteBuffer batch : CopyParts.checkedBatches(part.batches())) {
            if (RecordBatchFormat.isGap(batch, 0)) {
                acceptGap(
                        Math.max(from, RecordBatchFormat.baseOffset(batch, 0)),
                        Math.min(part.endOffset() - 1, RecordBatchFormat.lastOffset(batch, 0)),
                        batch,
                        droppable);
            } else {
                acceptBatch(batch, droppable);
            }
        }
        mergeOwnBefore(part.endOffset(), droppable);
        changed |= !damage.isEmpty();
        doneTo = part.endOffset();
    }

    /** Offsets that the source has given up replace only damage. */
    private void acceptGap(long first, long last, ByteBuffer gap, List<AbortedRecords> droppable) throws IOException {
        mergeOwnBefore(first, droppable);
        for (LogDamage range : damage.ranges()) {
            if (range.firstOffset() <= last && range.lastOffset() >= first) {
                keepOwnBefore(range.firstOffset(), List.of());
                write(RecordBatchFormat.emptyBatch(
                        Math.max(first, range.firstOffset()),
                        Math.min(last, range.lastOffset()),
                        RecordBatchFormat.leaderEpoch(gap, 0)));
            }
        }
        keepOwnBefore(last + 1, List.of());
    }

    private void acceptBatch(ByteBuffer batch, List<AbortedRecords> droppable) throws IOException {
        long offset = RecordBatchFormat.baseOffset(batch, 0);
        long last = RecordBatchFormat.lastOffset(batch, 0);
        mergeOwnBefore(offset, droppable);
        boolean isPaired =
                hasOwn && own.batch().baseOffset() == offset && own.batch().lastOffset() == last;
        boolean fits = offset >= result.nextOffset()
                && last < endOffset
                && (isPaired || !hasOwn || own.batch().baseOffset() > last);
        LogDamage next = damage.reaching(offset);
        boolean isDamaged = next != null && next.firstOffset() <= last;
        if (isDamaged && !fits) {
            throw new CorruptRecordException("the copied batch at offset " + offset
                    + " overlaps one here, whose offset may be damaged. If another replica is intact, stop this broker, move the directory "
                    + log.state().path() + " out of its log directory, and start it again");
        }
        boolean isTaken = isDamaged || (fits && takesSource(offset, isPaired, batch));
        if (isTaken && !isAborted(batch, 0, droppable)) {
            write(batch);
            changed = true;
        }
        if (isPaired) {
            takeOwn(!isTaken, droppable);
        }
    }

    private void write(ByteBuffer batch) throws IOException {
        long offset = RecordBatchFormat.baseOffset(batch, 0);
        int epoch = RecordBatchFormat.leaderEpoch(batch, 0);
        if (epoch > log.state().epochs().epochAt(offset).orElse(-1)) {
            lateEpochs.putIfAbsent(epoch, offset);
        }
        result.append(batch);
    }

    /** @param source null if the source has removed the batch */
    private boolean takesSource(long offset, boolean ownExists, @Nullable ByteBuffer source) throws IOException {
        if (rule == null) {
            return false;
        }
        int ownRecords = ownExists
                ? RecordBatchFormat.recordCount(
                        own.batch().header(), own.batch().headerIndex())
                : MergeRule.ABSENT;
        int sourceRecords = source == null ? MergeRule.ABSENT : RecordBatchFormat.recordCount(source, 0);
        return switch (rule.choose(offset, ownRecords, sourceRecords)) {
            case OWN -> false;
            case SOURCE -> true;
            case KEEP_DELETIONS ->
                (source != null && sourceRecords > ownRecords) ? hasDeletion(source) : !hasDeletion(own.batch());
        };
    }

    /** An empty batch counts, too: it has the last sequence of its producer. */
    private static boolean isMarkerOrEmpty(ByteBuffer header, int at) {
        return RecordBatchFormat.isControl(header, at) || RecordBatchFormat.recordCount(header, at) == 0;
    }

    private static boolean hasDeletion(BatchCursor batch) throws IOException {
        return isMarkerOrEmpty(batch.header(), batch.headerIndex()) || batch.readRecords(SegmentRewrite::hasTombstone);
    }

    private static boolean hasDeletion(ByteBuffer batch) throws IOException {
        if (isMarkerOrEmpty(batch, 0)) {
            return true;
        }
        try (Lease _ = RecordMemory.SHARED.reserve(BatchMemory.toStream(batch));
                RecordStream records = RecordStream.of(batch)) {
            return hasTombstone(records);
        }
    }

    private static boolean hasTombstone(RecordStream records) throws IOException {
        while (records.next()) {
            if (!records.hasValue()) {
                return true;
            }
        }
        return false;
    }

    /** Decides on the own batches that the source has removed. */
    private void mergeOwnBefore(long offset, List<AbortedRecords> droppable) throws IOException {
        while (hasOwn && own.batch().baseOffset() < offset) {
            takeOwn(!takesSource(own.batch().baseOffset(), true, null), droppable);
        }
    }

    private void takeOwn(boolean isKept, List<AbortedRecords> droppable) throws IOException {
        if (isKept && !isAborted(own.batch().header(), own.batch().headerIndex(), droppable)) {
            result.append(own.batch());
        } else {
            changed = true;
        }
        hasOwn = own.next();
    }

    /** Keeps the segment as it is up to an offset, also its damage. Damage before the log's start is dropped. */
    private void keepBefore(long offset) throws IOException {
        if (!started) {
            started = true;
            hasOwn = own.next();
        }
        if (offset <= doneTo) {
            return;
        }
        List<AbortedRecords> droppable = rule == null ? List.of() : droppable(ownAborted(doneTo, offset));
        long from = Math.max(doneTo, log.state().localStartOffset());
        for (LogDamage range : damage.ranges()) {
            if (Math.max(from, range.firstOffset()) <= Math.min(offset - 1, range.lastOffset())) {
                keepOwnBefore(range.firstOffset(), droppable);
                boolean isWhole = doneTo <= range.firstOffset() && range.lastOffset() < offset;
                result.leaveDamaged(range, isWhole ? range.endPosition() - range.position() : 0);
            }
        }
        keepOwnBefore(offset, droppable);
        doneTo = offset;
    }

    private void keepOwnBefore(long offset, List<AbortedRecords> droppable) throws IOException {
        while (hasOwn && own.batch().baseOffset() < offset) {
            takeOwn(true, droppable);
        }
    }

    private List<AbortedRecords> droppable(long from, LogCopy part) throws IOException {
        for (AbortedRecords each : part.aborted()) {
            aborted.putIfAbsent(each.lastOffset(), each);
        }
        return droppable(Stream.concat(ownAborted(from, part.endOffset()), part.aborted().stream()));
    }

    /** Returns the aborted transactions whose markers one of the replicas may have removed. A merge drops their records, as compaction would. */
    private List<AbortedRecords> droppable(Stream<AbortedRecords> transactions) {
        long changedTo = log.volume().cleanedOffsets().changedTo(log.partition());
        List<LogDamage> ranges = log.state().segments().damageFrom(0);
        return transactions
                .filter(each -> each.lastOffset() < changedTo
                        || ranges.stream().anyMatch(range -> range.contains(each.lastOffset())))
                .toList();
    }

    private Stream<AbortedRecords> ownAborted(long from, long to) throws IOException {
        return LogReader.abortedTransactions(log.state().segments(), from, to).stream()
                .filter(each -> each.lastOffset() < log.state().incompleteProducersFrom());
    }

    private static boolean isAborted(ByteBuffer header, int at, List<AbortedRecords> transactions) {
        long offset = RecordBatchFormat.lastOffset(header, at);
        return !RecordBatchFormat.isControl(header, at)
                && RecordBatchFormat.recordCount(header, at) > 0
                && transactions.stream()
                        .anyMatch(each -> each.producerId() == RecordBatchFormat.producerId(header, at)
                                && each.firstOffset() <= offset
                                && offset < each.lastOffset());
    }

    Map<Integer, Long> lateEpochs() {
        return lateEpochs;
    }

    /** Returns the new segment with flushed files. Null if it would equal the original. */
    @Nullable
    Segment finish() throws IOException {
        keepBefore(endOffset);
        requireKnown(own.found());
        if (!changed) {
            return null;
        }
        if (result.nextOffset() < endOffset && !result.endsWithDamage() && !RepairRun.isCompacted(log)) {
            // A check would take a gap at the end for lost data.
            result.append(RecordBatchFormat.emptyBatch(
                    result.nextOffset(),
                    endOffset - 1,
                    log.state().epochs().epochAt(result.nextOffset()).orElse(-1)));
        }
        result.endAt(endOffset);
        own.close();
        return result.finish(transactionIndex());
    }

    /** Batches that were left out without being known as damaged would be lost unnoticed. */
    private void requireKnown(List<LogDamage> found) {
        for (LogDamage range : found) {
            LogDamage known = damage.reaching(range.firstOffset());
            boolean isKnown =
                    known != null && known.contains(range.firstOffset()) && known.contains(range.lastOffset());
            if (!isKnown && range.lastOffset() >= log.state().localStartOffset()) {
                original.damage(original.damage().with(List.of(range)));
                throw SegmentDamage.error(range);
            }
        }
    }

    private Collection<AbortedRecords> transactionIndex() {
        NavigableMap<Long, AbortedRecords> entries = new TreeMap<>();
        for (AbortedRecords entry : aborted.values()) {
            LogDamage range = damage.reaching(entry.lastOffset());
            if (result.hasMarkerOf(entry)) {
                entries.putIfAbsent(entry.lastOffset(), entry);
            } else if (rule == null
                    && range != null
                    && range.contains(entry.lastOffset())
                    && entry.firstOffset() < range.firstOffset()
                    && entry.lastOffset() >= log.state().localStartOffset()) {
                // The source has given up the range without knowing where the marker was.
                long marker = result.abortMarkerIn(range, entry.producerId())
                        .orElseThrow(() -> new CorruptRecordException(
                                "the copy lacks the abort marker at offset " + entry.lastOffset()));
                entries.put(
                        marker,
                        new AbortedRecords(entry.producerId(), entry.firstOffset(), marker, entry.firstOffset()));
            }
        }
        return entries.values();
    }

    /** Closes and deletes the new files. */
    void discard() throws IOException {
        try (own) {
            result.discard();
        }
    }
}
