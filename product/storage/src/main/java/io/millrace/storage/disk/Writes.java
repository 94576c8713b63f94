package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Splits large writes into pieces of 256 KB. For one write call Linux allocates blocks of page cache of about that size. The largest free
 * blocks of a virtual machine are often memory that it has returned to its host, and getting a page back costs many times more than
 * writing to it. Smaller blocks come from memory that the machine still has, and are as fast as one large write in the best case.
 */
public final class Writes {
    public static final int PIECE_BYTES = 256 << 10;

    /** Java gathers only at the channel's position, and setting that costs about as much as a second write. */
    private static final int GATHERED_MIN = 3;

    private Writes() {}

    /**
     * Writes the first {@code count} buffers completely.
     *
     * @param from the position in the file
     */
    public static void fully(FileChannel channel, ByteBuffer[] buffers, int count, long from) throws IOException {
        long at = from;
        int first = 0;
        while (first < count) {
            int gathered = gatherable(buffers, first, count);
            at += gathered >= GATHERED_MIN
                    ? channel.position(at).write(buffers, first, gathered)
                    : writePiece(channel, buffers[first], at);
            while (first < count && !buffers[first].hasRemaining()) {
                first++;
            }
        }
    }

    /** Number of buffers that fit into one piece together, at least 1. */
    private static int gatherable(ByteBuffer[] buffers, int first, int count) {
        int bytes = buffers[first].remaining();
        int next = first + 1;
        while (next < count && bytes + buffers[next].remaining() <= PIECE_BYTES) {
            bytes += buffers[next].remaining();
            next++;
        }
        return next - first;
    }

    /** Writes a buffer, at most up to the next multiple of the piece size in the file. Linux uses smaller blocks for unaligned writes. */
    private static int writePiece(FileChannel channel, ByteBuffer buffer, long at) throws IOException {
        int limit = buffer.limit();
        if (buffer.remaining() > PIECE_BYTES) {
            buffer.limit(buffer.position() + PIECE_BYTES - (int) (at % PIECE_BYTES));
        }
        try {
            return channel.write(buffer, at);
        } finally {
            buffer.limit(limit);
        }
    }
}
