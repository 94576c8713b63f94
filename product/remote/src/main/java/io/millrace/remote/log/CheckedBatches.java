package io.millrace.remote.log;

import static io.millrace.protocol.RecordBatchFormat.ATTRIBUTES;
import static io.millrace.protocol.RecordBatchFormat.HEADER_SIZE;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.remote.log.RemoteLogWriter.NewSegment;
import io.millrace.remote.log.SegmentIndex.Block;
import io.millrace.remote.store.ObjectStore;
import io.millrace.system.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Passes the batches of a segment on, checks them, and divides them into blocks. A read fails instead of returning the last byte of a
 * damaged batch, so the reader never has a complete segment with damage. Holds only the header of one batch.
 */
final class CheckedBatches extends BulkInputStream {
    static final int BLOCK_BYTES = 4 << 20;

    private final long endOffset;
    private final long sizeInBytes;
    private final InputStream in;
    private final List<Block> blocks = new ArrayList<>();
    private final byte[] headerBytes = new byte[HEADER_SIZE];
    private final ByteBuffer header = ByteBuffer.wrap(headerBytes);
    private final CRC32C batchCrc = new CRC32C();
    private final CRC32C blockCrc = new CRC32C();

    private long position;
    /** Bytes of the present batch that have been read. */
    private int batchPosition;

    private long nextOffset;
    private long blockPosition;
    private long blockOffset;
    private long blockTimestampMs = -1;
    private @Nullable InvalidBatchException invalid;

    CheckedBatches(NewSegment segment) throws IOException {
        this(segment.batches().open(), segment.baseOffset(), segment.endOffset(), segment.sizeInBytes());
    }

    private CheckedBatches(InputStream in, long baseOffset, long endOffset, long sizeInBytes) {
        this.in = in;
        this.endOffset = endOffset;
        this.sizeInBytes = sizeInBytes;
        nextOffset = baseOffset;
        blockOffset = baseOffset;
    }

    static CheckedBatches download(ObjectStore store, RemoteSegment segment) throws IOException {
        return new CheckedBatches(
                store.get(segment.dataKey(), 0, segment.sizeInBytes()),
                segment.baseOffset(),
                segment.endOffset(),
                segment.sizeInBytes());
    }

    boolean isComplete() {
        return position == sizeInBytes && invalid == null;
    }

    List<Block> blocks() {
        return blocks;
    }

    void throwIfInvalid() throws InvalidBatchException {
        if (invalid != null) {
            throw invalid;
        }
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        throwIfInvalid();
        long left = sizeInBytes - position;
        if (length == 0 || left == 0) {
            return length == 0 ? 0 : -1;
        }
        int count = in.read(bytes, from, (int) Math.min(length, left));
        require(count >= 0, "the segment ends within it");
        for (int done = 0; done < count; ) {
            done += take(bytes, from + done, count - done);
        }
        require(count < left || batchPosition == 0, "the segment ends within it");
        return count;
    }

    /** Takes bytes up to the end of the header or the batch, and returns their number. */
    private int take(byte[] bytes, int from, int available) throws InvalidBatchException {
        boolean isHeader = batchPosition < HEADER_SIZE;
        int count = Math.min(available, (isHeader ? HEADER_SIZE : batchBytes()) - batchPosition);
        if (isHeader) {
            System.arraycopy(bytes, from, headerBytes, batchPosition, count);
        } else {
            batchCrc.update(bytes, from, count);
        }
        blockCrc.update(bytes, from, count);
        batchPosition += count;
        position += count;
        if (isHeader && batchPosition == HEADER_SIZE) {
            checkHeader();
        }
        if (batchPosition >= HEADER_SIZE && batchPosition == batchBytes()) {
            endBatch();
        }
        return count;
    }

    private int batchBytes() {
        return RecordBatchFormat.sizeInBytes(header, 0);
    }

    /** The offset and the leader epoch lie outside the CRC. */
    private void checkHeader() throws InvalidBatchException {
        require(RecordBatchFormat.magic(header, 0) == RecordBatchFormat.MAGIC_V2, "its magic is wrong");
        require(batchBytes() >= HEADER_SIZE, "its length is wrong");
        long baseOffset = RecordBatchFormat.baseOffset(header, 0);
        long lastOffset = RecordBatchFormat.lastOffset(header, 0);
        // A log can start within its first batch.
        boolean isInOrder = position == HEADER_SIZE ? lastOffset >= nextOffset : baseOffset >= nextOffset;
        require(isInOrder && lastOffset < endOffset, "its offsets are out of order");
        batchCrc.reset();
        batchCrc.update(headerBytes, ATTRIBUTES, HEADER_SIZE - ATTRIBUTES);
    }

    private void endBatch() throws InvalidBatchException {
        require((int) batchCrc.getValue() == RecordBatchFormat.crc(header, 0), "its CRC does not match");
        batchPosition = 0;
        nextOffset = RecordBatchFormat.lastOffset(header, 0) + 1;
        blockTimestampMs = Math.max(blockTimestampMs, RecordBatchFormat.maxTimestamp(header, 0));
        boolean isLast = position == sizeInBytes;
        if (isLast || position - blockPosition >= BLOCK_BYTES) {
            blocks.add(new Block(
                    blockOffset,
                    isLast ? endOffset : nextOffset,
                    blockPosition,
                    Math.toIntExact(position - blockPosition),
                    blockTimestampMs,
                    (int) blockCrc.getValue()));
            blockCrc.reset();
            blockOffset = nextOffset;
            blockPosition = position;
            blockTimestampMs = -1;
        }
    }

    private void require(boolean condition, String otherwise) throws InvalidBatchException {
        if (!condition) {
            invalid = new InvalidBatchException(nextOffset, otherwise);
            throw invalid;
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
