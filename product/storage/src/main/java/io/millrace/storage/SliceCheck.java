package io.millrace.storage;

import io.millrace.protocol.RecordBatchFormat;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Compares the batches of a slice with their checksums, as far as a reader needs them. It reads the slice once, in chunks. Used by one thread.
 */
public final class SliceCheck {
    private final LogSlice slice;
    private final ByteBuffer chunk;
    private final CRC32C crc = new CRC32C();
    private int chunkStart;

    /** The end of the batches that match. */
    private int checked;

    public SliceCheck(LogSlice slice, int chunkBytes) {
        this.slice = slice;
        this.chunk =
                ByteBuffer.allocate(Math.min(slice.sizeInBytes(), chunkBytes)).limit(0);
    }

    /**
     * Whether all batches that start before a position of the slice are intact. An incomplete last batch is not judged. Damage is reported to
     * the log.
     */
    public boolean isIntactBefore(int position) throws IOException {
        while (checked < position && slice.sizeInBytes() - checked >= RecordBatchFormat.HEADER_SIZE) {
            int at = load(checked, RecordBatchFormat.HEADER_SIZE);
            int size = RecordBatchFormat.sizeInBytes(chunk, at);
            if (size > slice.sizeInBytes() - checked) {
                return true;
            }
            if (size < RecordBatchFormat.HEADER_SIZE
                    || RecordBatchFormat.magic(chunk, at) != RecordBatchFormat.MAGIC_V2
                    || RecordBatchFormat.crc(chunk, at) != checksum(size)) {
                slice.failedToRead(new IOException("the batch at byte " + checked + " of the slice is damaged"));
                return false;
            }
            checked += size;
        }
        return true;
    }

    private int checksum(int size) throws IOException {
        crc.reset();
        for (int from = checked + RecordBatchFormat.ATTRIBUTES; from < checked + size; ) {
            int at = load(from, 1);
            int bytes = Math.min(chunk.limit() - at, checked + size - from);
            crc.update(chunk.array(), at, bytes);
            from += bytes;
        }
        return (int) crc.getValue();
    }

    /** Returns the index in the chunk of a position of the slice, from which at least so many bytes are there. */
    private int load(int position, int bytes) throws IOException {
        if (position < chunkStart || position + bytes > chunkStart + chunk.limit()) {
            chunkStart = position;
            chunk.limit(slice.copyTo(chunk.clear(), position));
            if (chunk.limit() < bytes) {
                EOFException failure = new EOFException("the segment file ends within the slice");
                slice.failedToRead(failure);
                throw failure;
            }
        }
        return position - chunkStart;
    }
}
