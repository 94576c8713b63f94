package io.millrace.protocol;

import java.nio.ByteBuffer;

/** Limits for sizes that compressed data claims. Decompressors and record readers allocate them before they see the data. */
public final class DecompressionLimits {
    /** The largest record of a compressed batch that the broker loads from a log: a quarter of the heap, and at least 64 MB. */
    public static final int STORED_RECORD_BYTES_MAX =
            Math.clamp(Runtime.getRuntime().maxMemory() / 4, 64 << 20, 1 << 30);

    private static final long SNAPPY_MAGIC = 0x82_53_4e_41_50_50_59_00L;
    private static final int SNAPPY_HEADER_SIZE = 16;
    /** At best, Snappy encodes 64 bytes in 3. */
    private static final long SNAPPY_RATIO_MAX = 22;

    private static final int VARINT_BYTES_MAX = 5;

    private DecompressionLimits() {}

    /**
     * Checks the sizes in Snappy data without decompressing it. Java clients send a stream, and librdkafka a single block.
     *
     * <pre>
     * stream  magic: 8 bytes  versions: 8 bytes, then any number of  size: int32  block; another stream may follow
     * block   decompressed size: unsigned varint  data
     * </pre>
     *
     * @param start the first byte of the data, which ends at the buffer's limit
     */
    public static boolean hasValidSnappySizes(ByteBuffer data, int start) {
        if (!isSnappyHeader(data, start)) {
            return isValidBlock(data, start, data.limit() - start);
        }
        int at = start;
        while (data.limit() - at >= Integer.BYTES) {
            if (isSnappyHeader(data, at)) {
                at += SNAPPY_HEADER_SIZE;
            } else if (isValidBlock(data, at + Integer.BYTES, data.getInt(at))) {
                at += Integer.BYTES + data.getInt(at);
            } else {
                return false;
            }
        }
        return true;
    }

    private static boolean isSnappyHeader(ByteBuffer data, int at) {
        return data.limit() - at >= SNAPPY_HEADER_SIZE && data.getLong(at) == SNAPPY_MAGIC;
    }

    private static boolean isValidBlock(ByteBuffer data, int at, int size) {
        if (size > data.limit() - at) {
            return false;
        }
        long claimed = 0;
        for (int i = 0; i < Math.min(size, VARINT_BYTES_MAX); i++) {
            byte next = data.get(at + i);
            claimed |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                return claimed <= Math.min(SNAPPY_RATIO_MAX * size, STORED_RECORD_BYTES_MAX);
            }
        }
        return false;
    }
}
