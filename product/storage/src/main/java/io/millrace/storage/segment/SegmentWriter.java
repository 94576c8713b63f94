package io.millrace.storage.segment;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.disk.PatientDisk;
import io.millrace.storage.disk.Preallocator;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.disk.Writes;
import io.millrace.system.IoConsumer;
import io.millrace.system.OsError;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends batches to a segment. One thread at a time writes. The flusher thread calls {@link #force}, and {@link #close} when the
 * segment is finished and flushed.
 */
public final class SegmentWriter {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentWriter.class);
    private static final long UNKNOWN = -1;

    private final Disk disk;
    private final Segment segment;
    private final long createdMs;
    private final long stableHash;
    private volatile @Nullable FileChannel channel;
    private final List<AbortedRecords> aborted = new ArrayList<>();
    private final PreallocatedTail tail = new PreallocatedTail();

    private int position;
    private long firstTimestampMs = UNKNOWN;
    private volatile boolean dirty;
    private volatile boolean recentlyUsed;

    /** Held while the file is flushed or closed, so that a flush never meets a closed file. */
    private final ReentrantLock forcing = new ReentrantLock();

    /**
     * The first failed flush. Linux then drops the unwritten pages, so a second flush could succeed without having written them.
     * Guarded by the lock.
     */
    private @Nullable IOException failure;

    /** Size of the segment before the last flush. Guarded by the lock. */
    private int flushedBytes;

    /** Size of the segment when its file was last closed with unflushed writes, 0 if they were flushed since. Guarded by the lock. */
    private int closedBytes;

    /** State of the indexes before the first staged batch, null if no batch is staged. */
    private SegmentIndexes.@Nullable Mark beforeStaged;

    private SegmentWriter(Disk disk, Segment segment, long createdMs) {
        this.disk = disk;
        this.segment = segment;
        this.createdMs = createdMs;
        this.stableHash = hashOf(segment);
        this.position = segment.sizeInBytes();
        this.flushedBytes = position;
    }

    /** Creates a new segment. Its file is created at once, because the file's name records the end offset of the log. */
    public static SegmentWriter create(Disk disk, Segment segment, long nowMs) throws IOException {
        SegmentWriter writer = new SegmentWriter(disk, segment, nowMs);
        segment.indexes().startEmpty();
        segment.markCheckedFrom(0);
        writer.open();
        writer.dirty = true;
        return writer;
    }

    /** Continues at the end of a recovered segment. The first write opens the file. */
    public static SegmentWriter resume(Disk disk, Segment segment, long createdMs) {
        return new SegmentWriter(disk, segment, createdMs);
    }

    public Segment segment() {
        return segment;
    }

    /** Size of the segment with the staged batches. */
    public int position() {
        return position;
    }

    public boolean isEmpty() {
        return position == 0;
    }

    /** Whether the distance to the base offset fits into an index entry. */
    public boolean canHold(long offset) {
        return offset - segment.baseOffset() <= Integer.MAX_VALUE;
    }

    public boolean isIndexFull(int maxIndexBytes) throws IOException {
        return segment.indexes().isFull(maxIndexBytes);
    }

    /** Returns a hash that stays the same for this segment and differs between logs with equal base offsets. */
    public long stableHash() {
        return stableHash;
    }

    private static long hashOf(Segment segment) {
        long mixed = segment.baseOffset() * 31
                + String.valueOf(segment.directory().getFileName()).hashCode();
        mixed = (mixed ^ (mixed >>> 33)) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ (mixed >>> 33);
    }

    /** Returns the age in ms: the time between the first and the given record timestamp, or since the creation without timestamps. */
    public long ageMs(long nowMs, long timestampMs) throws IOException {
        if (firstTimestampMs == UNKNOWN && position > 0) {
            firstTimestampMs = readFirstTimestamp();
        }
        return firstTimestampMs >= 0 ? timestampMs - firstTimestampMs : nowMs - createdMs;
    }

    private long readFirstTimestamp() throws IOException {
        if (segment.sizeInBytes() == 0) {
            return UNKNOWN;
        }
        return segment.log().using(file -> {
            BatchCursor cursor = new BatchCursor(file, 0, segment.sizeInBytes(), 0);
            return cursor.next() ? cursor.maxTimestamp() : UNKNOWN;
        });
    }

    /** Adds a batch to the indexes. The next {@link #write} has to write it behind all others. */
    public void stage(ByteBuffer batches, int at) throws IOException {
        if (beforeStaged == null) {
            beforeStaged = segment.indexes().mark();
        }
        int bytes = RecordBatchFormat.sizeInBytes(batches, at);
        long timestamp = RecordBatchFormat.maxTimestamp(batches, at);
        if (position == 0) {
            firstTimestampMs = timestamp;
        }
        segment.indexes()
                .add(
                        position,
                        bytes,
                        RecordBatchFormat.lastOffset(batches, at),
                        timestamp,
                        segment.indexIntervalBytes());
        position += bytes;
    }

    /** Adds an aborted transaction whose marker is among the staged batches. */
    public void stageAborted(AbortedRecords transaction) {
        aborted.add(transaction);
    }

    /** Writes the staged batches. They can be read when this returns. */
    public void write(ByteBuffer[] buffers, int count) throws IOException {
        Writes.fully(openChannel(), buffers, count, segment.sizeInBytes());
        segment.transactions().add(disk, aborted);
        aborted.clear();
        dirty = true; // after the writes, so that a flush that sees it flushes all of them
        beforeStaged = null;
        recentlyUsed = true;
        segment.resizeTo(position);
        writeLongIndexTails();
    }

    /** End of the preallocated tail, 0 without one. Safe for any thread. */
    public long preallocatedEnd() {
        return tail.end();
    }

    /** Extends the file with zeros, if it is open. They are removed by {@link #trim}, or by the flush of the sealed segment. */
    public void preallocate(Preallocator preallocator, long to) {
        if (channel != null) {
            tail.extend(preallocator, segment.log().path(), segment.sizeInBytes(), to);
        }
    }

    /** Removes the preallocated tail. Called by the writing thread until the segment is sealed. */
    public void trim() throws IOException {
        if (tail.end() > 0) {
            openChannel().truncate(segment.sizeInBytes());
            tail.removed();
        }
    }

    /**
     * Reverts a write that failed because the disk is full. Truncates the file and flushes it, because the appends are reported as
     * failed, and removes the staged index entries.
     */
    public void undoWrite() throws IOException {
        try {
            truncateToLastWrite();
        } catch (IOException e) {
            throw new IOException(
                    "Cannot truncate " + segment.log().path() + " after a write that found no space left", e);
        }
        position = segment.sizeInBytes();
        if (position == 0) {
            firstTimestampMs = UNKNOWN;
        }
        if (beforeStaged != null) {
            segment.indexes().revertTo(beforeStaged);
            beforeStaged = null;
        }
        aborted.clear();
    }

    private void truncateToLastWrite() throws IOException {
        boolean interrupted = Thread.interrupted(); // an interrupt would close the file
        try {
            if (channel != null) {
                FileChannel file = openChannel();
                SegmentRecovery.truncateDurably(file, segment.sizeInBytes());
                tail.removed();
            }
            if (!aborted.isEmpty()) {
                segment.transactions().removeFailedEntries(disk);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns the open file. Opens it again if an interrupt has closed it. */
    private synchronized FileChannel openChannel() throws IOException {
        FileChannel file = channel;
        return file != null && file.isOpen() ? file : open();
    }

    private FileChannel open() throws IOException {
        FileChannel opened =
                disk.openToWrite(SegmentName.path(segment.directory(), segment.baseOffset(), SegmentName.LOG));
        channel = opened;
        return opened;
    }

    /**
     * Writes the index entries to the files if there are so many in memory that recovery would take long to create them again. They
     * stay in memory if the disk is full.
     */
    public void writeLongIndexTails() throws IOException {
        if (segment.indexes().hasLongTail()) {
            writeIndexes(segment.indexes()::writeTails);
        }
    }

    /** The heap of the index entries that are only in memory. Safe for any thread. */
    public int indexHeapBytes() {
        return segment.indexes().heapBytes();
    }

    /** Writes those entries to the files. They stay in memory if the disk is full. */
    public void freeIndexHeap() throws IOException {
        writeIndexes(segment.indexes()::freeHeap);
    }

    private void writeIndexes(IoConsumer<Disk> write) throws IOException {
        try {
            write.accept(disk);
        } catch (IOException e) {
            if (!DiskFault.mayPass(e)) {
                throw e;
            }
        }
    }

    /** Offset up to which the index files have all entries, flushed or not. Returns -1 if they are empty. */
    public long indexedOffset() {
        return segment.indexes().indexedOffset();
    }

    /** Largest timestamp, with the staged batches. */
    public MaxTimestamp latest() {
        return segment.indexes().latestAdded();
    }

    /** Completes the indexes. No more batches may be written. */
    public void seal() throws IOException {
        segment.indexes().addTimeEntry();
        segment.indexes().writeTails(disk);
        segment.seal();
    }

    /** Fills a buffer with written bytes, from a position on. */
    public void read(ByteBuffer into, int from) throws IOException {
        FileChannel file = channel;
        boolean complete = file == null
                ? segment.log().using(shared -> Reads.fully(shared, into, from))
                : Reads.fully(file, into, from);
        if (!complete) {
            throw new EOFException(segment.log().path() + " is shorter than the " + segment.sizeInBytes()
                    + " bytes that were written");
        }
    }

    /** Flushes everything that was written before the call. */
    public void force() throws IOException {
        flushIfDirty(file -> {
            dirty = false;
            int size = segment.sizeInBytes();
            file.force(false);
            segment.transactions().force(new PatientDisk(disk));
            requireIntact(file, flushedBytes, closedBytes);
            flushedBytes = size;
            closedBytes = 0;
        });
    }

    /** Linux can forget that the write-back of a closed file has failed. It has then dropped the pages, so reading them shows the loss. */
    private void requireIntact(FileChannel file, int from, int to) throws IOException {
        if (from >= to) {
            return;
        }
        BatchCursor cursor = new BatchCursor(file, from, to, BatchCursor.SCAN_BYTES);
        while (!cursor.hasReachedLimit()) {
            if (!cursor.next() || !cursor.hasValidChecksum()) {
                throw new IOException("The disk has lost the write at position " + cursor.position() + " of "
                        + segment.log().path());
            }
        }
    }

    /** Flushes some written bytes ahead of the next {@link #force}. */
    public void forceRange(long from, long bytes) throws IOException {
        flushIfDirty(file -> {
            if (file.equals(channel)) { // else it is open only for reading
                disk.forceRange(file, from, bytes);
            }
        });
    }

    private void flushIfDirty(IoConsumer<FileChannel> flush) throws IOException {
        forcing.lock();
        try {
            if (failure != null) {
                throw new IOException("An earlier flush of " + segment.log().path() + " has failed", failure);
            }
            if (dirty && channel != null) {
                flush.accept(OsError.whenFilesCanBeOpened(this::openChannel));
            } else if (dirty) {
                flushClosed(flush);
            }
        } catch (IOException e) {
            failure = failure == null ? e : failure;
            throw e;
        } finally {
            forcing.unlock();
        }
    }

    /** Flushes through a descriptor of its own. The file may have been deleted. */
    private void flushClosed(IoConsumer<FileChannel> flush) throws IOException {
        try (FileChannel file = new PatientDisk(disk).openToRead(segment.log().path())) {
            flush.accept(file);
        } catch (NoSuchFileException e) {
            LOG.debug("{} was deleted before it was flushed", segment.log().path(), e);
        }
    }

    public boolean isOpen() {
        return channel != null;
    }

    /** Whether something was written since the last call. */
    public boolean takeRecentlyUsed() {
        boolean wasUsed = recentlyUsed;
        recentlyUsed = false;
        return wasUsed;
    }

    /**
     * Closes the file, unless it has a preallocated tail or is being flushed. The next write or flush opens it again. Called by the writing thread.
     */
    public void closeIfIdle() throws IOException {
        if (tail.end() > 0 || !forcing.tryLock()) {
            return;
        }
        try {
            closedBytes = dirty ? segment.sizeInBytes() : 0;
            closeFile();
        } finally {
            forcing.unlock();
        }
    }

    /** Whether the transaction index was created since the last call. The caller then has to flush the directory. */
    public boolean takeNewName() {
        return segment.transactions().takeNewName();
    }

    /**
     * Flushes what a sealed segment needs besides its batches: its indexes, and the size of its file. Recovery trusts that size, which a
     * preallocated tail may have changed, also in an earlier process.
     */
    public void forceSealed() throws IOException {
        trim();
        flushClosed(file -> file.force(false));
        forceIndexes();
    }

    /** Flushes the index files. The caller makes their names durable. */
    public void forceIndexes() throws IOException {
        segment.indexes().force(new PatientDisk(disk));
    }

    /** Closes the file for good. Later flushes do nothing. */
    public void close() throws IOException {
        forcing.lock();
        try {
            dirty = false;
            closeFile();
        } finally {
            forcing.unlock();
        }
    }

    private void closeFile() throws IOException {
        FileChannel file = channel;
        if (file != null) {
            channel = null;
            file.close();
        }
    }
}
