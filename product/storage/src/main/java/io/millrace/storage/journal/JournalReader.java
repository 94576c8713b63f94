package io.millrace.storage.journal;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.Reads;
import io.millrace.system.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of journal files, up to the last valid frame of each. A frame after that was torn by a crash and never acknowledged.
 * Used by one thread.
 */
public final class JournalReader {
    /** Larger than any frame of any version. */
    private static final int WINDOW_BYTES = 1 << 20;

    private final Disk disk;

    /** A part of the file that is being read. Allocated for the first file. */
    private ByteBuffer window = ByteBuffer.allocate(0);

    private long windowStart;

    /** Receives the entries. Their bytes are valid only during the call. */
    public interface Sink {
        void take(JournalEntry entry) throws IOException;
    }

    private record Head(long generation, boolean checksGeneration, boolean isPadded) {
        int crc(ByteBuffer entries) {
            return checksGeneration ? JournalFormatV2.crc(generation, entries) : Crc32c.of(entries);
        }

        int taken(int bytes) {
            return isPadded ? JournalFormatV3.padded(bytes) : bytes;
        }
    }

    public JournalReader(Disk disk) {
        this.disk = disk;
    }

    /** Returns the generation in a file's head, which orders the files. Empty without a valid head. */
    public OptionalLong generation(Path file) throws IOException {
        try (FileChannel channel = disk.openToRead(file)) {
            Head head = head(channel);
            return head == null ? OptionalLong.empty() : OptionalLong.of(head.generation());
        }
    }

    /** Reads nothing from a file without a valid head. */
    public void read(Path file, Sink sink) throws IOException {
        try (FileChannel channel = disk.openToRead(file)) {
            Head head = head(channel);
            if (head == null) {
                return;
            }
            window = (window.capacity() == 0 ? ByteBuffer.allocate(WINDOW_BYTES) : window).limit(0);
            windowStart = 0;
            long at = head.taken(JournalFormatV1.HEAD_BYTES);
            ByteBuffer entries = frame(channel, at, head);
            while (entries.hasRemaining()) {
                at += head.taken(JournalFormatV1.FRAME_HEAD_BYTES + entries.remaining());
                while (entries.hasRemaining()) {
                    sink.take(entry(entries));
                }
                entries = frame(channel, at, head);
            }
        }
    }

    private static @Nullable Head head(FileChannel channel) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(JournalFormatV1.HEAD_BYTES);
        if (!Reads.fully(channel, head, 0)) {
            return null;
        }
        long generation = JournalFormatV2.generation(head);
        if (JournalFormatV3.isHead(head)) {
            return new Head(generation, true, true);
        }
        if (JournalFormatV2.isHead(head)) {
            return new Head(generation, true, false);
        }
        return JournalFormatV1.isHead(head) ? new Head(generation, false, false) : null;
    }

    /** Returns the entries of the frame at a position. None without a valid frame. */
    private ByteBuffer frame(FileChannel channel, long at, Head head) throws IOException {
        ByteBuffer frameHead = bytes(channel, at, JournalFormatV1.FRAME_HEAD_BYTES);
        int bytes = frameHead.hasRemaining() ? frameHead.getInt(0) : 0;
        if (bytes <= 0 || bytes > WINDOW_BYTES) {
            return ByteBuffer.allocate(0);
        }
        int crc = frameHead.getInt(JournalFormatV1.FRAME_CRC);
        ByteBuffer entries = bytes(channel, at + JournalFormatV1.FRAME_HEAD_BYTES, bytes);
        return head.crc(entries) == crc ? entries : ByteBuffer.allocate(0);
    }

    /** Returns bytes at or behind those of the last call, which become invalid. None if the file ends within them. */
    private ByteBuffer bytes(FileChannel channel, long at, int count) throws IOException {
        if (at + count > windowStart + window.limit()) {
            windowStart = at;
            window.clear();
            // The window is not filled up, so that an unreadable block behind the last frame does no harm.
            for (int read = 0; read >= 0 && window.position() < count; ) {
                read = channel.read(window, at + window.position());
            }
            window.flip();
        }
        return at + count > windowStart + window.limit()
                ? ByteBuffer.allocate(0)
                : window.slice((int) (at - windowStart), count);
    }

    private static JournalEntry entry(ByteBuffer from) {
        Uuid topicId = new Uuid(from.getLong(), from.getLong());
        int partition = from.getInt();
        long segmentBaseOffset = from.getLong();
        int position = from.getInt();
        long endOffset = from.getLong();
        byte[] name = new byte[from.getShort()];
        int bytes = from.getInt();
        from.get(name);
        ByteBuffer batches = from.slice(from.position(), bytes);
        from.position(from.position() + bytes);
        return new JournalEntry(
                new TopicIdPartition(topicId, partition, new String(name, StandardCharsets.UTF_8)),
                segmentBaseOffset,
                position,
                endOffset,
                batches);
    }
}
