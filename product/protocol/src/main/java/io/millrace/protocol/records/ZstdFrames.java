package io.millrace.protocol.records;

import java.nio.ByteBuffer;

/**
 * Finds how much native memory zstd needs to decompress data: a few bytes can ask for a window of 128 MB. Source: RFC 8878. Little-endian.
 *
 * <pre>
 * frame   magic: 4  descriptor: 1  window: 0-1  dictionary id: 0-4  content size: 0-8  blocks  checksum: 0 or 4
 * block   3 bytes with last (bit 0), type (bits 1-2) and size; then so many bytes, or one byte that is repeated
 * </pre>
 */
final class ZstdFrames {
    /** The library refuses larger windows. */
    static final long WINDOW_BYTES_MAX = 128 << 20;

    private static final int MAGIC = 0xFD2FB528;
    private static final int SINGLE_SEGMENT = 0x20;
    private static final int HAS_CHECKSUM = 0x04;
    private static final int WINDOW_LOG_MIN = 10;
    private static final int TWO_BYTE_SIZE_MIN = 256;
    private static final int BLOCK_HEADER_BYTES = 3;
    private static final int REPEATED_BYTE = 1;

    private final ByteBuffer data;

    private ZstdFrames(ByteBuffer data) {
        this.data = data;
    }

    /** Returns the maximum for anything but complete, ordinary frames from {@code start} to the limit. */
    static long largestWindowBytes(ByteBuffer data, int start) {
        ZstdFrames frames = new ZstdFrames(data.duplicate().position(start));
        long largest = 0;
        while (frames.data.hasRemaining() && largest < WINDOW_BYTES_MAX) {
            largest = Math.max(largest, frames.nextWindowBytes());
        }
        return Math.min(largest, WINDOW_BYTES_MAX);
    }

    private long nextWindowBytes() {
        if ((int) unsigned(Integer.BYTES) != MAGIC) {
            return WINDOW_BYTES_MAX;
        }
        int descriptor = (int) unsigned(1);
        boolean isSingleSegment = (descriptor & SINGLE_SEGMENT) != 0;
        int window = isSingleSegment ? 0 : (int) unsigned(1);
        skip((1 << (descriptor & 3)) >> 1);
        int sizeBytes = descriptor >> 6 == 0 && !isSingleSegment ? 0 : 1 << (descriptor >> 6);
        long contentBytes = unsigned(sizeBytes) + (sizeBytes == 2 ? TWO_BYTE_SIZE_MIN : 0);
        if (!skipBlocks() || contentBytes < 0) {
            return WINDOW_BYTES_MAX;
        }
        skip((descriptor & HAS_CHECKSUM) == 0 ? 0 : Integer.BYTES);
        long base = 1L << (WINDOW_LOG_MIN + (window >> 3));
        return isSingleSegment ? contentBytes : base + base / 8 * (window & 7);
    }

    private boolean skipBlocks() {
        while (data.remaining() >= BLOCK_HEADER_BYTES) {
            int header = (int) unsigned(BLOCK_HEADER_BYTES);
            skip(((header >> 1) & 3) == REPEATED_BYTE ? 1 : header >> 3);
            if ((header & 1) != 0) {
                return true;
            }
        }
        return false;
    }

    private long unsigned(int bytes) {
        long value = 0;
        for (int i = 0; i < bytes && data.hasRemaining(); i++) {
            value |= (data.get() & 0xffL) << (Byte.SIZE * i);
        }
        return value;
    }

    private void skip(int bytes) {
        data.position(data.position() + Math.min(bytes, data.remaining()));
    }
}
