package io.millrace.storage.segment;

import io.millrace.storage.disk.BlockFile;
import io.millrace.storage.disk.HugePage;
import io.millrace.storage.disk.Reads;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Appends to a segment file with direct I/O (decision 0034). That takes whole blocks, so each write repeats the start of its first block, and fills
 * its last one with zeros. One thread at a time writes.
 */
public final class DirectWriter implements Closeable {
    private static final long UNKNOWN = -1;
    private static final byte[] ZEROS = new byte[BlockFile.BLOCK_BYTES_MAX];

    /** Shared by all files: as many as have been written at the same time. The last used one is first, because the processor may still cache it. */
    private static final Deque<ByteBuffer> FREE_BUFFERS = new ConcurrentLinkedDeque<>();

    private final BlockFile file;

    /** The bytes of the incomplete block before {@link #end}. */
    private final byte[] lastBlock;

    private long end = UNKNOWN;

    public DirectWriter(BlockFile file) {
        this.file = file;
        this.lastBlock = new byte[file.blockBytes()];
    }

    /**
     * Writes the first {@code count} buffers completely. Waits for the disk, but does not flush.
     *
     * @param cached the same file, to read what others have written before the position
     * @param from not before the end of the last write
     */
    public void write(FileChannel cached, ByteBuffer[] batches, int count, long from) throws IOException {
        int repeated = (int) (from % lastBlock.length);
        boolean continues = from == end;
        end = UNKNOWN;
        if (!continues && !Reads.fully(cached, ByteBuffer.wrap(lastBlock, 0, repeated), from - repeated)) {
            throw new EOFException("A segment file is shorter than the " + from + " bytes that were written");
        }
        ByteBuffer blocks = takeBuffer();
        try {
            blocks.clear().put(lastBlock, 0, repeated);
            long at = from - repeated;
            for (int i = 0; i < count; i++) {
                at = add(batches[i], blocks, at);
            }
            finish(blocks, at);
        } finally {
            FREE_BUFFERS.addFirst(blocks);
        }
    }

    private static ByteBuffer takeBuffer() {
        ByteBuffer free = FREE_BUFFERS.pollFirst();
        return free != null ? free : HugePage.allocate().orElseGet(() -> BlockFile.buffer(HugePage.BYTES));
    }

    /** Copies batches to the blocks, and writes those whenever they are full. Takes and returns their position in the file. */
    private long add(ByteBuffer batches, ByteBuffer blocks, long blocksAt) throws IOException {
        long at = blocksAt;
        while (batches.remaining() > blocks.remaining()) {
            int fitting = blocks.remaining();
            blocks.put(batches.slice(batches.position(), fitting));
            batches.position(batches.position() + fitting);
            writeBlocks(blocks, at);
            at += blocks.capacity();
        }
        blocks.put(batches);
        return at;
    }

    private void finish(ByteBuffer blocks, long at) throws IOException {
        int bytes = blocks.position();
        int inLastBlock = bytes % lastBlock.length;
        blocks.get(bytes - inLastBlock, lastBlock, 0, inLastBlock);
        writeBlocks(blocks.put(ZEROS, 0, Math.floorMod(-bytes, lastBlock.length)), at);
        end = at + bytes;
    }

    private void writeBlocks(ByteBuffer blocks, long at) throws IOException {
        blocks.flip();
        while (blocks.hasRemaining()) {
            file.channel().write(blocks, at + blocks.position());
        }
        blocks.clear();
    }

    @Override
    public void close() throws IOException {
        file.channel().close();
    }
}
