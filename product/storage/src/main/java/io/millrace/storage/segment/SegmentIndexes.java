package io.millrace.storage.segment;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.disk.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The offset index and the time index of a segment, in Kafka's formats. Two entries are at least {@code indexIntervalBytes} apart.
 *
 * <pre>
 * .index      0 4  last offset of a batch, relative to the segment's base offset
 *             4 4  position of that batch in the segment file
 * .timeindex  0 8  largest timestamp so far, in ms. Records with larger timestamps are behind the offset
 *             8 4  last offset of the first batch with this timestamp, relative to the base offset
 * </pre>
 *
 * One thread adds entries, any thread looks them up.
 */
final class SegmentIndexes {
    static final int OFFSET_ENTRY = 8;
    static final int TIME_ENTRY = 12;
    static final long NO_TIMESTAMP = -1;
    static final long NOT_INDEXED = -1;

    private static final int TAIL_ENTRIES = 512;

    /** Lookups read the batch headers of at most so many bytes if the entries in memory were lost with the process. */
    static final int TAIL_BYTES = 16 << 20;

    private static final int POSITION = 4;
    private static final int TIME_OFFSET = 8;
    private static final IndexFile.Key BY_OFFSET = (entries, at) -> entries.getInt(at);
    private static final IndexFile.Key BY_POSITION = (entries, at) -> entries.getInt(at + POSITION);
    private static final IndexFile.Key BY_TIME_OFFSET = (entries, at) -> entries.getInt(at + TIME_OFFSET);
    private static final IndexFile.Key BY_TIME = (entries, at) -> entries.getLong(at);

    private final long baseOffset;
    private final IndexFile offsets;
    private final IndexFile times;
    private long bytesSinceEntry;
    private long bytesInTail;

    /** Number of entries of the tail that {@link #freeHeap} has written. */
    private int writtenOfTail;

    private long lastTimeEntry = NO_TIMESTAMP;
    private long indexedOffset = NOT_INDEXED;

    /** An entry of the offset index. */
    record OffsetEntry(long lastOffset, int position) {}

    private volatile MaxTimestamp latest = MaxTimestamp.NONE;
    private volatile boolean builtFromBatches;

    SegmentIndexes(OpenFiles files, Path directory, long baseOffset) {
        this(files, directory, baseOffset, "");
    }

    /** @param suffix additional suffix of the file names */
    SegmentIndexes(OpenFiles files, Path directory, long baseOffset, String suffix) {
        this.baseOffset = baseOffset;
        offsets = new IndexFile(
                files.file(SegmentName.path(directory, baseOffset, SegmentName.OFFSET_INDEX + suffix)), OFFSET_ENTRY);
        times = new IndexFile(
                files.file(SegmentName.path(directory, baseOffset, SegmentName.TIME_INDEX + suffix)), TIME_ENTRY);
    }

    /** Whether this process has created all entries from the batches. */
    boolean isBuiltFromBatches() {
        return builtFromBatches;
    }

    /** Creates both files, even without entries. */
    void createFiles(Disk disk) throws IOException {
        offsets.create(disk);
        times.create(disk);
    }

    /** Renames both files to their final names. */
    void rename(Path directory) throws IOException {
        offsets.file().rename(SegmentName.path(directory, baseOffset, SegmentName.OFFSET_INDEX));
        times.file().rename(SegmentName.path(directory, baseOffset, SegmentName.TIME_INDEX));
    }

    /** Starts without entries. */
    void startEmpty() {
        builtFromBatches = true;
        offsets.startAt(0);
        times.startAt(0);
    }

    /**
     * Continues with the entries that are known to be in the files: those up to an offset that refer to batches before a position.
     * Later ones are removed.
     *
     * @return the last remaining entry, null if there is none
     */
    @Nullable
    OffsetEntry resume(Disk disk, long indexedOffset, int beforePosition) throws IOException {
        int kept = 0;
        if (disk.exists(offsets.file().path()) && disk.exists(times.file().path())) {
            offsets.loadCompleteEntries();
            times.loadCompleteEntries();
            kept = 1
                    + Math.min(
                            offsets.floorIndex(indexedOffset - baseOffset, BY_OFFSET),
                            offsets.floorIndex(beforePosition - 1L, BY_POSITION));
        }
        OffsetEntry last = kept == 0 ? null : offsetEntry(offsets.entry(kept - 1));
        int keptTimes = last == null ? 0 : 1 + times.floorIndex(last.lastOffset() - baseOffset, BY_TIME_OFFSET);
        truncateTo(disk, kept, keptTimes);
        return last;
    }

    /**
     * Continues behind batches that may have no entries. Lookups in this gap scan from the last entry before it.
     *
     * @param max the largest timestamp before the next batch
     */
    void resumeAfterGap(MaxTimestamp max) {
        latest = max;
        indexNextBatch();
    }

    /** Truncates both indexes to these numbers of entries. */
    void truncateTo(Disk disk, int offsetEntries, int timeEntries) throws IOException {
        latest = timeEntries == 0 ? MaxTimestamp.NONE : timeEntry(times.entry(timeEntries - 1));
        lastTimeEntry = latest.timestampMs();
        indexedOffset = offsetEntries == 0
                ? NOT_INDEXED
                : baseOffset + offsets.entry(offsetEntries - 1).getInt(0);
        offsets.truncateTo(disk, offsetEntries);
        times.truncateTo(disk, timeEntries);
    }

    /** A state to which {@link #revertTo} returns. */
    record Mark(int offsetEntries, int timeEntries, long bytesSinceEntry, long lastTimeEntry, MaxTimestamp latest) {}

    Mark mark() throws IOException {
        return new Mark(offsets.entries(), times.entries(), bytesSinceEntry, lastTimeEntry, latest);
    }

    /** Removes everything that was added after the mark. None of it may be in the files yet. */
    void revertTo(Mark mark) {
        offsets.discardUnwritten(mark.offsetEntries());
        times.discardUnwritten(mark.timeEntries());
        bytesSinceEntry = mark.bytesSinceEntry();
        lastTimeEntry = mark.lastTimeEntry();
        latest = mark.latest();
    }

    /** Adds an entry for the next batch in any case, so that lookups need not scan the part before it. */
    void indexNextBatch() {
        bytesSinceEntry = Integer.MAX_VALUE + 1L;
    }

    /** Adds a batch behind all others, with an entry if the last one is far enough away. */
    void add(int position, int sizeInBytes, long lastOffset, long maxTimestampMs, int indexIntervalBytes)
            throws IOException {
        if (maxTimestampMs > latest.timestampMs()) {
            latest = new MaxTimestamp(maxTimestampMs, lastOffset);
        }
        if (bytesSinceEntry > indexIntervalBytes) {
            offsets.nextEntry().putInt(relative(lastOffset)).putInt(position);
            offsets.publishEntry();
            bytesInTail += bytesSinceEntry > Integer.MAX_VALUE ? 0 : bytesSinceEntry;
            addTimeEntry();
            bytesSinceEntry = 0;
        }
        bytesSinceEntry += sizeInBytes;
    }

    /** Adds the largest timestamp to the time index. The index of a finished segment has to end with it. */
    void addTimeEntry() throws IOException {
        MaxTimestamp now = latest;
        if (now.timestampMs() > lastTimeEntry) {
            times.nextEntry().putLong(now.timestampMs()).putInt(relative(now.offset()));
            times.publishEntry();
            lastTimeEntry = now.timestampMs();
        }
    }

    /** Whether so many entries are only in memory that they should be written to the files. */
    boolean hasLongTail() {
        return writtenOfTail + offsets.entriesInMemory() >= TAIL_ENTRIES || bytesInTail >= TAIL_BYTES;
    }

    int heapBytes() {
        return offsets.heapBytes() + times.heapBytes();
    }

    /** Writes the entries in memory to the files. The {@link #indexedOffset} stays, so that the next checkpoint need not flush them. */
    void freeHeap(Disk disk) throws IOException {
        int entries = offsets.entriesInMemory();
        times.writeTail(disk);
        offsets.writeTail(disk);
        writtenOfTail += entries;
    }

    /** Writes the entries in memory to the files, without a flush. */
    void writeTails(Disk disk) throws IOException {
        bytesInTail = 0;
        writtenOfTail = 0;
        times.writeTail(disk);
        offsets.writeTail(disk);
        int entries = offsets.entries();
        if (entries == 0 && !isEmpty()) {
            offsets.create(disk); // otherwise readers of a small segment would report the file as lost
        }
        indexedOffset = entries == 0
                ? NOT_INDEXED
                : baseOffset + offsets.entry(entries - 1).getInt(0);
    }

    /** Replaces both files by the entries in memory, and flushes them. Returns false and leaves no files if there is no space. */
    boolean replaceFiles(Disk disk) throws IOException {
        try {
            deleteFiles(disk);
            writeTails(disk);
            force(disk);
            return true;
        } catch (NoSuchFileException e) {
            throw e; // the log was deleted or moved
        } catch (IOException e) {
            if (!DiskFault.mayPass(e)) {
                throw new IndexWriteException(e);
            }
            deleteFiles(disk);
            return false;
        }
    }

    private void deleteFiles(Disk disk) throws IOException {
        disk.delete(offsetFile().file().path());
        disk.delete(timeFile().file().path());
    }

    /** Flushes both files. */
    void force(Disk disk) throws IOException {
        times.force(disk);
        offsets.force(disk);
    }

    /**
     * Offset up to which the files have all entries, flushed or not. {@link #NOT_INDEXED} if they have none. Called by the thread that
     * adds entries.
     */
    long indexedOffset() {
        return indexedOffset;
    }

    /** Whether one more entry might exceed the maximum size of an index. */
    boolean isFull(int maxIndexBytes) throws IOException {
        return offsets.entries() >= maxIndexBytes / OFFSET_ENTRY || times.entries() >= maxIndexBytes / TIME_ENTRY - 1;
    }

    /** Returns the last entry at or before an offset. */
    @Nullable
    OffsetEntry floorByOffset(long offset) throws IOException {
        return offsetEntry(offsets.floor(offset - baseOffset, BY_OFFSET));
    }

    /** Returns the last entry at or before a position. */
    @Nullable
    OffsetEntry floorByPosition(long position) throws IOException {
        return offsetEntry(offsets.floor(position, BY_POSITION));
    }

    /** Returns the last entry of the time index with at most this timestamp. */
    MaxTimestamp floorByTime(long timestampMs) throws IOException {
        ByteBuffer entry = times.floor(timestampMs, BY_TIME);
        return entry == null ? MaxTimestamp.NONE : timeEntry(entry);
    }

    /** Largest timestamp of the batches that were added. Does not read the files. */
    MaxTimestamp latestAdded() {
        return latest;
    }

    /** Largest timestamp of the batches that were added, or the last entry in the time index of a finished segment. */
    MaxTimestamp latest() throws IOException {
        if (latest.timestampMs() == NO_TIMESTAMP && times.entries() > 0) {
            latest = timeEntry(times.entry(times.entries() - 1));
        }
        return latest;
    }

    boolean isEmpty() throws IOException {
        return times.entries() == 0;
    }

    private @Nullable OffsetEntry offsetEntry(@Nullable ByteBuffer entry) {
        return entry == null ? null : new OffsetEntry(baseOffset + entry.getInt(0), entry.getInt(POSITION));
    }

    private MaxTimestamp timeEntry(ByteBuffer entry) {
        return new MaxTimestamp(entry.getLong(0), baseOffset + entry.getInt(TIME_OFFSET));
    }

    private int relative(long offset) {
        return Math.toIntExact(offset - baseOffset);
    }

    IndexFile offsetFile() {
        return offsets;
    }

    IndexFile timeFile() {
        return times;
    }
}
