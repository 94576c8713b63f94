package io.millrace.storage.disk;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * A file that is written in whole blocks, from the start of a {@link #buffer}.
 *
 * @param blockBytes positions and lengths of all writes are multiples of it. A power of two up to {@link #BLOCK_BYTES_MAX}
 */
public record BlockFile(FileChannel channel, int blockBytes) {
    public static final int BLOCK_BYTES_MAX = 4096;

    /** Allocates a buffer of at least this size, whose address is a multiple of every block size. */
    public static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocateDirect(bytes + 2 * BLOCK_BYTES_MAX).alignedSlice(BLOCK_BYTES_MAX);
    }
}
