package io.millrace.storage.recovery;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogDamage;
import io.millrace.storage.check.SegmentBounds;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.disk.FileRangeInput;
import io.millrace.storage.disk.PositionalReader;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.log.LeaderEpochs;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.MissingRecords;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Tells damage behind the recovery point from an interrupted write. A crash leaves a file that ends early, or sectors that read as
 * zeros, and nothing behind that was flushed: recovery truncates there. Other wrong bytes before an intact batch were changed by the disk,
 * and the records behind them may be acknowledged: recovery keeps them, and the range is repaired. Used once.
 */
final class DamageBehindRecoveryPoint {
    private static final int SECTOR_BYTES = 512;

    /** Shorter runs of zeros are common in intact batches. */
    private static final int LOST_BYTES_MIN = 16;

    private final Disk disk;
    private final Segment segment;
    private final long flushedOffset;

    /** The last batch before the first doubt. A wrong base offset shows only at the batch behind it. */
    private int position;

    private long offset;

    /** The offset behind the intact batches. */
    private long intactEnd;

    /**
     * @param position start of the part to check, and {@code offset} its first offset
     * @param flushedOffset the recovery point of the log
     */
    DamageBehindRecoveryPoint(Disk disk, Segment segment, int position, long offset, long flushedOffset) {
        this.disk = disk;
        this.segment = segment;
        this.position = position;
        this.offset = offset;
        this.intactEnd = offset;
        this.flushedOffset = flushedOffset;
    }

    /**
     * Returns the damage before the first interrupted write.
     *
     * @param next base offset of the next segment, null for the last one
     */
    List<LogDamage> find(@Nullable Long next, boolean mayEndWithGap) throws IOException {
        boolean wasFlushedFurther = next != null && offset < flushedOffset;
        if (!wasFlushedFurther
                && (position >= segment.sizeInBytes() || isUndamaged())
                && (next == null || intactEnd == next)) {
            return List.of();
        }
        long endOffset = next == null ? segment.baseOffset() + Integer.MAX_VALUE + 1 : next;
        var bounds = new SegmentBounds(
                segment.baseOffset(), segment.sizeInBytes(), endOffset, true, mayEndWithGap, LeaderEpochs.NONE);
        List<LogDamage> damage = new ArrayList<>();
        try (IntactBatches batches = new IntactBatches(disk, segment, bounds, position, offset)) {
            while (batches.next()) {
                // the scan collects the damage
            }
            for (LogDamage range : batches.found()) {
                if (!isDamage(range, batches.file(), next != null)) {
                    break;
                }
                damage.add(range);
            }
        }
        return damage;
    }

    /** The usual case, which needs no search: the batches are intact up to the end, or up to an interrupted write. */
    private boolean isUndamaged() throws IOException {
        try {
            return segment.log().using(file -> isUndamaged(file::read));
        } catch (IOException e) {
            if (DiskFault.mayPass(e)) {
                throw e;
            }
            return false;
        }
    }

    private boolean isUndamaged(PositionalReader file) throws IOException {
        int size = segment.sizeInBytes();
        BatchCursor batch = new BatchCursor(file, position, size, BatchCursor.SCAN_BYTES);
        while (batch.next() && batch.baseOffset() >= intactEnd && batch.hasValidChecksum()) {
            position = batch.position();
            offset = intactEnd;
            intactEnd = batch.lastOffset() + 1;
        }
        int end = Math.max(batch.endPosition(), batch.position() + RecordBatchFormat.HEADER_SIZE);
        return end > size || hasLostSector(file, batch.position(), end, intactEnd);
    }

    private boolean isDamage(LogDamage range, PositionalReader file, boolean hasNextSegment) throws IOException {
        boolean isAtEnd = range.endPosition() == segment.sizeInBytes();
        if (isAtEnd && !hasNextSegment) {
            return false;
        }
        if (range.firstOffset() < flushedOffset
                || range.cause() == LogDamage.Cause.UNREADABLE
                || MissingRecords.areAt(file, range.position(), range.endPosition())) {
            return true;
        }
        return range.cause() != LogDamage.Cause.MISSING
                && !(isAtEnd && endsWithinBatch(file, range))
                && !hasLostSector(file, range.position(), range.endPosition(), range.firstOffset());
    }

    /** Whether the file is shorter than its last batch. If the bytes match the checksum, the length is damaged instead. */
    private static boolean endsWithinBatch(PositionalReader file, LogDamage range) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE);
        if (!Reads.fully(file, header, range.position())) {
            return true;
        }
        if (RecordBatchFormat.sizeInBytes(header, 0) <= range.endPosition() - range.position()) {
            return false;
        }
        CRC32C crc = new CRC32C();
        new CheckedInputStream(
                        new FileRangeInput(file, range.position() + RecordBatchFormat.ATTRIBUTES, range.endPosition()),
                        crc)
                .transferTo(OutputStream.nullOutputStream());
        return (int) crc.getValue() != RecordBatchFormat.crc(header, 0);
    }

    /** Whether a range that should start with a batch has zeros up to the end of a sector or of the range, or from the start of a sector. */
    private static boolean hasLostSector(PositionalReader file, int from, int to, long expectedOffset)
            throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(BatchCursor.SCAN_BYTES, Math.max(Long.BYTES, to - from)));
        int zeros = 0;
        boolean hasExpectedOffset = false;
        for (int at = from; at < to; at++) {
            int index = (at - from) % chunk.capacity();
            if (index == 0) {
                Reads.fully(file, chunk.clear(), at);
                hasExpectedOffset |= at == from && chunk.getLong(0) == expectedOffset;
            }
            zeros = chunk.get(index) == 0 ? zeros + 1 : 0;
            boolean touchesBoundary = (at + 1) % SECTOR_BYTES <= zeros || at + 1 == to;
            boolean lostStart = zeros == at + 1 - from
                    && (at + 1) % SECTOR_BYTES == 0
                    && (zeros > Long.BYTES || !hasExpectedOffset);
            if (lostStart || (zeros >= LOST_BYTES_MIN && touchesBoundary)) {
                return true;
            }
        }
        return false;
    }
}
