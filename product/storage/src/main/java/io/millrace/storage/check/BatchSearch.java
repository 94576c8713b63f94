package io.millrace.storage.check;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.disk.BlockReader;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.DamageFiller;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the next batch behind a damaged one. The value of a record can contain a complete batch. So a batch with a valid checksum counts only
 * if the damaged header points to it, or another header, the remains of one, or a {@link DamageFiller} follows it.
 */
record BatchSearch(BlockReader file, int limit, long endOffset) {
    private static final int CHUNK_BYTES = 64 << 10;

    /** A header from its length to its checksum, where a disk has zeroed it. */
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(RecordBatchFormat.ATTRIBUTES - RecordBatchFormat.LENGTH)
            .asReadOnlyBuffer();

    /** Returns the header at a position, null if the segment ends within it. */
    @Nullable
    ByteBuffer headerAt(int position) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE);
        return limit - position >= header.capacity() && Reads.fully(file, header, position) ? header : null;
    }

    /** Whether a batch with a valid checksum starts at a position. */
    private boolean hasBatchAt(int position) throws IOException {
        BatchCursor batch = new BatchCursor(file, position, limit, 0);
        return batch.next() && batch.hasValidChecksum();
    }

    /**
     * Returns the position of the next batch, or the limit.
     *
     * @param damaged position of the damaged batch
     * @param firstOffset the lowest offset that the damaged batch can have
     */
    int behind(int damaged, long firstOffset) throws IOException {
        ByteBuffer header = headerAt(damaged);
        if (header == null) {
            return limit;
        }
        int declaredEnd = fits(header, 0, damaged) ? damaged + RecordBatchFormat.sizeInBytes(header, 0) : -1;
        long declaredNext = firstOffset + RecordBatchFormat.lastOffsetDelta(header, 0) + 1;
        if (declaredEnd >= 0 && continuesAt(declaredEnd, declaredNext)) {
            return declaredEnd;
        }
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES + RecordBatchFormat.HEADER_SIZE - 1);
        for (long start = (long) damaged + RecordBatchFormat.HEADER_SIZE; start < limit; start += CHUNK_BYTES) {
            Reads.fully(file, chunk.clear(), start);
            for (int at = 0; at + RecordBatchFormat.HEADER_SIZE <= chunk.position(); at++) {
                if (isHeader(chunk, at, start + at) && isInRange(chunk, at, firstOffset)) {
                    int position = (int) start + at;
                    boolean confirmed = position == declaredEnd
                            || RecordBatchFormat.baseOffset(chunk, at) == declaredNext
                            || mayBeBoundary(
                                    position + RecordBatchFormat.sizeInBytes(chunk, at),
                                    RecordBatchFormat.lastOffset(chunk, at) + 1);
                    if (confirmed && hasBatchAt(position)) {
                        return position;
                    }
                }
            }
        }
        return limit;
    }

    private boolean continuesAt(int position, long offset) throws IOException {
        ByteBuffer header = headerAt(position);
        return header == null
                ? position == limit && offset == endOffset
                : RecordBatchFormat.baseOffset(header, 0) == offset;
    }

    private boolean mayBeBoundary(int position, long offset) throws IOException {
        ByteBuffer header = headerAt(position);
        return header == null
                ? position == limit
                : isHeader(header, 0, position)
                        || RecordBatchFormat.baseOffset(header, 0) == offset
                        || header.slice(RecordBatchFormat.LENGTH, ZEROS.limit()).equals(ZEROS)
                        || DamageFiller.fills(header)
                        || file.isUnreadable(position, (long) position + RecordBatchFormat.HEADER_SIZE);
    }

    /** Returns the header at a position if its magic and size are valid, whatever its checksum is. Otherwise null. */
    @Nullable
    ByteBuffer validHeaderAt(int position) throws IOException {
        ByteBuffer header = headerAt(position);
        return header != null && isHeader(header, 0, position) ? header : null;
    }

    /** Whether the bytes at a position are neither a header with a possible offset, nor what a repair has written. */
    boolean hasDamagedHeaderAt(int position, long firstOffset) throws IOException {
        ByteBuffer header = headerAt(position);
        return header != null
                && !DamageFiller.fills(header)
                && !(isHeader(header, 0, position) && isInRange(header, 0, firstOffset));
    }

    private boolean isHeader(ByteBuffer bytes, int at, long position) {
        return RecordBatchFormat.magic(bytes, at) == RecordBatchFormat.MAGIC_V2 && fits(bytes, at, position);
    }

    private boolean fits(ByteBuffer bytes, int at, long position) {
        int size = RecordBatchFormat.sizeInBytes(bytes, at);
        return size >= RecordBatchFormat.HEADER_SIZE && size <= limit - position;
    }

    private boolean isInRange(ByteBuffer bytes, int at, long firstOffset) {
        long base = RecordBatchFormat.baseOffset(bytes, at);
        return base >= firstOffset && base < endOffset;
    }
}
