package io.millrace.protocol;

import java.nio.ByteBuffer;

/** Limits for sizes that compressed data claims. Decompressors allocate them before they see the data. */
public final class DecompressionLimits {
    /** A block is decompressed as a whole: a quarter of the heap, and at least 64 MB. */
    private static final int SNAPPY_BLOCK_BYTES_MAX =
            Math.clamp(Runtime.getRuntime().maxMemory() / 4, 64 << 20, 1 << 30);

    private DecompressionLimits() {}

    /**
     * Checks the sizes in Snappy data without decompressing it.
     *
     * @param start the first byte of the data, which ends at the buffer's limit
     */
    public static boolean hasValidSnappySizes(ByteBuffer data, int start) {
        SnappyBlocks blocks = new SnappyBlocks(data, start);
        while (blocks.next()) {
            int bytes = blocks.decompressedSize();
            if (bytes < 0 || bytes > SNAPPY_BLOCK_BYTES_MAX) {
                return false;
            }
        }
        return true;
    }
}
