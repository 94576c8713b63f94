package io.millrace.storage.segment;

import io.millrace.storage.disk.BlockReader;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.PositionalReader;
import io.millrace.storage.disk.Reads;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Iterates over the fixed-width entries of an index file and reads a block at a time. Used by one thread. */
public final class EntryCursor implements AutoCloseable {
    public static final int OFFSET_ENTRY = SegmentIndexes.OFFSET_ENTRY;
    public static final int TIME_ENTRY = SegmentIndexes.TIME_ENTRY;

    /** Version, producer id, first and last offset, last stable offset (KIP-98). */
    public static final int TRANSACTION_ENTRY = 34;

    private static final int BLOCK_ENTRIES = 512;
    private static final int CHUNK_BYTES = 64 << 10;

    private final PositionalReader channel;
    private final Closeable file;
    private final int entrySize;
    private final long size;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private long blockStart;
    private long position;

    private EntryCursor(PositionalReader channel, Closeable file, int entrySize, long size) {
        this.channel = channel;
        this.file = file;
        this.entrySize = entrySize;
        this.size = size;
        this.position = -entrySize;
    }

    /** Opens a file with its present size. A missing file has no entries. */
    public static EntryCursor open(Disk disk, Path file, int entrySize) throws IOException {
        if (!disk.exists(file)) {
            return empty(entrySize);
        }
        FileChannel channel = disk.openToRead(file);
        return new EntryCursor(channel::read, channel, entrySize, channel.size());
    }

    /** Takes over an open file. */
    public static EntryCursor of(BlockReader file, int entrySize) {
        return new EntryCursor(file, file, entrySize, file.size());
    }

    public static EntryCursor empty(int entrySize) {
        return new EntryCursor((_, _) -> -1, () -> {}, entrySize, 0);
    }

    /** Number of bytes behind the last complete entry. */
    public long remainder() {
        return size % entrySize;
    }

    /** Moves to the next entry. The first call moves to the first entry. */
    public boolean next() throws IOException {
        position += entrySize;
        if (position + entrySize > size) {
            return false;
        }
        if (position + entrySize > blockStart + block.limit()) {
            block = ByteBuffer.allocate((int) Math.min((long) BLOCK_ENTRIES * entrySize, size - position));
            blockStart = position;
            return Reads.fully(channel, block, blockStart);
        }
        return true;
    }

    /** Whether this entry and at least one more up to the end are zeros. Kafka preallocates the indexes of the active segment so. */
    public boolean isPreallocated() throws IOException {
        if (size == 0 || (intAt(0) | intAt(4)) != 0 || size - position < 2L * entrySize) {
            return false;
        }
        for (long from = position; from < size; from += CHUNK_BYTES) {
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, size - from));
            if (!Reads.fully(channel, chunk, from) || chunk.flip().mismatch(ByteBuffer.allocate(chunk.limit())) >= 0) {
                return false;
            }
        }
        return true;
    }

    /** Position of the entry in the file. */
    public long position() {
        return position;
    }

    public int intAt(int field) {
        return block.getInt((int) (position - blockStart) + field);
    }

    public long longAt(int field) {
        return block.getLong((int) (position - blockStart) + field);
    }

    public short shortAt(int field) {
        return block.getShort((int) (position - blockStart) + field);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
