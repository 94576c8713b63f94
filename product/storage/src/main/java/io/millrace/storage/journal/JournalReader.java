package io.millrace.storage.journal;

import io.millrace.storage.disk.DirectIo;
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
 * Reads the entries of journal files. A crash tears only the last frames, which were never acknowledged. So an invalid frame ends a file, unless
 * its version allows to find valid ones behind it. Used by one thread.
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

    /** @param salt what the checksum of a frame covers before its entries */
    private record Head(long generation, OptionalLong salt, boolean isPadded) {
        int crc(ByteBuffer entries) {
            return salt.isPresent() ? JournalFormatV2.crc(salt.getAsLong(), entries) : Crc32c.of(entries);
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

    /**
     * Reads nothing from a file without a valid head.
     *
     * @return number of invalid bytes before valid frames
     */
    public long read(Path file, Sink sink) throws IOException {
        try (FileChannel channel = disk.openToRead(file)) {
            Head head = head(channel);
            if (head == null) {
                return 0;
            }
            window = (window.capacity() == 0 ? ByteBuffer.allocate(WINDOW_BYTES) : window).limit(0);
            windowStart = 0;
            long size = channel.size();
            long skipped = 0;
            long validEnd = head.taken(JournalFormatV1.HEAD_BYTES);
            for (long at = validEnd; at < size; ) {
                ByteBuffer entries = frame(channel, at, head);
                if (entries.hasRemaining()) {
                    skipped += at - validEnd;
                    at += head.taken(JournalFormatV1.FRAME_HEAD_BYTES + entries.remaining());
                    validEnd = at;
                } else {
                    at = head.isPadded() ? at + DirectIo.BLOCK_BYTES : size;
                }
                while (entries.hasRemaining()) {
                    sink.take(entry(entries));
                }
            }
            return skipped;
        }
    }

    private static @Nullable Head head(FileChannel channel) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(JournalFormatV3.HEAD_BYTES);
        var _ = Reads.fully(channel, head, 0); // the heads of earlier versions are shorter
        if (head.flip().limit() < JournalFormatV1.HEAD_BYTES) {
            return null;
        }
        long generation = JournalFormatV2.generation(head);
        if (JournalFormatV3.hasVersion(head)) {
            return JournalFormatV3.isHead(head)
                    ? new Head(generation, OptionalLong.of(JournalFormatV3.salt(head)), true)
                    : null;
        }
        if (JournalFormatV2.isHead(head)) {
            return new Head(generation, OptionalLong.of(generation), false);
        }
        return JournalFormatV1.isHead(head) ? new Head(generation, OptionalLong.empty(), false) : null;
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

    /** Returns bytes of the file. Those of the last call become invalid. None if the file ends within them. */
    private ByteBuffer bytes(FileChannel channel, long at, int count) throws IOException {
        if (at < windowStart || at + count > windowStart + window.limit()) {
            windowStart = at;
            window.clear();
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
