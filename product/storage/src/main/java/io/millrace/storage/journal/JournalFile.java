package io.millrace.storage.journal;

import io.millrace.storage.disk.BlockFile;
import io.millrace.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Writes a journal file. An entry is durable when the {@link #force} after it has returned. Used by one thread.
 *
 * <p>Overwriting a file is much faster than extending it: a flush of new bytes waits until the file system has committed its metadata, and the
 * data of other files before. So a file is not replaced when it is full, but written from the start again.
 */
public final class JournalFile implements AutoCloseable {
    /** An entry's bytes may be up to this many. */
    public static final int ENTRY_BYTES_MAX = 256 << 10;

    private static final int FRAME_BYTES_MAX = 512 << 10;
    private static final int NAME_BYTES_MAX = 1 << 10;
    private static final byte[] ZEROS = new byte[BlockFile.BLOCK_BYTES_MAX];

    private final FileChannel channel;
    private final int blockBytes;

    /** Has the start of the file's last block, and behind it the frame that is being filled. */
    private ByteBuffer buffer;

    /** The start of the file's last block. It is written again with the next frame. */
    private final byte[] lastBlock;

    private boolean hasFrame;
    private long generation;
    private long size;

    private JournalFile(BlockFile file, ByteBuffer buffer) {
        this.channel = file.channel();
        this.blockBytes = file.blockBytes();
        this.lastBlock = new byte[blockBytes];
        this.buffer = buffer;
    }

    /** Allocates a buffer, which all files of a journal can use one after the other. */
    public static ByteBuffer buffer() {
        return BlockFile.buffer(FRAME_BYTES_MAX + NAME_BYTES_MAX + ENTRY_BYTES_MAX + BlockFile.BLOCK_BYTES_MAX);
    }

    /** Continues with another buffer, which is aligned like a {@link #buffer()} and at least as large. */
    public void use(ByteBuffer other) throws IOException {
        writeFrame();
        buffer = other;
    }

    /** Creates a file. Its name is durable when this returns. */
    public static JournalFile create(Disk disk, Path file, long generation, ByteBuffer buffer) throws IOException {
        JournalFile journal = new JournalFile(disk.openToWriteBlocks(file), buffer);
        journal.begin(generation);
        Path parent = file.getParent();
        if (parent != null) {
            disk.syncDirectory(parent);
        }
        return journal;
    }

    private void begin(long newGeneration) throws IOException {
        generation = newGeneration;
        size = 0;
        hasFrame = false;
        buffer.clear().put(JournalFormatV2.head(newGeneration));
        writeBuffer();
    }

    /** Removes all entries durably, and writes the next ones from the start of the file. */
    public void restart(long newGeneration) throws IOException {
        if (newGeneration <= generation) {
            throw new IllegalArgumentException("generation " + newGeneration + " does not follow " + generation);
        }
        begin(newGeneration);
        channel.force(false);
    }

    /** Reads the bytes of an entry. */
    public interface Source {
        /** Fills the buffer from a position of the segment on. */
        void read(ByteBuffer into, int from) throws IOException;
    }

    /** Adds an entry of at most {@link #ENTRY_BYTES_MAX}. {@link #force} makes it durable. */
    public void add(JournalEntry place, int bytes, Source source) throws IOException {
        if (!hasFrame) {
            buffer.clear().put(lastBlock, 0, frameStart()).position(frameStart() + JournalFormatV1.FRAME_HEAD_BYTES);
            hasFrame = true;
        }
        TopicIdPartition log = place.partition();
        byte[] name = log.topic().getBytes(StandardCharsets.UTF_8);
        buffer.putLong(log.topicId().getMostSignificantBits())
                .putLong(log.topicId().getLeastSignificantBits())
                .putInt(log.partition())
                .putLong(place.segmentBaseOffset())
                .putInt(place.position())
                .putLong(place.endOffset())
                .putShort((short) name.length)
                .putInt(bytes)
                .put(name);
        source.read(buffer.slice(buffer.position(), bytes), place.position());
        buffer.position(buffer.position() + bytes);
        if (buffer.position() >= FRAME_BYTES_MAX) {
            writeFrame();
        }
    }

    /** Where the next frame starts in its block, and in the buffer. */
    private int frameStart() {
        return (int) (size % blockBytes);
    }

    /** Writes the entries that are only in memory. */
    public void writeFrame() throws IOException {
        if (hasFrame) {
            hasFrame = false;
            int start = frameStart();
            int entriesStart = start + JournalFormatV1.FRAME_HEAD_BYTES;
            ByteBuffer entries = buffer.slice(entriesStart, buffer.position() - entriesStart);
            buffer.putInt(start, entries.remaining())
                    .putInt(start + JournalFormatV1.FRAME_CRC, JournalFormatV2.crc(generation, entries));
            writeBuffer();
        }
    }

    /** Writes the buffer up to its position, and zeros to the end of the block. They are no valid frame. */
    private void writeBuffer() throws IOException {
        long at = size - frameStart();
        size = at + buffer.position();
        int inLastBlock = frameStart();
        buffer.get(buffer.position() - inLastBlock, lastBlock, 0, inLastBlock);
        buffer.put(ZEROS, 0, (blockBytes - inLastBlock) % blockBytes).flip();
        while (buffer.hasRemaining()) {
            at += channel.write(buffer, at);
        }
    }

    /** Makes all entries durable. */
    public void force() throws IOException {
        writeFrame();
        channel.force(false);
    }

    /** Number of bytes written since the start of the file. */
    public long size() {
        return size;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
