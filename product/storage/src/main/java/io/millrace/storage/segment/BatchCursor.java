package io.millrace.storage.segment;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.BatchMemory;
import io.millrace.protocol.records.LoadedBatch;
import io.millrace.protocol.records.RecordMemory;
import io.millrace.protocol.records.RecordMemory.Lease;
import io.millrace.protocol.records.RecordStream;
import io.millrace.storage.LogDamage;
import io.millrace.storage.disk.FileRangeInput;
import io.millrace.storage.disk.PositionalReader;
import io.millrace.storage.disk.Reads;
import io.millrace.system.IoFunction;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Iterates over the batches of a segment file, from a batch boundary. It stops at the limit, or before the first bytes that are not
 * a complete batch of format v2 with a valid header and an offset behind the previous batch. Used by one thread.
 */
public final class BatchCursor {
    /** Chunk size for lookups, which read a few headers. */
    public static final int LOOKUP_BYTES = 4096;

    /** Chunk size for scans of large parts of a file. */
    public static final int SCAN_BYTES = 128 * 1024;

    private final PositionalReader channel;
    private final int limit;
    private final SegmentDamage skipped;

    /** The limit, or the start of the next damage. */
    private int readLimit;

    private ByteBuffer chunk;
    private int chunkStart;
    private int position;
    private int size;
    private long nextOffset;

    public BatchCursor(FileChannel channel, int from, int limit, int chunkBytes) {
        this(channel::read, from, limit, chunkBytes);
    }

    public BatchCursor(PositionalReader channel, int from, int limit, int chunkBytes) {
        this(channel, from, limit, chunkBytes, SegmentDamage.NONE);
    }

    /** Makes a cursor that continues behind damaged ranges, and reads no byte of them. */
    BatchCursor(PositionalReader channel, int from, int limit, int chunkBytes, SegmentDamage skipped) {
        this.channel = channel;
        this.skipped = skipped;
        this.readLimit = skipped.isEmpty() ? limit : Math.min(from, limit);
        this.limit = limit;
        this.chunk = ByteBuffer.allocate(
                        Math.max(RecordBatchFormat.HEADER_SIZE, Math.min(chunkBytes, Math.max(0, limit - from))))
                .limit(0);
        this.chunkStart = from;
        this.position = from;
    }

    /** Moves to the next batch. The first call moves to the first batch. */
    public boolean next() throws IOException {
        position += size;
        size = 0;
        if (position >= readLimit && position < limit) {
            skipDamage();
        }
        // A damaged index can give a negative position.
        if (position < 0
                || readLimit - position < RecordBatchFormat.HEADER_SIZE
                || !load(RecordBatchFormat.HEADER_SIZE)) {
            return false;
        }
        int bytes = RecordBatchFormat.sizeInBytes(chunk, at());
        if (!isValid(bytes)) {
            return false;
        }
        size = bytes;
        nextOffset = lastOffset() + 1;
        return true;
    }

    private void skipDamage() {
        LogDamage next = skipped.behind(position);
        while (next != null && next.position() <= position) {
            position = next.endPosition();
            next = skipped.behind(position);
        }
        position = Math.min(position, limit);
        readLimit = next == null ? limit : Math.min(limit, next.position());
    }

    /** Whether the cursor has reached its limit. If {@link #next} returned false before, the bytes there are not a valid batch. */
    public boolean hasReachedLimit() {
        return endPosition() >= limit;
    }

    private boolean isValid(int bytes) {
        return RecordBatchFormat.magic(chunk, at()) == RecordBatchFormat.MAGIC_V2
                && bytes >= RecordBatchFormat.HEADER_SIZE
                && bytes <= readLimit - position
                && RecordBatchFormat.baseOffset(chunk, at()) >= nextOffset
                && RecordBatchFormat.lastOffsetDelta(chunk, at()) >= 0;
    }

    /** Reads the chunk again unless it has the next {@code bytes} from the position on. False if the file ends before. */
    private boolean load(int bytes) throws IOException {
        if (position >= chunkStart && position + bytes <= chunkStart + chunk.limit()) {
            return true;
        }
        if (chunk.capacity() < bytes) {
            chunk = ByteBuffer.allocate(bytes);
        }
        chunk.clear().limit(Math.min(chunk.capacity(), readLimit - position));
        chunkStart = position;
        Reads.fully(channel, chunk, chunkStart);
        chunk.flip();
        return chunk.limit() >= bytes;
    }

    private int at() {
        return position - chunkStart;
    }

    /** Start of the current batch in the file. After the last batch, the position where iteration ended. */
    public int position() {
        return position;
    }

    public int sizeInBytes() {
        return size;
    }

    public int endPosition() {
        return position + size;
    }

    public long baseOffset() {
        return RecordBatchFormat.baseOffset(chunk, at());
    }

    public long lastOffset() {
        return RecordBatchFormat.lastOffset(chunk, at());
    }

    /** Largest timestamp of the batch. Returns -1 if compaction has removed all of its records. */
    public long maxTimestamp() {
        return RecordBatchFormat.recordCount(chunk, at()) == 0 ? -1 : RecordBatchFormat.maxTimestamp(chunk, at());
    }

    public int leaderEpoch() {
        return RecordBatchFormat.leaderEpoch(chunk, at());
    }

    /** Returns a buffer with the current header at {@link #headerIndex}. Valid until the next call that reads from the file. */
    public ByteBuffer header() {
        return chunk;
    }

    /** Index of the current batch in {@link #header}. */
    public int headerIndex() {
        return at();
    }

    /** Returns the complete current batch. Valid until the cursor moves. Only for small batches, such as markers, and for commands. */
    public ByteBuffer batch() throws IOException {
        if (!load(size)) {
            throw new IOException("The file ends within the batch at position " + position);
        }
        return chunk.slice(at(), size);
    }

    /**
     * Passes the records of the current batch to a reader, which must not reserve {@link RecordMemory}. A large batch is read from the file
     * piece by piece, unless it is compressed. May wait for memory.
     *
     * @throws org.apache.kafka.common.errors.RecordTooLargeException if the heap is too small for the compressed batch
     */
    public <T> T readRecords(IoFunction<RecordStream, T> reader) throws IOException {
        if (size <= SCAN_BYTES) {
            ByteBuffer batch = batch();
            try (Lease _ = RecordMemory.SHARED.reserve(BatchMemory.toStream(batch));
                    RecordStream records = RecordStream.of(batch)) {
                return reader.apply(records);
            }
        }
        if (RecordBatchFormat.compressionId(chunk, at()) == CompressionType.NONE.id) {
            try (RecordStream records = RecordStream.ofUncompressed(chunk, at(), bytesBehindHeader())) {
                return reader.apply(records);
            }
        }
        try (LoadedBatch batch = LoadedBatch.load(size, this::copyOfBatch);
                RecordStream records = RecordStream.of(batch.bytes())) {
            return reader.apply(records);
        }
    }

    private ByteBuffer copyOfBatch() throws IOException {
        byte[] bytes = new byte[size];
        new FileRangeInput(channel, position, endPosition()).readNBytes(bytes, 0, size);
        return ByteBuffer.wrap(bytes);
    }

    /** Reads the rest of the current batch from the file. */
    public InputStream bytesBehindHeader() {
        return new FileRangeInput(channel, position + RecordBatchFormat.RECORDS, endPosition());
    }

    /** Whether the batch matches its checksum. Large batches are read in parts, because a damaged size field can have any value. */
    public boolean hasValidChecksum() throws IOException {
        if (size <= SCAN_BYTES) {
            ByteBuffer batch = batch();
            return RecordBatchFormat.hasValidCrc(batch, 0);
        }
        CRC32C crc = new CRC32C();
        ByteBuffer part = ByteBuffer.allocate(SCAN_BYTES);
        for (int from = position + RecordBatchFormat.ATTRIBUTES; from < endPosition(); from += SCAN_BYTES) {
            part.clear().limit(Math.min(SCAN_BYTES, endPosition() - from));
            if (!Reads.fully(channel, part, from)) {
                return false;
            }
            crc.update(part.flip());
        }
        return (int) crc.getValue() == RecordBatchFormat.crc(chunk, at());
    }
}
