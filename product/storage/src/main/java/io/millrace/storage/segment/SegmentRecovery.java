package io.millrace.storage.segment;

import io.millrace.storage.LogDamage;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.segment.SegmentIndexes.OffsetEntry;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the segment that was active when the broker stopped, so that appends can continue. Checks the batches behind the recovery
 * point, truncates the file before the first invalid one, removes index entries that may be wrong, and adds missing ones.
 * Ranges that are marked as damage of the segment are skipped and stay.
 */
public final class SegmentRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentRecovery.class);

    private final Disk disk;
    private final Segment segment;
    private final Trusted trusted;
    private final int fileSize;
    private long nextOffset;

    private SegmentRecovery(Disk disk, Segment segment, Trusted trusted) {
        this.disk = disk;
        this.segment = segment;
        this.trusted = trusted;
        this.fileSize = segment.sizeInBytes();
        this.nextOffset = segment.baseOffset();
    }

    /**
     * The part of the segment that was flushed before the stop.
     *
     * @param bytes recovery point as a position in the file
     * @param nextOffset recovery point as an offset
     * @param indexedOffset last offset up to which the index files were flushed, -1 if they were not
     * @param latest largest timestamp before the recovery point or a later position, {@link MaxTimestamp#NONE} if unknown
     */
    public record Trusted(int bytes, long nextOffset, long indexedOffset, MaxTimestamp latest) {
        public static final Trusted NOTHING = new Trusted(0, -1, -1, MaxTimestamp.NONE);

        private boolean hasMaxTimestamp() {
            return latest.offset() >= 0 && latest.offset() < nextOffset;
        }
    }

    /**
     * The result.
     *
     * @param nextOffset the offset behind the last valid batch
     * @param truncatedBytes number of bytes that were removed from the end of the file
     */
    public record Recovered(long nextOffset, int truncatedBytes) {}

    /** Receives each valid batch behind the recovery point, in order. */
    public interface Observer {
        void batch(BatchCursor batch) throws IOException;
    }

    /**
     * Recovers a segment.
     *
     * @param segment a segment that is not sealed and has the size of its file
     */
    public static Recovered recover(Disk disk, Segment segment, Trusted trusted, Observer observer) throws IOException {
        return new SegmentRecovery(disk, segment, trusted).recover(observer);
    }

    private Recovered recover(Observer observer) throws IOException {
        OffsetEntry last = segment.indexes().resume(disk, trusted.indexedOffset(), Math.min(trusted.bytes(), fileSize));
        int indexed = last == null ? 0 : last.position();
        if (trusted.hasMaxTimestamp() && trusted.bytes() - indexed <= 2 * SegmentIndexes.TAIL_BYTES) {
            return recoverBehindRecoveryPoint(observer);
        }
        int from = last != null && keepIndexes(last) ? indexed : 0;
        boolean isIntact = indexFlushedPart(from);
        if (!isIntact) {
            LOG.error(
                    "{} has an invalid batch although it was flushed. Keeping the records after the damaged part",
                    segment.log().path());
            segment.indexes().indexNextBatch();
        }
        nextOffset = Math.max(segment.baseOffset(), trusted.nextOffset());
        int end = scan(trusted.bytes(), fileSize, observer);
        segment.markCheckedFrom(isIntact ? from : trusted.bytes());
        if (end < fileSize && !isPreallocatedFrom(end)) {
            LOG.warn(
                    "Truncated {} from {} to {} bytes: there is no valid batch at offset {}",
                    segment.log().path(),
                    fileSize,
                    end,
                    nextOffset);
        }
        if (fileSize > trusted.bytes()) {
            truncateFile(end);
        }
        segment.resizeTo(end);
        return new Recovered(nextOffset, fileSize - end);
    }

    /** Reads nothing before the recovery point. Batches there are checked when they are fetched, and may have no index entries. */
    private Recovered recoverBehindRecoveryPoint(Observer observer) throws IOException {
        nextOffset = trusted.nextOffset();
        segment.indexes().resumeAfterGap(trusted.latest());
        segment.markCheckedFrom(trusted.bytes());
        int end = trusted.bytes();
        if (end < fileSize || !segment.damage().isEmpty()) {
            end = scan(end, fileSize, observer);
            truncateFile(end);
        }
        segment.resizeTo(end);
        return new Recovered(nextOffset, fileSize - end);
    }

    private boolean isPreallocatedFrom(int position) throws IOException {
        return segment.log().using(channel -> PreallocatedTail.startsAt(channel, position));
    }

    /** Returns false if damage before the recovery point has ended that. */
    private boolean indexFlushedPart(int from) throws IOException {
        try {
            return scan(from, trusted.bytes(), _ -> {}) >= trusted.bytes();
        } catch (IOException e) {
            requireUnreadable(e);
            return false;
        }
    }

    /** A flushed part that cannot be read is damage of this log, which a check finds. Any other failure ends the recovery. */
    private void requireUnreadable(IOException failure) throws IOException {
        if (DiskFault.mayPass(failure) || failure instanceof NoSuchFileException) {
            throw failure;
        }
        LOG.warn("Cannot read a flushed part of {}: {}", segment.log().path(), failure.getMessage());
    }

    private int scan(int from, int limit, Observer observer) throws IOException {
        int end = segment.log().using(channel -> scan(channel, from, limit, observer));
        for (LogDamage range : segment.damage().ranges()) {
            nextOffset = range.endPosition() <= end ? Math.max(nextOffset, range.lastOffset() + 1) : nextOffset;
        }
        return end;
    }

    private int scan(FileChannel channel, int from, int limit, Observer observer) throws IOException {
        BatchCursor cursor = segment.batches(channel, from, limit, chunkBytes(from));
        while (cursor.next() && isValid(cursor)) {
            nextOffset = cursor.lastOffset() + 1;
            segment.indexes()
                    .add(
                            cursor.position(),
                            cursor.sizeInBytes(),
                            cursor.lastOffset(),
                            cursor.maxTimestamp(),
                            segment.indexIntervalBytes());
            if (cursor.position() >= trusted.bytes()) {
                observer.batch(cursor);
            }
        }
        return cursor.position();
    }

    private int chunkBytes(int from) {
        return fileSize - from > BatchCursor.SCAN_BYTES ? BatchCursor.SCAN_BYTES : BatchCursor.LOOKUP_BYTES;
    }

    private boolean isValid(BatchCursor cursor) throws IOException {
        return cursor.baseOffset() >= nextOffset
                && cursor.lastOffset() - segment.baseOffset() <= Integer.MAX_VALUE
                && (cursor.position() < trusted.bytes() || cursor.hasValidChecksum());
    }

    private void truncateFile(int end) throws IOException {
        try (FileChannel channel = disk.openToWrite(segment.log().path())) {
            truncateDurably(channel, end);
        }
    }

    /**
     * Removes the end of a segment file for good. One byte of it stays until the rest is gone from the disk. After a kill in between, recovery
     * would otherwise find nothing to flush, and a later power failure could bring the removed batches back.
     */
    static void truncateDurably(FileChannel file, int end) throws IOException {
        if (file.size() > end) {
            file.truncate(end + 1L);
            file.force(true);
        }
        file.truncate(end);
        file.force(true);
    }

    /** Whether the last index entries match their batches. Otherwise empties the indexes. */
    private boolean keepIndexes(OffsetEntry last) throws IOException {
        boolean matches = false;
        try {
            matches = matchesBatches(last);
        } catch (IOException e) {
            requireUnreadable(e);
        }
        if (!matches) {
            LOG.warn("The index of {} is damaged. Rebuilding it", segment.log().path());
            segment.indexes().truncateTo(disk, 0, 0);
        }
        return matches;
    }

    private boolean matchesBatches(OffsetEntry last) throws IOException {
        MaxTimestamp latest = segment.indexes().latest();
        boolean matches = segment.log().using(channel -> {
            BatchCursor cursor = new BatchCursor(channel, last.position(), fileSize, 0);
            return cursor.next()
                    && cursor.lastOffset() == last.lastOffset()
                    && cursor.maxTimestamp() <= latest.timestampMs();
        });
        return matches && segment.matchesBatches(latest, last.position());
    }
}
