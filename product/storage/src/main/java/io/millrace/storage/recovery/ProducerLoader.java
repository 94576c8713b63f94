package io.millrace.storage.recovery;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogPosition;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.UnstableTransactions;
import io.millrace.storage.log.Volume;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.producer.TransactionChange;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.segment.TransactionIndex;
import io.millrace.storage.verification.LogProducer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the producers of a log from a snapshot and the batches behind it. Adds aborted transactions to the transaction indexes
 * again where these may be incomplete. Used once, by the thread that opens the log.
 */
public final class ProducerLoader {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerLoader.class);

    /** As a log start, this makes {@link #passGap} keep all producers: no damage is before offset 0. */
    private static final long KEEP_PRODUCERS = 0;

    private final Volume volume;
    private final Disk disk;
    private final Path path;
    private final List<Segment> segments;
    private final long logStart;
    private final long endOffset;
    private final ProducerBudget budget;
    private final UnstableTransactions unstable = new UnstableTransactions();
    private ProducerStates producers;
    private long replayedBytes;
    private boolean deletedSnapshots;

    /** The first offset of the first damage that a replay has passed, and the last stable offset before it. */
    private long incompleteFrom = IncompleteProducers.NONE;

    private long stableBeforeDamage;

    /** @param logStart the first offset that consumers can read, here or in the object store */
    ProducerLoader(
            Volume volume, Path path, List<Segment> segments, long logStart, long endOffset, ProducerBudget budget) {
        this.volume = volume;
        this.disk = volume.disk();
        this.path = path;
        this.segments = segments;
        this.logStart = logStart;
        this.endOffset = endOffset;
        this.budget = budget;
        this.producers = new ProducerStates(budget);
    }

    /** Returns a loader whose producers count for no shared budget, because no log keeps them. */
    private static ProducerLoader temporary(
            Volume volume, Path path, List<Segment> segments, long logStart, long endOffset) {
        ProducerBudget budget =
                ProducerBudget.perLog(volume.config().producers().perLogMax());
        return new ProducerLoader(volume, path, segments, logStart, endOffset, budget);
    }

    /**
     * Writes a producer snapshot at the start of the remaining segments, before the first segments of a log are deleted.
     *
     * @param deleted the segments to be deleted, which still exist
     * @param firstBaseOffset base offset of the first remaining segment
     */
    public static void makeIndependent(
            Volume volume, Path path, List<Segment> deleted, long logStart, long firstBaseOffset) throws IOException {
        Disk disk = volume.disk();
        Path snapshot = SegmentName.path(path, firstBaseOffset, SegmentName.SNAPSHOT);
        if (disk.exists(snapshot) && ProducerSnapshot.isValid(CheckedFile.readAll(disk, snapshot))) {
            try (FileChannel channel = disk.openToWrite(snapshot)) {
                channel.force(true);
            }
            disk.syncDirectory(path);
        } else {
            ProducerLoader loader = temporary(volume, path, deleted, logStart, firstBaseOffset);
            long first = deleted.getFirst().baseOffset();
            NavigableSet<Long> older = snapshots(disk.list(path)).subSet(first, true, firstBaseOffset, false);
            loader.replay(loader.readNewestSnapshot(older, first), Long.MAX_VALUE);
            CheckedFile.replace(disk, snapshot, ProducerSnapshot.write(loader.producers));
        }
    }

    /**
     * Replaces the transaction index of a finished segment, from a producer snapshot and the batches behind it.
     *
     * @throws CorruptRecordException if one of these batches is damaged
     */
    public static void rebuildTransactionIndex(
            Volume volume, Path path, List<Segment> segments, long logStart, Segment segment) throws IOException {
        ProducerLoader loader = temporary(volume, path, segments, logStart, Long.MAX_VALUE);
        long first = Math.min(segments.getFirst().baseOffset(), segment.baseOffset());
        long from = loader.readNewestSnapshot(
                snapshots(volume.disk().list(path)).subSet(first, true, segment.baseOffset(), true), first);
        List<AbortedRecords> aborted = new ArrayList<>();
        for (int i = 0; i < segments.size() && segments.get(i).baseOffset() <= segment.baseOffset(); i++) {
            aborted.clear();
            loader.replayWhole(i, from, aborted::add);
        }
        segment.transactions().replace(aborted);
    }

    /**
     * Returns the producers of an open log as they were before an offset. Forgets none at damage before the log start, because the writer and
     * the transaction indexes may still know their transactions. Changes no file.
     */
    public static List<LogProducer> producersAt(Volume volume, LogState log, long offset) throws IOException {
        List<Segment> segments = log.segments().all();
        ProducerLoader loader = temporary(
                volume, log.path(), segments, KEEP_PRODUCERS, log.end().offset());
        long first = segments.getFirst().baseOffset();
        long reliable = Math.max(first, Math.min(offset, log.incompleteProducersFrom()));
        long from = loader.readNewestSnapshot(
                snapshots(volume.disk().list(log.path())).subSet(first, true, reliable, true), first);
        for (int i = log.segments().floor(from);
                i < segments.size() && segments.get(i).baseOffset() < offset;
                i++) {
            loader.replaySegment(i, from, offset, _ -> {});
        }
        return loader.producers.active();
    }

    /**
     * Returns a producer snapshot at the base offset of a segment of an open log. Changes no file.
     *
     * @throws CorruptRecordException if the snapshot has to be made from damaged batches
     */
    public static ByteBuffer snapshotAt(Volume volume, LogState log, List<Segment> segments, long baseOffset)
            throws IOException {
        Disk disk = volume.disk();
        ProducerLoader loader = temporary(
                volume, log.path(), segments, log.start().offset(), log.end().offset());
        long from = segments.getFirst().baseOffset();
        long reliable = Math.max(from, Math.min(baseOffset, log.incompleteProducersFrom()));
        for (long offset : snapshots(disk.list(log.path()))
                .subSet(from, true, reliable, true)
                .descendingSet()) {
            // An invalid file may be one that is being written.
            if (ProducerSnapshot.read(
                    CheckedFile.readAll(disk, SegmentName.path(log.path(), offset, SegmentName.SNAPSHOT)),
                    loader.producers)) {
                from = offset;
                break;
            }
        }
        for (int i = 0; segments.get(i).baseOffset() < baseOffset; i++) {
            loader.replayWhole(i, from, _ -> {});
        }
        return ProducerSnapshot.write(loader.producers);
    }

    /** Returns the offsets of the snapshots among a log's files. */
    static NavigableSet<Long> snapshots(List<String> names) {
        return SegmentName.offsetsOf(names, SegmentName.SNAPSHOT);
    }

    ProducerStates producers() {
        return producers;
    }

    UnstableTransactions unstable() {
        return unstable;
    }

    /** See {@link LogState#incompleteProducersFrom}. */
    long incompleteFrom() {
        return incompleteFrom;
    }

    /** Bytes that were read behind the snapshot. */
    long replayedBytes() {
        return replayedBytes;
    }

    /**
     * The part of a log whose transaction indexes may be wrong.
     *
     * @param fromOffset the indexes are complete and flushed up to here
     * @param hasMarkers whether there are transaction markers behind that offset, so that entries may be missing
     */
    record IndexGap(long fromOffset, boolean hasMarkers) {
        static final IndexGap NONE = new IndexGap(Long.MAX_VALUE, false);

        IndexGap from(long offset) {
            return offset < fromOffset ? new IndexGap(offset, hasMarkers) : this;
        }

        IndexGap withMarkers() {
            return hasMarkers ? this : new IndexGap(fromOffset, true);
        }
    }

    /**
     * Loads the producers from the newest usable snapshot on. A snapshot older than the first segment is useless: batches behind
     * it are deleted. If the batches are damaged, consumers of committed records stay before the damage: a lost marker may be an abort.
     *
     * @param markedIncomplete see {@link IncompleteProducers}
     */
    void load(NavigableSet<Long> snapshots, IndexGap unflushed, long markedIncomplete) throws IOException {
        if (segments.isEmpty()) {
            deleteSnapshots(snapshots);
            return;
        }
        IndexGap gap = markedIncomplete == IncompleteProducers.NONE
                ? unflushed
                : unflushed.from(markedIncomplete).withMarkers();
        long from = segments.getFirst().baseOffset();
        deleteSnapshots(snapshots.headSet(from, false));
        deleteSnapshots(snapshots.tailSet(Math.min(endOffset, Math.max(from, markedIncomplete)), false));
        truncateIndexes(gap.fromOffset());
        long newest = gap.hasMarkers() ? Math.max(from, Math.min(gap.fromOffset(), endOffset)) : endOffset;
        replay(readNewestSnapshot(snapshots.subSet(from, true, newest, true), from), gap.fromOffset());
        for (long open : producers.openTransactions()) {
            unstable.begun(locate(open));
        }
        if (incompleteFrom != IncompleteProducers.NONE) {
            IncompleteProducers.mark(disk, path, incompleteFrom);
            unstable.holdAt(locate(stableBeforeDamage));
        } else if (markedIncomplete != IncompleteProducers.NONE) {
            IncompleteProducers.clear(disk, path);
        }
        producers.expire(volume.expiryMs(), volume.producerIdExpirationMs());
    }

    /** Reads the newest valid snapshot and returns its offset, or a default if there is none. */
    private long readNewestSnapshot(NavigableSet<Long> snapshots, long defaultOffset) throws IOException {
        for (long offset : snapshots.descendingSet()) {
            Path file = SegmentName.path(path, offset, SegmentName.SNAPSHOT);
            if (ProducerSnapshot.read(CheckedFile.readAll(disk, file), producers)) {
                return offset;
            }
            LOG.warn("Deleting the damaged producer snapshot {}", file);
            disk.delete(file);
        }
        return defaultOffset;
    }

    /** Whether snapshots outside of the log were deleted. They can be back after a crash until the directory is synced. */
    boolean hasDeletedSnapshots() {
        return deletedSnapshots;
    }

    private void deleteSnapshots(Set<Long> offsets) throws IOException {
        deletedSnapshots |= !offsets.isEmpty();
        for (long offset : offsets) {
            disk.delete(SegmentName.path(path, offset, SegmentName.SNAPSHOT));
        }
    }

    private void truncateIndexes(long fromOffset) throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            if (endOf(i) > fromOffset || (i + 1 == segments.size() && fromOffset < Long.MAX_VALUE)) {
                segments.get(i).transactions().truncateTo(disk, fromOffset);
            }
        }
    }

    private long endOf(int index) {
        return index + 1 < segments.size() ? segments.get(index + 1).baseOffset() : endOffset;
    }

    /** Applies all intact batches from an offset on, records the damage, and completes the transaction indexes from another offset on. */
    private void replay(long from, long indexFrom) throws IOException {
        boolean newNames = false;
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (endOf(i) > Math.max(from, segment.baseOffset())) {
                TransactionIndex index = segment.transactions();
                List<AbortedRecords> missing = new ArrayList<>();
                List<LogDamage> found = replaySegment(i, from, Long.MAX_VALUE, aborted -> {
                    if (aborted.lastOffset() >= indexFrom) {
                        missing.add(aborted);
                    }
                });
                if (!found.isEmpty()) {
                    segment.damage(segment.damage().with(found));
                }
                index.add(disk, missing);
                index.force(disk);
                newNames |= index.takeNewName();
            }
        }
        if (newNames) {
            disk.syncDirectory(path);
        }
    }

    /**
     * Applies the batches of one segment from an offset on.
     *
     * @throws CorruptRecordException if a batch is damaged that consumers could read
     */
    private void replayWhole(int index, long from, Consumer<AbortedRecords> aborts) throws IOException {
        if (endOf(index) > from) {
            replaySegment(index, from, Long.MAX_VALUE, aborts);
        }
        if (incompleteFrom != IncompleteProducers.NONE) {
            throw new CorruptRecordException("producers and transactions cannot be read while the batch at offset "
                    + incompleteFrom + " of " + segments.get(index).log().path() + " is damaged");
        }
    }

    /** Applies the intact batches of one segment between two offsets. Returns the damage that it has found. */
    private List<LogDamage> replaySegment(int index, long from, long to, Consumer<AbortedRecords> aborts)
            throws IOException {
        Segment segment = segments.get(index);
        long next = from;
        try (IntactBatches batches = IntactBatches.from(disk, segment, from, endOf(index))) {
            while (batches.next() && batches.batch().baseOffset() < to) {
                BatchCursor batch = batches.batch();
                if (batch.baseOffset() >= from) {
                    passGap(segment, batches, next, batch.baseOffset());
                    next = batch.lastOffset() + 1;
                    replayedBytes += batch.sizeInBytes();
                    AbortedRecords aborted = apply(batch);
                    if (aborted != null) {
                        aborts.accept(aborted);
                    }
                }
            }
            passGap(segment, batches, next, Math.min(to, endOf(index)));
            return batches.found();
        }
    }

    /**
     * Notes the first damage among offsets that have no intact batch, before the batches behind it are applied.
     *
     * <p>Damage before the log start is never repaired, so what is known from before it would stay outdated, and is forgotten. A producer then
     * continues with any sequence, and an open transaction begins at its next batch. All records that consumers can read come later.
     */
    private void passGap(Segment segment, IntactBatches batches, long from, long to) {
        if (from >= to || incompleteFrom != IncompleteProducers.NONE) {
            return;
        }
        for (List<LogDamage> ranges : List.of(segment.damage().ranges(), batches.found())) {
            for (LogDamage range : ranges) {
                if (range.lastOffset() < from || range.firstOffset() >= to) {
                    continue;
                }
                if (range.lastOffset() < logStart) {
                    producers = new ProducerStates(budget);
                } else {
                    incompleteFrom = Math.min(incompleteFrom, Math.max(from, range.firstOffset()));
                }
            }
        }
        if (incompleteFrom != IncompleteProducers.NONE) {
            stableBeforeDamage = Math.min(
                    incompleteFrom,
                    producers.openTransactions().stream().findFirst().orElse(incompleteFrom));
        }
    }

    /** Applies a batch to the producers. Returns the transaction that it aborts. */
    private @Nullable AbortedRecords apply(BatchCursor batch) throws IOException {
        boolean needsRecord = RecordBatchFormat.isControl(batch.header(), batch.headerIndex());
        TransactionChange change = needsRecord
                ? producers.apply(batch.batch(), 0, volume.nowMs())
                : producers.apply(batch.header(), batch.headerIndex(), volume.nowMs());
        producers.confirmChanges();
        return change instanceof TransactionChange.Ended ended && !ended.committed() ? aborted(ended) : null;
    }

    public static AbortedRecords aborted(TransactionChange.Ended ended) {
        return new AbortedRecords(
                ended.producerId(), ended.firstOffset(), ended.lastOffset(), ended.lastStableOffset());
    }

    /** Returns the position of an open transaction's first record. It is unknown if the log starts behind it. */
    private LogPosition locate(long offset) throws IOException {
        for (Segment segment : segments.reversed()) {
            if (segment.baseOffset() <= offset) {
                return new LogPosition(offset, segment.baseOffset(), positionOf(segment, offset));
            }
        }
        return new LogPosition(offset, -1, -1);
    }

    private int positionOf(Segment segment, long offset) throws IOException {
        int exact = IntactBatches.exactPosition(segment, offset);
        if (exact >= 0) {
            return exact;
        }
        int position = 0;
        try (IntactBatches batches =
                IntactBatches.from(disk, segment, segment.baseOffset(), endOf(segments.indexOf(segment)))) {
            while (batches.next() && batches.batch().lastOffset() < offset) {
                position = batches.batch().endPosition();
            }
        }
        return position;
    }
}
