package io.millrace.storage.segment;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.Reads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Iterates over the fixed-width entries of an index file and reads a block at a time. Used by one thread. */
public final class EntryCursor implements AutoCloseable {
    public static final int OFFSET_ENTRY = SegmentIndexes.OFFSET_ENTRY;
    public static final int TIME_ENTRY = SegmentIndexes.TIME_ENTRY;

    /** Version, producer id, first and last offset, last stable offset (KIP-98). */
    public static final int TRANSACTION_ENTRY = 34;

    private static final int BLOCK_ENTRIES = 512;
    private static final int CHUNK_BYTES = 64 << 10;

    private final @Nullable FileChannel channel;
    private final int entrySize;
    private final long size;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private long blockStart;
    private long position;

    private EntryCursor(@Nullable FileChannel channel, int entrySize, long size) {
        this.channel = channel;
        this.entrySize = entrySize;
        this.size = size;
        this.position = -entrySize;
    }

    /** Opens a file with its present size. A missing file has no entries. */
    public static EntryCursor open(Disk disk, Path file, int entrySize) throws IOException {
        return of(disk.exists(file) ? disk.openToRead(file) : null, entrySize);
    }

    /** Takes over an open file with its present size. Without a file there are no entries. */
    public static EntryCursor of(@Nullable FileChannel channel, int entrySize) throws IOException {
        return new EntryCursor(channel, entrySize, channel == null ? 0 : channel.size());
    }

    /** Number of bytes behind the last complete entry. */
    public long remainder() {
        return size % entrySize;
    }

    /** Moves to the next entry. The first call moves to the first entry. */
    public boolean next() throws IOException {
        position += entrySize;
        if (channel == null || position + entrySize > size) {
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
        if (channel == null || (intAt(0) | intAt(4)) != 0 || size - position < 2L * entrySize) {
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
        if (channel != null) {
            channel.close();
        }
    }
}
