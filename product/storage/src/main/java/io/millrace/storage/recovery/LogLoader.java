package io.millrace.storage.recovery;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogPosition;
import io.millrace.storage.disk.DirectoryCreation;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.CleanedOffsets;
import io.millrace.storage.log.DamageReports;
import io.millrace.storage.log.LeaderEpochs;
import io.millrace.storage.log.LogNames;
import io.millrace.storage.log.LogStart;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.log.ReturnedLogs;
import io.millrace.storage.log.SealedSegments;
import io.millrace.storage.log.SealedSegments.Sealed;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.recovery.ProducerLoader.IndexGap;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.MissingRecords;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentDamage;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.segment.SegmentRecovery;
import io.millrace.storage.segment.SegmentRecovery.Recovered;
import io.millrace.storage.segment.SegmentRecovery.Trusted;
import io.millrace.storage.segment.SegmentWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a log from its files. Before the recovery point, {@link LostSegments} looks for missing files, and batches are trusted.
 * Behind it every batch is checked, and the log
 * ends at the first write that a crash has interrupted. Damage before intact batches stays, see {@link DamageBehindRecoveryPoint}. Used once, by the thread that opens the log.
 */
public final class LogLoader {
    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    private final Volume volume;
    private final Disk disk;
    private final TopicIdPartition partition;
    private final LogConfig config;
    private final Path path;
    private final List<Segment> segments = new ArrayList<>();
    private final Set<Long> transactionIndexes = new TreeSet<>();
    private ExpectedFiles expected =
            new ExpectedFiles(Checkpoint.NOTHING_KNOWN, SealedSegments.NONE, 0, new TreeSet<>(), new TreeSet<>());
    private Set<Long> damagedEnds = Set.of();
    private final List<Segment> wrongTransactions = new ArrayList<>();
    private IndexGap gap = IndexGap.NONE;
    private LeaderEpochs epochs = LeaderEpochs.NONE;
    private LeaderEpochs checkpointedEpochs = LeaderEpochs.NONE;
    private List<DamagedFiles.Kept> damagedFiles = List.of();
    private long markedIncomplete = IncompleteProducers.NONE;

    /** The first offset of the batch that recovery has checked last. */
    private long previousBatch = -1;

    private LogStart start = LogStart.at(0);
    private long endOffset;
    private long committed;
    private boolean deletedSegments;

    private LogPosition recoveryPoint = Checkpoint.NOTHING_KNOWN.recoveryPoint();

    private LogLoader(Volume volume, TopicIdPartition partition, LogConfig config, Path path) {
        this.volume = volume;
        this.disk = volume.disk();
        this.partition = partition;
        this.config = config;
        this.path = path;
    }

    /** Returns a log without files, whose first record will have the given offset. */
    public static RecoveredLog create(Volume volume, TopicIdPartition partition, LogConfig config, long offset) {
        LogLoader loader = new LogLoader(volume, partition, config, volume.pathOf(partition));
        loader.start = LogStart.at(offset);
        loader.endOffset = offset;
        return loader.recovered(loader.producers());
    }

    /**
     * Recovers the log at a path.
     *
     * @param point the log's entry in the directory's checkpoint
     */
    public static RecoveredLog load(
            Volume volume, TopicIdPartition partition, LogConfig config, Path path, Checkpoint.Point point)
            throws IOException {
        LogLoader loader = new LogLoader(volume, partition, config, path);
        NavigableSet<Long> snapshots = loader.load(point);
        ProducerLoader producers = loader.producers();
        producers.load(snapshots, loader.gap, loader.markedIncomplete);
        loader.reportDamage();
        if (loader.mayHaveUnflushedNames()) {
            PartitionMetadata.flush(loader.disk, path);
            loader.disk.syncDirectory(path);
        } else if (loader.deletedSegments || producers.hasDeletedSnapshots()) {
            loader.disk.syncDirectory(path); // else the files could be back when the log has grown to their offsets
        }
        return loader.recovered(producers);
    }

    /** Lets the checks of the store list the damage that loading has met. */
    private void reportDamage() {
        for (LogDamage range : SegmentList.of(segments).damageFrom(start.localOffset())) {
            var _ = volume.suspect(
                    partition, range.firstOffset(), range.lastOffset(), DamageReports.Evidence.FAILED_READ);
        }
    }

    /** Whether the last process may have been killed before it flushed the names of the log's newest files. */
    private boolean mayHaveUnflushedNames() {
        return segments.isEmpty() || segments.getLast().baseOffset() != recoveryPoint.segmentBaseOffset();
    }

    private ProducerLoader producers() {
        return new ProducerLoader(
                volume,
                path,
                segments,
                start.offset(),
                endOffset,
                volume.config().producers());
    }

    private RecoveredLog recovered(ProducerLoader producers) {
        LogPosition end = segments.isEmpty()
                ? new LogPosition(endOffset, endOffset, 0)
                : new LogPosition(
                        endOffset,
                        segments.getLast().baseOffset(),
                        segments.getLast().sizeInBytes());
        LogState state = new LogState(partition, path, config, start, end);
        state.segments(SegmentList.of(segments));
        state.epochs(epochs);
        state.recoveryPoint(recoveryPoint);
        state.savedSegments(expected.saved());
        state.lostEnd(expected.point().lostBehind(endOffset));
        state.committed(Math.min(committed, endOffset));
        state.incompleteProducersFrom(producers.incompleteFrom());
        return new RecoveredLog(
                state, producers.producers(), producers.unstable(), producers.replayedBytes(), damagedFiles);
    }

    /** Loads segments and epochs, and returns the offsets of the producer snapshots. */
    private NavigableSet<Long> load(Checkpoint.Point entry) throws IOException {
        List<String> names = SegmentSwap.recover(disk, path);
        NavigableSet<Long> bases = SegmentName.offsetsOf(names, SegmentName.LOG);
        SealedSegments saved = SealedSegments.read(disk, path);
        Checkpoint.Point applicable = applicablePart(entry, saved, bases);
        names = deletedSegments ? disk.list(path) : names;
        transactionIndexes.addAll(SegmentName.offsetsOf(names, SegmentName.TXN_INDEX));
        Checkpoint.Point point = compareFiles(applicable, saved, names, bases);
        deleteStrayFiles(names, bases);
        markedIncomplete = IncompleteProducers.offsetIn(names);
        recoveryPoint = point.recoveryPoint();
        committed = point.committed();
        checkpointedEpochs = point.epochs();
        epochs = recoveryPoint.offset() < 0 ? epochsOfEvictedRecords(bases) : point.epochs();
        loadSegments(bases, point);
        startAt(point.start());
        epochs = epochs.truncatedTo(endOffset).startingAt(start.offset());
        rebuildTransactionIndexes();
        List<String> remaining =
                deletedSegments || !wrongTransactions.isEmpty() || !damagedEnds.isEmpty() ? disk.list(path) : names;
        damagedFiles = DamagedFiles.among(path, remaining);
        return ProducerLoader.snapshots(remaining);
    }

    /** Of an entry that describes other records than the directory has, only the start and the end of the log count. */
    private Checkpoint.Point applicablePart(Checkpoint.Point entry, SealedSegments saved, NavigableSet<Long> bases)
            throws IOException {
        ReturnedRecords returned = new ReturnedRecords(disk, path, bases, entry);
        if (returned.areWholeDirectory()) {
            LOG.warn("{} is an older copy, with records that were truncated since. Reading all of it", path);
            return Checkpoint.NOTHING_KNOWN.startingAt(entry.start()).withLostEnd(entry.lostBehind(-1));
        }
        setAsideReplacedSegments(saved, bases);
        setAsideOlderSegments(returned, saved, bases);
        return entry;
    }

    /** A copy in two passes has them, if the second pass deletes no files. */
    private void setAsideReplacedSegments(SealedSegments saved, NavigableSet<Long> bases) throws IOException {
        CleanedOffsets cleaned = volume.cleanedOffsets();
        for (Sealed current : saved.unchangedBy(cleaned.changedTo(partition)).values()) {
            long end = Math.min(current.endOffset(), cleaned.changedTo(partition));
            List<Long> replaced = new ArrayList<>(
                    bases.subSet(current.baseOffset(), false, Math.max(end, current.baseOffset()), false));
            replaced.removeAll(cleaned.compactedSegments(partition));
            if (!replaced.isEmpty()
                    && bases.contains(current.baseOffset())
                    && disk.size(SegmentName.path(path, current.baseOffset(), SegmentName.LOG)) == current.size()) {
                for (long base : replaced) {
                    LOG.warn("{} has a segment from before a compaction. It is moved to {}", path, keep(base));
                    deleteSegment(base);
                    bases.remove(base);
                }
            }
        }
    }

    /** They are kept under another name, and count as lost unless a current segment has their place. */
    private void setAsideOlderSegments(ReturnedRecords returned, SealedSegments saved, NavigableSet<Long> bases)
            throws IOException {
        Set<Long> outdated = new TreeSet<>(returned.segments());
        for (long base : ExpectedFiles.mergedByCompaction(
                bases,
                saved,
                volume.cleanedOffsets().changedTo(partition),
                volume.cleanedOffsets().compactedSegments(partition))) {
            if (returned.hasBatches(base)) {
                outdated.add(base);
            }
        }
        for (long base : outdated) {
            Path file = SegmentName.path(path, base, SegmentName.LOG);
            if (returned.isOverlapped(base)) {
                Path kept = keep(base);
                LOG.warn("{} is an older copy, and another segment has its offsets. It is moved to {}", file, kept);
                deleteSegment(base);
                bases.remove(base);
            } else {
                LOG.warn("{} is a copy from before a truncation or a compaction. It counts as lost", file);
                disk.rename(file, SegmentName.path(path, base, SegmentName.UNREPAIRED));
                MissingRecords.mark(disk, path, base);
            }
            disk.syncDirectory(path);
        }
    }

    /** Adds the segments that stand for lost ones to the base offsets, and returns the entry to recover from. */
    private Checkpoint.Point compareFiles(
            Checkpoint.Point entry, SealedSegments saved, List<String> names, NavigableSet<Long> bases)
            throws IOException {
        NavigableSet<Long> timeIndexes = SegmentName.offsetsOf(names, SegmentName.TIME_INDEX);
        expected = new ExpectedFiles(
                entry.startingAt(raised(entry.start(), StartMark.offsetIn(names))),
                saved,
                volume.cleanedOffsets().changedTo(partition),
                bases,
                timeIndexes);
        volume.cleanedOffsets().restore(partition, expected.compactedTo());
        long lastBase = entry.recoveryPoint().segmentBaseOffset();
        if (entry.recoveryPoint().position() == 0
                && !bases.isEmpty()
                && bases.last() < lastBase
                && expected.hasSegmentBefore(lastBase)) {
            disk.openToWrite(SegmentName.path(path, lastBase, SegmentName.LOG)).close(); // it was empty
            disk.syncDirectory(path);
            bases.add(lastBase);
        }
        long gapsBefore = Math.max(
                expected.compactedTo(),
                volume.cleanedOffsets().mayHaveGapsBefore(lastBase, partition, config) ? lastBase : 0);
        List<Long> unlisted = expected.saved().compactedTo() < expected.compactedTo()
                ? volume.cleanedOffsets().compactedSegments(partition)
                : List.of();
        damagedEnds = new LostSegments(volume, path, expected.point(), expected.listed(), gapsBefore)
                .mark(bases, timeIndexes, unlisted);
        bases.addAll(damagedEnds);
        return expected.point();
    }

    /** Rebuilds only the wrong indexes if their batches are intact. Otherwise the producers are loaded across the damage. */
    private void rebuildTransactionIndexes() throws IOException {
        for (Segment segment :
                wrongTransactions.stream().filter(segments::contains).toList()) {
            LOG.warn("{}: rebuilding the transaction index of the segment at {}", path, segment.baseOffset());
            if (!segment.isSealed()
                    || segment.baseOffset() >= Math.min(recoveryPoint.segmentBaseOffset(), gap.fromOffset())
                    || !rebuildTransactionIndex(segment)) {
                gap = gap.from(segment.baseOffset()).withMarkers();
            }
        }
    }

    private boolean rebuildTransactionIndex(Segment segment) throws IOException {
        try {
            ProducerLoader.rebuildTransactionIndex(volume, path, segments, start.offset(), segment);
            return true;
        } catch (CorruptRecordException | IOException e) {
            if (e instanceof IOException failure && DiskFault.mayPass(failure)) {
                throw failure;
            }
            LOG.warn("{}: {}", path, e.getMessage());
            return false;
        }
    }

    /** Without a checkpoint, only the file for Kafka's tools has the epochs before the first segment. */
    private LeaderEpochs epochsOfEvictedRecords(NavigableSet<Long> bases) throws IOException {
        return config.tiering().enabled() && !bases.isEmpty()
                ? ReturnedRecords.listedEpochs(disk, path).truncatedTo(bases.first())
                : LeaderEpochs.NONE;
    }

    private void deleteStrayFiles(List<String> names, Set<Long> bases) throws IOException {
        for (String name : names) {
            boolean orphan = false;
            for (String suffix : List.of(SegmentName.OFFSET_INDEX, SegmentName.TIME_INDEX, SegmentName.TXN_INDEX)) {
                var base = SegmentName.offsetOf(name, suffix);
                orphan |= base.isPresent() && !bases.contains(base.getAsLong());
            }
            if (orphan || name.endsWith(SegmentName.DELETED) || name.endsWith(".tmp")) {
                disk.delete(path.resolve(name));
            }
        }
    }

    private void loadSegments(NavigableSet<Long> bases, Checkpoint.Point point) throws IOException {
        boolean truncated = false;
        for (long base : bases) {
            if (truncated || (!segments.isEmpty() && base < endOffset)) {
                putAside(base);
                continue;
            }
            Long next = bases.higher(base);
            // Segments before the log's start were being deleted when the broker stopped, and may be incomplete.
            if (next != null
                    && next
                            <= Math.max(
                                    point.recoveryPoint().segmentBaseOffset(),
                                    point.start().localOffset())) {
                Segment segment = segment(base, true);
                if (damagedEnds.contains(base)) {
                    segment.damage(new SegmentDamage(
                            SegmentEnd.scan(disk, segment, next).damage()));
                }
                segments.add(segment);
                endOffset = next;
            } else {
                truncated = !recoverSegment(base, next, point);
            }
        }
        if (!segments.isEmpty() && segments.getLast().isSealed()) {
            segments.getLast().reopen(); // the segments behind it were deleted
        }
    }

    /**
     * Checks a segment that may have been written to since the recovery point. Returns whether the log can continue behind it.
     */
    private boolean recoverSegment(long base, @Nullable Long next, Checkpoint.Point point) throws IOException {
        if (!segments.isEmpty()
                && base != endOffset
                && base > recoveryPoint.segmentBaseOffset()
                && !mayHaveGapBefore(base)) {
            putAside(base);
            return false;
        }
        Segment segment = segment(base, false);
        boolean known = expected.hasRecoveryPointIn(segment) && !damagedEnds.contains(base);
        long checkedFrom = known ? recoveryPoint.offset() : base;
        gap = next != null && expected.isAsListed(segment, next) ? gap : gap.from(checkedFrom);
        epochs = epochs.truncatedTo(checkedFrom); // the checked batches contain the later ones
        List<LogDamage> damage = new DamageBehindRecoveryPoint(
                        disk, segment, known ? recoveryPoint.position() : 0, checkedFrom, point.flushedOffset())
                .find(next, next == null || mayHaveGapBefore(next));
        segment.damage(new SegmentDamage(damage));
        gap = damage.isEmpty() ? gap : gap.withMarkers();
        Recovered recovered = SegmentRecovery.recover(
                disk,
                segment,
                known
                        ? new Trusted(
                                recoveryPoint.position(),
                                recoveryPoint.offset(),
                                point.indexedOffset(),
                                point.maxTimestamp())
                        : Trusted.NOTHING,
                this::add);
        endOffset = recovered.nextOffset();
        // Only a preallocated tail was removed if the next segment continues at the end.
        boolean complete = recovered.truncatedBytes() == 0 || (next != null && next == endOffset);
        if (next != null && complete) {
            SegmentWriter writer = SegmentWriter.resume(disk, segment, 0);
            writer.seal();
            writer.forceSealed();
            disk.syncDirectory(path);
        }
        segments.add(segment);
        return complete;
    }

    /** Compaction can leave a gap before a segment. Any other gap shows that the end of the previous segment was lost. */
    private boolean mayHaveGapBefore(long base) {
        return expected.hasSegmentBefore(base) || volume.cleanedOffsets().mayHaveGapsBefore(base, partition, config);
    }

    private void add(BatchCursor batch) {
        if (RecordBatchFormat.isControl(batch.header(), batch.headerIndex())) {
            gap = gap.withMarkers();
        }
        // The epoch lies outside the checksum. If only one batch has a higher one, it is damaged, and must not hide
        // later epochs.
        if (previousBatch >= 0 && epochs.latest().orElse(-1) > batch.leaderEpoch()) {
            LeaderEpochs earlier = epochs.truncatedTo(previousBatch);
            epochs = earlier.latest().orElse(0) <= batch.leaderEpoch() ? earlier : epochs;
        }
        // An older copy of the files can hold records that were truncated since. The checkpoint has committed other
        // ones.
        if (batch.baseOffset() < committed
                && checkpointedEpochs.epochAt(batch.baseOffset()).orElse(batch.leaderEpoch()) != batch.leaderEpoch()) {
            committed = 0;
        }
        previousBatch = batch.baseOffset();
        if (epochs.isNew(batch.leaderEpoch())) {
            epochs = epochs.with(batch.leaderEpoch(), batch.baseOffset());
        }
    }

    private Segment segment(long base, boolean sealed) throws IOException {
        long size = disk.size(SegmentName.path(path, base, SegmentName.LOG));
        Segment segment =
                new Segment(volume.openFiles(), path, base, Math.toIntExact(size), sealed, config.indexIntervalBytes());
        boolean hasIndex = transactionIndexes.contains(base);
        boolean mayBeLost =
                !hasIndex && damagedEnds.contains(base) && !expected.listed().containsKey(base);
        if (mayBeLost
                || (hasIndex && !segment.transactions().resume(disk))
                || expected.contradictsTransactionsOf(segment)) {
            segment.transactions().discard();
            wrongTransactions.add(segment);
        }
        return segment;
    }

    /** A power failure can leave segments behind the log's end. So can a faulty disk, and then their records were acknowledged. */
    private void putAside(long base) throws IOException {
        if (disk.size(SegmentName.path(path, base, SegmentName.LOG)) > 0) {
            Path kept = keep(base);
            LOG.warn("The log ends at {}, so its segment at {} is moved to {}", endOffset, base, kept);
        }
        deleteSegment(base);
    }

    /** Moves a segment's file to the returned logs, and returns its new path. */
    private Path keep(long base) throws IOException {
        Path directory = ReturnedLogs.directoryOf(volume, partition.topicId()).resolve(LogNames.of(partition));
        Path kept = DamagedFiles.pathOf(directory, base, volume.nowMs());
        DirectoryCreation.create(disk, directory);
        disk.rename(SegmentName.path(path, base, SegmentName.LOG), kept);
        disk.syncDirectory(directory);
        return kept;
    }

    private void deleteSegment(long base) throws IOException {
        deletedSegments = true;
        for (String suffix : List.of(
                SegmentName.OFFSET_INDEX,
                SegmentName.TIME_INDEX,
                SegmentName.TXN_INDEX,
                SegmentName.UNREPAIRED,
                SegmentName.LOG)) {
            disk.delete(SegmentName.path(path, base, suffix));
        }
    }

    /** Segments can be gone before the checkpoint says so. Those of a tiered log count as evicted, never as deleted. */
    private LogStart raised(LogStart before, long offset) {
        return before.hasEvicted() || config.tiering().enabled() ? before.evictedTo(offset) : before.deletedTo(offset);
    }

    private void startAt(LogStart checkpointed) throws IOException {
        long firstBase = segments.isEmpty() ? 0 : segments.getFirst().baseOffset();
        start = raised(checkpointed, firstBase);
        long startOffset = start.localOffset();
        if (startOffset > endOffset) {
            LOG.warn("{}: the log ends at {}, before its start {}. It is now empty", path, endOffset, startOffset);
            for (Segment segment : segments) {
                deleteSegment(segment.baseOffset());
            }
            segments.clear();
            endOffset = startOffset;
            epochs = LeaderEpochs.NONE; // the epoch of the last record is lost
        }
        int before = 0;
        while (before + 1 < segments.size() && segments.get(before + 1).baseOffset() <= startOffset) {
            before++;
        }
        deleteFirst(before);
    }

    /** Deletes the segments before the log's start. The last run stopped before it did that. */
    private void deleteFirst(int count) throws IOException {
        if (count == 0) {
            return;
        }

        List<Segment> deleted = List.copyOf(segments.subList(0, count));
        segments.subList(0, count).clear();
        ProducerLoader.makeIndependent(
                volume, path, deleted, start.offset(), segments.getFirst().baseOffset());
        for (Segment segment : deleted) {
            deleteSegment(segment.baseOffset());
        }
    }
}
