package io.millrace.protocol.records;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.SnappyBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * The memory that work on one batch needs. The methods take a complete batch between position and limit.
 *
 * @param optionalBytes count towards the budget, but are no reason to refuse a batch: native memory, or a margin
 */
public record BatchMemory(long heapBytes, long optionalBytes) {
    /** The largest block of an LZ4 frame. */
    static final int LZ4_BLOCK_BYTES_MAX = 4 << 20;

    private static final int LZ4_BLOCK_BYTES_MIN = 64 << 10;
    /** Index of the byte in an LZ4 frame whose bits 4 to 6 give the block size: 4 is 64 KB, 7 is 4 MB. */
    private static final int LZ4_BLOCK_DESCRIPTOR = 5;
    /** The buffers of a stream that do not depend on its data. */
    private static final int STREAM_BYTES = 192 << 10;
    /** The objects of a header that Kafka's record iterator creates. */
    private static final int HEADER_BYTES = 160;

    /** Estimates the copies that a caller makes of one loaded record. */
    public interface RecordUse {
        /** @param headerBytes the part of the record that its headers take */
        long heapBytes(long recordBytes, long headerBytes);
    }

    public static BatchMemory ofHeap(long bytes) {
        return new BatchMemory(bytes, 0);
    }

    /** The memory of a {@link RecordStream} over the batch, without the batch itself. */
    public static BatchMemory toStream(ByteBuffer batch) {
        int records = batch.position() + RecordBatchFormat.RECORDS;
        int codec = RecordBatchFormat.compressionId(batch, batch.position());
        if (codec == CompressionType.SNAPPY.id) {
            return ofHeap(STREAM_BYTES + snappyBytes(batch, records));
        }
        if (codec == CompressionType.LZ4.id) {
            return ofHeap(STREAM_BYTES + lz4BlockBytes(batch, records));
        }
        if (codec == CompressionType.ZSTD.id) {
            return new BatchMemory(STREAM_BYTES, ZstdFrames.largestWindowBytes(batch, records));
        }
        return ofHeap(codec == CompressionType.NONE.id ? 0 : STREAM_BYTES);
    }

    private static long snappyBytes(ByteBuffer batch, int records) {
        long compressed = 0;
        long decompressed = 0;
        SnappyBlocks blocks = new SnappyBlocks(batch, records);
        while (blocks.next() && blocks.decompressedSize() >= 0) {
            compressed = Math.max(compressed, blocks.size());
            decompressed = Math.max(decompressed, blocks.decompressedSize());
        }
        return decompressed + (batch.hasArray() ? 0 : compressed);
    }

    private static int lz4BlockBytes(ByteBuffer batch, int records) {
        int at = records + LZ4_BLOCK_DESCRIPTOR;
        int code = at < batch.limit() ? (batch.get(at) >> 4) & 7 : 0;
        return Math.max(LZ4_BLOCK_BYTES_MIN, LZ4_BLOCK_BYTES_MAX >> (2 * (7 - code)));
    }

    /**
     * The memory of Kafka's streaming iterator over the batch, without the batch itself. Reads all records to find it, so the caller must have
     * reserved {@link #toStream}.
     */
    static BatchMemory toIterate(ByteBuffer batch, RecordUse use) throws IOException {
        int codec = RecordBatchFormat.compressionId(batch, batch.position());
        int loaded = codec == CompressionType.NONE.id ? 0 : 1; // an uncompressed record is a slice of its batch
        long most = 0;
        long previous = 0;
        try (RecordStream records = RecordStream.of(batch)) {
            while (records.next()) {
                long size = records.sizeInBytes();
                long bytes = loaded * size + (long) HEADER_BYTES * records.headerCount();
                most = Math.max(most, previous + bytes + use.heapBytes(size, records.headerBytes()));
                previous = bytes;
            }
        }
        // Kafka's stream for a single Snappy block also copies the compressed bytes, into a buffer that it doubles.
        boolean isOneBlock = codec == CompressionType.SNAPPY.id && toStream(batch).heapBytes > LZ4_BLOCK_BYTES_MAX;
        return toStream(batch).plusHeap(most + (isOneBlock ? 3L * batch.remaining() : 0));
    }

    public BatchMemory plusHeap(long bytes) {
        return new BatchMemory(heapBytes + bytes, optionalBytes);
    }

    public long totalBytes() {
        return heapBytes + optionalBytes;
    }
}
