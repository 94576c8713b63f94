package io.millrace.storage.disk;

import static io.millrace.storage.disk.DirectIo.BLOCK_BYTES;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Reads a file in aligned blocks, as {@link Disk#openUncached} needs it, and gets past blocks that the disk cannot read. These read as zeros, and
 * {@link #isUnreadable} names them. Used by one thread.
 */
public final class BlockReader implements PositionalReader, Closeable {
    private static final int WINDOW_BYTES = 256 << 10;

    /** With more unreadable blocks in one file, the disk counts as failed. Each can take seconds. */
    private static final int UNREADABLE_BLOCKS_MAX = 256;

    private final FileChannel file;
    private final ByteBuffer transfer;
    private final long size;
    private final byte[] window;
    private final BitSet unreadable = new BitSet();
    private long windowStart;
    private int windowBytes;

    /**
     * Takes over an open file, with its present size.
     *
     * @param transfer from {@link #newTransferBuffer}. Readers on the same thread can share it
     */
    public BlockReader(FileChannel file, ByteBuffer transfer) throws IOException {
        this.file = file;
        this.transfer = transfer;
        try {
            this.size = file.size();
        } catch (IOException e) {
            file.close();
            throw e;
        }
        this.window = new byte[(int) Math.min(WINDOW_BYTES, Math.ceilDiv(size, BLOCK_BYTES) * BLOCK_BYTES)];
    }

    /** Takes over a file that is read through the page cache. */
    public static BlockReader cached(FileChannel file) throws IOException {
        return new BlockReader(file, ByteBuffer.allocate(WINDOW_BYTES));
    }

    public static ByteBuffer newTransferBuffer() {
        return DirectIo.alignedBuffer(WINDOW_BYTES);
    }

    /** Whether a block between two positions was found unreadable. */
    public boolean isUnreadable(long from, long to) {
        int block = unreadable.nextSetBit((int) (from / BLOCK_BYTES));
        return block >= 0 && (long) block * BLOCK_BYTES < to;
    }

    /** Whether any block was found unreadable. */
    public boolean hasUnreadable() {
        return !unreadable.isEmpty();
    }

    @Override
    public int read(ByteBuffer into, long from) throws IOException {
        if (from >= size) {
            return -1;
        }
        if (from < windowStart || from >= windowStart + windowBytes) {
            moveWindow(from - from % BLOCK_BYTES);
        }
        int bytes = (int) Math.min(into.remaining(), windowStart + windowBytes - from);
        if (bytes <= 0) {
            return into.hasRemaining() ? -1 : 0;
        }
        into.put(window, (int) (from - windowStart), bytes);
        return bytes;
    }

    private void moveWindow(long start) throws IOException {
        windowBytes = 0;
        if (isUnreadable(start, start + window.length) || !tryRead(start, window.length)) {
            for (int at = 0; at < window.length && at == windowBytes && start + at < size; at += BLOCK_BYTES) {
                readBlock(start + at);
            }
        }
        windowStart = start;
    }

    private void readBlock(long start) throws IOException {
        int block = (int) (start / BLOCK_BYTES);
        if (!unreadable.get(block) && tryRead(start, BLOCK_BYTES)) {
            return;
        }
        unreadable.set(block);
        if (unreadable.cardinality() > UNREADABLE_BLOCKS_MAX) {
            throw new IOException("more than " + UNREADABLE_BLOCKS_MAX + " blocks of one file are unreadable");
        }
        Arrays.fill(window, windowBytes, windowBytes + BLOCK_BYTES, (byte) 0);
        windowBytes += BLOCK_BYTES;
    }

    /** Appends blocks to the window, fewer at the end of the file. Returns false if the disk cannot read one of them. */
    private boolean tryRead(long start, int bytes) throws IOException {
        transfer.clear().limit(bytes);
        try {
            long end = Math.min(size, file.size()); // a log gives its preallocated space back at any time
            while (transfer.hasRemaining()
                    && start + transfer.position() < end
                    && file.read(transfer, start + transfer.position()) > 0) {
                // A direct read cannot continue within a block. It has ended at a bad sector or at the end of the file.
                if (transfer.position() % BLOCK_BYTES != 0) {
                    end = Math.min(end, file.size());
                    if (start + transfer.position() < end) {
                        return false;
                    }
                }
            }
        } catch (IOException e) {
            if (DiskFault.mayPass(e)) {
                throw e;
            }
            return false;
        }
        transfer.get(0, window, windowBytes, transfer.position());
        windowBytes += transfer.position();
        return true;
    }

    public long size() {
        return size;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
