package io.millrace.storage.journal;

import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.DirectIo;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.Reads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Writes a journal file, with direct I/O if the file system has it. An entry is durable when the {@link #force} after it has returned.
 * Used by one thread.
 *
 * <p>Overwriting a file is much faster than extending it: a flush of new bytes waits until the file system has committed its metadata, and the
 * data of other files before. So files are filled with zeros before they are used, and are used again.
 */
public final class JournalFile implements AutoCloseable {
    /** An entry's bytes may be up to this many. */
    public static final int ENTRY_BYTES_MAX = 256 << 10;

    private static final int FRAME_BYTES_MAX = 512 << 10;
    private static final int NAME_BYTES_MAX = 1 << 10;
    private static final byte[] ZEROS = new byte[DirectIo.BLOCK_BYTES];

    private final FileChannel channel;
    private final long salt;

    /** The frame that is being filled. */
    private final ByteBuffer buffer;

    private boolean hasFrame;
    private long size = JournalFormatV3.padded(JournalFormatV3.HEAD_BYTES);

    private JournalFile(FileChannel channel, long salt, ByteBuffer buffer) {
        this.channel = channel;
        this.salt = salt;
        this.buffer = buffer;
    }

    /** Allocates a buffer for {@link #open}, which all files of a journal can use one after the other. */
    public static ByteBuffer buffer() {
        return DirectIo.alignedBuffer(FRAME_BYTES_MAX + NAME_BYTES_MAX + ENTRY_BYTES_MAX);
    }

    /**
     * Removes all entries of a file durably, by giving it another generation. Creates a missing file, whose name the caller makes durable.
     *
     * @param generation higher than any that the file has had
     * @param bytes a shorter file is extended to this size with zeros
     * @param aligned a buffer from {@link DirectIo#alignedBuffer}. Its size is that of the writes
     * @return the size of the file
     */
    public static long empty(Disk disk, Path file, long generation, long bytes, ByteBuffer aligned) throws IOException {
        try (FileChannel channel = disk.openToWriteUncached(file)) {
            long size = channel.size();
            aligned.clear()
                    .put(JournalFormatV3.head(
                            generation, ThreadLocalRandom.current().nextLong()));
            size = Math.max(size, write(channel, padded(aligned), 0));
            while (size < bytes) {
                aligned.clear();
                while (aligned.hasRemaining() && size + aligned.position() < bytes) {
                    aligned.put(ZEROS);
                }
                size += write(channel, aligned, size);
            }
            force(channel);
            return size;
        }
    }

    /** Opens a file for entries, after {@link #empty}. */
    public static JournalFile open(Disk disk, Path file, ByteBuffer buffer) throws IOException {
        FileChannel channel = disk.openToWriteUncached(file);
        try {
            buffer.clear().limit(JournalFormatV3.padded(JournalFormatV3.HEAD_BYTES));
            if (!Reads.fully(channel, buffer, 0) || !JournalFormatV3.isHead(buffer)) {
                throw new CorruptFileException(file, "it has lost the head that was just written");
            }
            return new JournalFile(channel, JournalFormatV3.salt(buffer), buffer);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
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

    /** Adds an entry that discards all earlier ones of a log. */
    public void discard(TopicIdPartition log) throws IOException {
        add(new JournalEntry(log, -1, JournalFormatV3.DISCARD_POSITION, -1, ByteBuffer.allocate(0)), 0, (_, _) -> {});
    }

    /** Writes the entries that are only in memory. */
    public void writeFrame() throws IOException {
        if (hasFrame) {
            hasFrame = false;
            int entriesStart = JournalFormatV1.FRAME_HEAD_BYTES;
            ByteBuffer entries = buffer.slice(entriesStart, buffer.position() - entriesStart);
            buffer.putInt(0, entries.remaining()).putInt(JournalFormatV1.FRAME_CRC, JournalFormatV2.crc(salt, entries));
            size += write(channel, padded(buffer), size);
        }
    }

    private static ByteBuffer padded(ByteBuffer filled) {
        return filled.put(ZEROS, 0, JournalFormatV3.padded(filled.position()) - filled.position());
    }

    /** Writes the bytes before a buffer's position, and returns their number. */
    private static int write(FileChannel channel, ByteBuffer filled, long at) throws IOException {
        filled.flip();
        while (filled.hasRemaining()) {
            channel.write(filled, at + filled.position());
        }
        return filled.limit();
    }

    /** Makes all entries durable. */
    public void force() throws IOException {
        writeFrame();
        force(channel);
    }

    /** A failed flush counts as a failure of the disk, whatever the reason: the contents of the file are unknown after it. */
    private static void force(FileChannel channel) throws IOException {
        try {
            channel.force(false);
        } catch (IOException e) {
            throw new IOException("a flush of the journal has failed", e);
        }
    }

    /** Position of the next frame. */
    public long size() {
        return size;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
