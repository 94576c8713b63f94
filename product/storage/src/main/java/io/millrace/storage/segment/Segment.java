package io.millrace.storage.segment;

import io.millrace.storage.disk.OpenFiles;
import io.millrace.storage.disk.SharedFile;
import io.millrace.storage.segment.SegmentIndexes.OffsetEntry;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds offsets, positions and timestamps in one segment. Safe for any thread. Lookups compare index entries with the batches that they
 * refer to. {@link RebuildableIndexes} replaces the indexes if they do not match.
 */
public final class Segment {
    private static final Logger LOG = LoggerFactory.getLogger(Segment.class);
    private static final int NONE = -1;

    /**
     * A scan that finds no index entry for this many bytes, and this many index intervals, proves that entries are missing. Restarts
     * leave smaller gaps.
     */
    private static final int MAX_SCAN_BYTES = 3 * SegmentIndexes.TAIL_BYTES;

    private static final int MAX_SCAN_INTERVALS = 16;

    private final Path directory;
    private final long baseOffset;
    private final int indexIntervalBytes;
    private final SharedFile log;
    private final TransactionIndex transactions;
    private final CheckedRange checkedRange = new CheckedRange();
    private final RebuildableIndexes indexes;
    private volatile boolean latestChecked;
    private volatile boolean latestProven;
    private volatile int size;
    private volatile boolean sealed;
    private volatile SegmentDamage damage = SegmentDamage.NONE;
    private final boolean cleaned;
    private volatile boolean renamed;

    /** @param sealed whether the segment is finished: nothing more is written to it */
    public Segment(OpenFiles files, Path directory, long baseOffset, int size, boolean sealed, int indexIntervalBytes) {
        this.directory = directory;
        this.baseOffset = baseOffset;
        this.indexIntervalBytes = indexIntervalBytes;
        this.log = files.file(SegmentName.path(directory, baseOffset, SegmentName.LOG));
        this.transactions =
                new TransactionIndex(files.file(SegmentName.path(directory, baseOffset, SegmentName.TXN_INDEX)));
        this.indexes = new RebuildableIndexes(files, new SegmentIndexes(files, directory, baseOffset));
        this.size = size;
        this.sealed = sealed;
        this.cleaned = false;
    }

    /** A segment from compaction. Its files have temporary names until {@link #replaceOriginal}. */
    Segment(
            OpenFiles files,
            Path directory,
            SegmentIndexes indexes,
            TransactionIndex transactions,
            long baseOffset,
            int size,
            int indexIntervalBytes) {
        this.directory = directory;
        this.baseOffset = baseOffset;
        this.indexIntervalBytes = indexIntervalBytes;
        this.log = files.file(SegmentName.path(directory, baseOffset, SegmentName.LOG + SegmentName.CLEANED));
        this.indexes = new RebuildableIndexes(files, indexes);
        this.transactions = transactions;
        this.size = size;
        this.sealed = true;
        this.cleaned = true;
    }

    /** Renames the files of a segment from compaction to their final names, which replaces the original segment. */
    public void replaceOriginal() throws IOException {
        log.rename(SegmentName.path(directory, baseOffset, SegmentName.LOG));
        indexes.current().rename(directory);
        if (!transactions.isEmpty()) {
            transactions.file().rename(SegmentName.path(directory, baseOffset, SegmentName.TXN_INDEX));
        }
        renamed = true;
    }

    /** Whether the files with its names are its own. They are those of the original segment until {@link #replaceOriginal}. */
    public boolean hasFinalNames() {
        return !cleaned || renamed;
    }

    public long baseOffset() {
        return baseOffset;
    }

    public Path directory() {
        return directory;
    }

    /** Total size of its complete batches. */
    public int sizeInBytes() {
        return size;
    }

    /** The file with the batches. */
    public SharedFile log() {
        return log;
    }

    /** The aborted transactions whose markers are in this segment. */
    public TransactionIndex transactions() {
        return transactions;
    }

    public boolean isSealed() {
        return sealed;
    }

    /** Whether compaction has written it. Positions in the original segment are then invalid. */
    public boolean isCleaned() {
        return cleaned;
    }

    /** The ranges that a check has found damaged. Lookups skip them. */
    public SegmentDamage damage() {
        return damage;
    }

    public void damage(SegmentDamage known) {
        damage = known;
    }

    /** Returns a cursor over the batches outside of the known damage. */
    public BatchCursor batches(FileChannel channel, int from, int limit, int chunkBytes) {
        return new BatchCursor(channel::read, from, limit, chunkBytes, damage);
    }

    /** Rebuilds the offset index and the time index from the batches. */
    public void rebuildIndexes() throws IOException {
        indexes.rebuild(this);
    }

    /** Rebuilds indexes that a lookup has rebuilt before the damage was known, so that they end there. */
    public void rebuildIndexesAroundDamage() throws IOException {
        if (indexes.isRebuilt() || !sealed) {
            rebuildIndexes();
        }
    }

    /** An entry of the offset index, which may be wrong. */
    public record IndexedBatch(int position, long lastOffset) {}

    /** Returns the last entry before an offset. Null if there is none, or if the index is damaged. Rebuilds nothing. */
    @Nullable
    public IndexedBatch indexedBatchBefore(long offset) throws IOException {
        try {
            OffsetEntry entry = indexes.current().floorByOffset(offset - 1);
            return entry == null ? null : new IndexedBatch(entry.position(), entry.lastOffset());
        } catch (CorruptIndexException | NoSuchFileException e) {
            return null;
        }
    }

    void resizeTo(int bytes) {
        size = bytes;
    }

    void seal() {
        sealed = true;
    }

    /** Makes this the active segment again, because recovery has deleted the segments behind it. Called before the log is open. */
    public void reopen() {
        sealed = false;
    }

    /** Marks everything behind a position as checked, because this process writes or recovers it. */
    void markCheckedFrom(int position) {
        checkedRange.reset(position, Integer.MAX_VALUE);
    }

    /**
     * Returns the end of the contiguous batches from {@code from} on, at most {@code to}. Reads the headers of batches that were not
     * checked since the broker started.
     *
     * @param from start of a batch
     * @param limit position up to which the file may be read
     * @throws CorruptRecordException if there is no batch at {@code from}
     */
    public int contiguousEnd(int from, int to, int limit) throws IOException {
        if (checkedRange.covers(from, to)) {
            return to;
        }
        int start = checkedRange.uncheckedFrom(from);
        int end = log.using(channel -> {
            BatchCursor cursor = new BatchCursor(channel, start, limit, 0);
            while (cursor.endPosition() < to && cursor.next()) {
                // next() moves the cursor
            }
            if (cursor.endPosition() == from) {
                requireLimitReached(cursor);
            }
            return cursor.endPosition();
        });
        checkedRange.add(start, end);
        return Math.min(to, end);
    }

    SegmentIndexes indexes() {
        return indexes.current();
    }

    int indexIntervalBytes() {
        return indexIntervalBytes;
    }

    /**
     * Closes the files, or lets their last reader close them. After this call nothing writes to files with the segment's names, so
     * another segment can use them.
     */
    public void retire() {
        log.retire();
        transactions.retire();
        indexes.retire();
    }

    /**
     * Returns the position of the first batch whose last offset is at or behind an offset.
     *
     * @param limit position up to which batches are searched
     * @return -1 if there is none
     */
    public int positionOf(long offset, int limit) throws IOException {
        return indexes.find(this, index -> {
            OffsetEntry entry = index.floorByOffset(offset);
            return log.using(channel -> firstBatchReaching(offset, limit, entry, channel));
        });
    }

    private int firstBatchReaching(long offset, int limit, @Nullable OffsetEntry entry, FileChannel channel)
            throws IOException {
        int from = entry == null ? 0 : entry.position();
        BatchCursor cursor = batches(channel, from, limit, BatchCursor.LOOKUP_BYTES);
        if (entry != null && !damage.hasPosition(from)) {
            requireMatch(entry, cursor);
            if (cursor.lastOffset() >= offset) {
                return cursor.position();
            }
        }
        while (cursor.next()) {
            if (cursor.lastOffset() >= offset) {
                return cursor.position();
            }
            requireIndexed(cursor.position() - from);
        }
        requireLimitReached(cursor);
        return NONE;
    }

    private void requireIndexed(int scannedBytes) throws IOException {
        if (sealed
                && !indexes.isRebuilt()
                && scannedBytes > MAX_SCAN_BYTES
                && scannedBytes / MAX_SCAN_INTERVALS > indexIntervalBytes) {
            throw new CorruptIndexException(
                    indexes.current().offsetFile().file().path());
        }
    }

    /** Requires that batches were contiguous up to the limit. They were when they were acknowledged, so the disk has changed them. */
    private void requireLimitReached(BatchCursor ended) {
        if (!ended.hasReachedLimit()) {
            throw new CorruptRecordException("There is no valid batch at position " + ended.position() + " of "
                    + log.path() + ". The disk has lost or changed it");
        }
    }

    private void requireMatch(OffsetEntry entry, BatchCursor cursor) throws IOException {
        if (!cursor.next() || cursor.lastOffset() != entry.lastOffset()) {
            throw new CorruptIndexException(
                    indexes.current().offsetFile().file().path());
        }
    }

    /** The end of a slice, and the offset that follows it. The offset is -1 if the search did not read it. */
    public record SliceEnd(int position, long nextOffset) {}

    /**
     * Returns the last known batch boundary that is at most {@code maxBytes} behind {@code from}.
     *
     * @param from start of a batch
     * @param limit position up to which the file may be read, more than {@code maxBytes} behind {@code from}
     * @param atLeastOne whether the slice has the first batch even if that is larger than {@code maxBytes} (KIP-74). Otherwise the slice
     *     is empty then, because consumers cannot use a part of a batch
     */
    public SliceEnd sliceEnd(int from, int maxBytes, int limit, boolean atLeastOne) throws IOException {
        return indexes.find(this, index -> {
            OffsetEntry entry = index.floorByPosition((long) from + maxBytes);
            return log.using(channel -> entry == null || entry.position() <= from
                    ? scanToEnd(from, maxBytes, limit, atLeastOne, channel)
                    : boundary(entry, channel));
        });
    }

    private SliceEnd boundary(OffsetEntry entry, FileChannel channel) throws IOException {
        BatchCursor cursor = new BatchCursor(channel, entry.position(), size, 0);
        requireMatch(entry, cursor);
        return new SliceEnd(entry.position(), cursor.baseOffset());
    }

    private SliceEnd scanToEnd(int from, int maxBytes, int limit, boolean atLeastOne, FileChannel channel)
            throws IOException {
        BatchCursor cursor = new BatchCursor(channel, from, limit, 0);
        while (cursor.next()) {
            if (cursor.endPosition() - from > maxBytes && (cursor.position() > from || !atLeastOne)) {
                return cursor.position() > from
                        ? new SliceEnd(cursor.position(), cursor.baseOffset())
                        : new SliceEnd(from, NONE);
            }
            if (cursor.endPosition() - from > maxBytes) {
                return new SliceEnd(cursor.endPosition(), cursor.lastOffset() + 1);
            }
        }
        if (cursor.position() == from) {
            requireLimitReached(cursor);
        }
        return new SliceEnd(cursor.position(), NONE);
    }

    /** Position, size, last offset and largest timestamp of a batch. */
    public record FoundBatch(int position, int sizeInBytes, long lastOffset, long maxTimestampMs) {}

    /** Returns the first batch from an offset on whose largest timestamp is at least the given one. */
    public Optional<FoundBatch> firstBatchAtOrAfter(long timestampMs, long fromOffset, int limit) throws IOException {
        long start = indexes.find(this, index -> verifiedFloorByTime(index, timestampMs));
        int from = positionOf(Math.max(start, fromOffset), limit);
        return from == NONE
                ? Optional.empty()
                : log.using(channel -> scanToTimestamp(timestampMs, from, limit, channel));
    }

    private long verifiedFloorByTime(SegmentIndexes index, long timestampMs) throws IOException {
        MaxTimestamp entry = index.floorByTime(timestampMs);
        requireMatch(entry, index);
        return entry.offset();
    }

    /** Requires that the batch of a time index entry has its timestamp. Ignores the entry of a batch that is not written yet. */
    private void requireMatch(MaxTimestamp entry, SegmentIndexes index) throws IOException {
        if (entry.offset() < 0 || damage.hasOffset(entry.offset())) {
            return;
        }
        OffsetEntry start = index.floorByOffset(entry.offset());
        boolean matches = log.using(channel -> {
            int position = firstBatchReaching(entry.offset(), size, start, channel);
            if (position == NONE) {
                return !sealed && entry.offset() <= index.latestAdded().offset();
            }
            BatchCursor cursor = new BatchCursor(channel, position, size, 0);
            return cursor.next()
                    && cursor.lastOffset() == entry.offset()
                    && cursor.maxTimestamp() == entry.timestampMs();
        });
        if (!matches) {
            throw new CorruptIndexException(index.timeFile().file().path());
        }
    }

    /** Whether the last entry of the time index matches its batch, and no batch from there to a position has a larger timestamp. */
    boolean matchesBatches(MaxTimestamp entry, int endPosition) throws IOException {
        SegmentIndexes index = indexes.current();
        try {
            requireMatch(entry, index);
            requireMaxTimestamp(entry, index, index.floorByOffset(entry.offset()), endPosition);
            return true;
        } catch (CorruptIndexException | CorruptRecordException e) {
            LOG.debug("The time index of {} does not match its batches", log.path(), e);
            return false;
        }
    }

    private Optional<FoundBatch> scanToTimestamp(long timestampMs, int from, int limit, FileChannel channel)
            throws IOException {
        BatchCursor cursor = batches(channel, from, limit, BatchCursor.LOOKUP_BYTES);
        while (cursor.next()) {
            if (cursor.maxTimestamp() >= timestampMs) {
                return Optional.of(foundBatch(cursor));
            }
        }
        requireLimitReached(cursor);
        return Optional.empty();
    }

    /** Returns the first batch with the largest timestamp between two positions. */
    public Optional<FoundBatch> batchWithMaxTimestamp(int from, int limit) throws IOException {
        return log.using(channel -> {
            FoundBatch best = null;
            BatchCursor cursor = batches(channel, from, limit, BatchCursor.SCAN_BYTES);
            while (cursor.next()) {
                if (best == null || cursor.maxTimestamp() > best.maxTimestampMs()) {
                    best = foundBatch(cursor);
                }
            }
            requireLimitReached(cursor);
            return Optional.ofNullable(best);
        });
    }

    private static FoundBatch foundBatch(BatchCursor cursor) {
        return new FoundBatch(cursor.position(), cursor.sizeInBytes(), cursor.lastOffset(), cursor.maxTimestamp());
    }

    /** Largest timestamp of the first batch in ms, -1 if there is none. */
    public long firstTimestampMs() throws IOException {
        return log.using(channel -> {
            BatchCursor cursor = batches(channel, 0, size, 0);
            return cursor.next() ? cursor.maxTimestamp() : NONE;
        });
    }

    /** Returns the sizes of the offset index and the time index, with their entries in memory. */
    public long[] indexBytes() throws IOException {
        return indexes.find(this, index -> new long[] {
            (long) index.offsetFile().entries() * SegmentIndexes.OFFSET_ENTRY,
            (long) index.timeFile().entries() * SegmentIndexes.TIME_ENTRY
        });
    }

    /**
     * Largest timestamp in the segment in ms, -1 if there is none. The first call for a segment of an earlier run reads the headers of all
     * batches behind the last entry of the time index, because only they show whether the index has lost later entries.
     */
    public long maxTimestampMs() throws IOException {
        return latest().timestampMs();
    }

    /** As {@link #maxTimestampMs}, but reads only the last batches. The result may be too small if the time index is damaged. */
    public long indexedMaxTimestampMs() throws IOException {
        return sealed ? indexes.find(this, this::lastTimeEntry).timestampMs() : maxTimestampMs();
    }

    /** Last offset of the first batch with the largest timestamp, -1 if there is none. */
    public long offsetOfMaxTimestamp() throws IOException {
        return latest().offset();
    }

    private MaxTimestamp latest() throws IOException {
        if (!sealed) {
            return indexes.current().latest();
        }
        return indexes.find(this, index -> {
            MaxTimestamp latest = lastTimeEntry(index);
            if (!latestProven && !index.isBuiltFromBatches()) {
                requireMaxTimestamp(latest, index, index.floorByOffset(latest.offset()), size);
                latestProven = true;
            }
            return latest;
        });
    }

    private MaxTimestamp lastTimeEntry(SegmentIndexes index) throws IOException {
        if (size > 0 && index.isEmpty() && !index.isBuiltFromBatches()) {
            throw new CorruptIndexException(index.timeFile().file().path());
        }
        MaxTimestamp latest = index.latest();
        if (!latestChecked) {
            requireMatch(latest, index);
            requireMaxTimestamp(latest, index, index.floorByPosition(size), size);
            latestChecked = true;
        }
        return latest;
    }

    /** Requires that no batch between an entry of the offset index and a position has a larger timestamp than the time index. */
    private void requireMaxTimestamp(MaxTimestamp latest, SegmentIndexes index, @Nullable OffsetEntry start, int end)
            throws IOException {
        int from = start == null ? 0 : start.position();
        long found = log.using(channel -> {
            long max = NONE;
            BatchCursor cursor = batches(channel, from, end, BatchCursor.LOOKUP_BYTES);
            while (cursor.next()) {
                max = Math.max(max, cursor.maxTimestamp());
            }
            return max;
        });
        if (found > latest.timestampMs()) {
            throw new CorruptIndexException(index.timeFile().file().path());
        }
    }
}
