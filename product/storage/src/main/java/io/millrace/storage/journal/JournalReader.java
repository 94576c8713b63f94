package io.millrace.storage.journal;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.Reads;
import io.millrace.system.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the entries of a journal file, up to the last valid frame. A frame after that was torn by a crash and never acknowledged. */
public final class JournalReader {
    private static final Logger LOG = LoggerFactory.getLogger(JournalReader.class);

    /** Receives the entries. Their bytes are valid only during the call. */
    public interface Sink {
        void take(JournalEntry entry) throws IOException;
    }

    /** Computes the checksum of a frame's entries. */
    private interface Checksum {
        int of(ByteBuffer entries);
    }

    private JournalReader() {}

    public static void read(Disk disk, Path file, Sink sink) throws IOException {
        try (FileChannel channel = disk.openToRead(file)) {
            Checksum checksum = checksum(channel);
            if (checksum == null) {
                LOG.warn("{} has no valid head, and is ignored: a crash interrupted its creation", file);
                return;
            }
            long size = channel.size();
            long at = JournalFormatV1.HEAD_BYTES;
            ByteBuffer entries = frame(channel, at, size, checksum);
            while (entries.hasRemaining()) {
                at += JournalFormatV1.FRAME_HEAD_BYTES + entries.remaining();
                while (entries.hasRemaining()) {
                    sink.take(entry(entries));
                }
                entries = frame(channel, at, size, checksum);
            }
        }
    }

    /** Returns null without a valid head. */
    private static @Nullable Checksum checksum(FileChannel channel) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(JournalFormatV1.HEAD_BYTES);
        if (!Reads.fully(channel, head, 0)) {
            return null;
        }
        if (JournalFormatV2.isHead(head)) {
            long generation = JournalFormatV2.generation(head);
            return entries -> JournalFormatV2.crc(generation, entries);
        }
        return JournalFormatV1.isHead(head) ? Crc32c::of : null;
    }

    /** Returns the entries of the frame at a position. None without a valid frame. */
    private static ByteBuffer frame(FileChannel channel, long at, long size, Checksum checksum) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(JournalFormatV1.FRAME_HEAD_BYTES);
        if (!Reads.fully(channel, head, at)) {
            return ByteBuffer.allocate(0);
        }
        int bytes = head.getInt(0);
        if (bytes <= 0 || bytes > size - at - JournalFormatV1.FRAME_HEAD_BYTES) {
            return ByteBuffer.allocate(0);
        }
        ByteBuffer entries = ByteBuffer.allocate(bytes);
        boolean complete = Reads.fully(channel, entries, at + JournalFormatV1.FRAME_HEAD_BYTES);
        entries.flip();
        return complete && checksum.of(entries) == head.getInt(JournalFormatV1.FRAME_CRC)
                ? entries
                : ByteBuffer.allocate(0);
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
