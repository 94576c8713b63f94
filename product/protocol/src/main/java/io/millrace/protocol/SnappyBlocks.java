package io.millrace.protocol;

import java.nio.ByteBuffer;

/**
 * Iterates over the blocks of Snappy data without decompressing them. Java clients send a stream, and librdkafka a single block.
 *
 * <pre>
 * stream  magic: 8 bytes  version: int32  compatible version: int32, then any number of  size: int32  block; another stream may follow a block
 * block   decompressed size: unsigned varint  data
 * </pre>
 */
public final class SnappyBlocks {
    private static final long MAGIC = 0x82_53_4e_41_50_50_59_00L;
    private static final int HEADER_SIZE = 16;
    /** The library of Java's consumers refuses a lower version in any stream but the first. */
    private static final int VERSION_MIN = 1;
    /** At best, Snappy encodes 64 bytes in 3. */
    private static final long RATIO_MAX = 22;

    private static final int VARINT_BYTES_MAX = 5;

    private final ByteBuffer data;
    private boolean isSingleBlockAhead;
    private boolean hasSecondStream;
    private int position;
    private int size;

    /** @param start the first byte of the data, which ends at the buffer's limit */
    public SnappyBlocks(ByteBuffer data, int start) {
        this.data = data;
        this.position = start;
        this.isSingleBlockAhead = !isHeader();
        this.size = isSingleBlockAhead ? 0 : HEADER_SIZE;
    }

    /** Moves to the next block. The present one must have {@link #decompressedSize valid sizes}. */
    public boolean next() {
        if (isSingleBlockAhead) {
            isSingleBlockAhead = false;
            size = data.limit() - position;
            return true;
        }
        position += size;
        size = 0;
        if (isHeader()) {
            if (data.getInt(position + Long.BYTES) < VERSION_MIN) {
                return true; // as a block without bytes, which is invalid
            }
            hasSecondStream = true;
            position += HEADER_SIZE;
        }
        if (data.limit() - position < Integer.BYTES) {
            return false;
        }
        size = data.getInt(position);
        position += Integer.BYTES;
        return true;
    }

    /** After the last block: false if a second stream has begun, or if bytes are left. */
    public boolean wasOneFrame() {
        return !hasSecondStream && position == data.limit();
    }

    private boolean isHeader() {
        return data.limit() - position >= HEADER_SIZE && data.getLong(position) == MAGIC;
    }

    /** Index of the block in the buffer. */
    public int position() {
        return position;
    }

    public int size() {
        return size;
    }

    /** Returns -1 if the block exceeds the data, or claims more bytes than it can hold. */
    public int decompressedSize() {
        if (size > data.limit() - position) {
            return -1;
        }
        long claimed = 0;
        for (int i = 0; i < Math.min(size, VARINT_BYTES_MAX); i++) {
            byte next = data.get(position + i);
            claimed |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                return claimed <= Math.min(RATIO_MAX * size, Integer.MAX_VALUE) ? (int) claimed : -1;
            }
        }
        return -1;
    }
}
