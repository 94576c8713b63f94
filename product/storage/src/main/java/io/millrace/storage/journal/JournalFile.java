package io.millrace.storage.journal;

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

    private final FileChannel channel;

    /** The frame that is being filled. */
    private final ByteBuffer buffer;

    private boolean hasFrame;
    private long generation;
    private long size;

    private JournalFile(FileChannel channel, ByteBuffer buffer) {
        this.channel = channel;
        this.buffer = buffer;
    }

    /** Allocates a buffer, which all files of a journal can use one after the other. */
    public static ByteBuffer buffer() {
        return ByteBuffer.allocateDirect(FRAME_BYTES_MAX + NAME_BYTES_MAX + ENTRY_BYTES_MAX);
    }

    /** Creates a file. Its name is durable when this returns. */
    public static JournalFile create(Disk disk, Path file, long generation, ByteBuffer buffer) throws IOException {
        JournalFile journal = new JournalFile(disk.openToWrite(file), buffer);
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
            buffer.clear().position(JournalFormatV1.FRAME_HEAD_BYTES);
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

    /** Writes the entries that are only in memory. */
    public void writeFrame() throws IOException {
        if (hasFrame) {
            hasFrame = false;
            int entriesStart = JournalFormatV1.FRAME_HEAD_BYTES;
            ByteBuffer entries = buffer.slice(entriesStart, buffer.position() - entriesStart);
            buffer.putInt(0, entries.remaining())
                    .putInt(JournalFormatV1.FRAME_CRC, JournalFormatV2.crc(generation, entries));
            writeBuffer();
        }
    }

    private void writeBuffer() throws IOException {
        buffer.flip();
        while (buffer.hasRemaining()) {
            size += channel.write(buffer, size);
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
