package io.millrace.storage.flush;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.journal.JournalEntry;
import io.millrace.storage.journal.JournalFile;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * Writes entries of the journal into the segments that lack them. Entries of missing segments are ignored: a segment's name is durable before
 * the journal has anything of it, so the segment was deleted. Used by the thread that opens the log directory.
 *
 * <p>An older copy of a log with records that were truncated since gets no entries. Its end would match the leader's log, and hide them.
 */
final class SegmentRestore implements AutoCloseable {
    private final Volume volume;
    private final Disk disk;
    private final JournalReplay.Logs logs;
    private final Map<TopicIdPartition, Log> seen = new LinkedHashMap<>();
    private final Set<Path> restored = new LinkedHashSet<>();

    /** The open segment of each log, the least recently used first. */
    private final SequencedMap<Log, FileChannel> open = new LinkedHashMap<>(16, 0.75f, true);

    private ByteBuffer present = ByteBuffer.allocate(0);

    /** A log that has entries. */
    private static final class Log {
        private final boolean isInDirectory;
        private final long settledTo;
        private final long settledSegment;
        private long endOffset = -1;

        /** The segment of the last entry. */
        private long baseOffset = -1;

        /** Null if that segment is missing. */
        private @Nullable Path file;

        private boolean isCompared;
        private boolean isOlderCopy;

        Log(boolean isInDirectory, long settledTo, long settledSegment) {
            this.isInDirectory = isInDirectory;
            this.settledTo = settledTo;
            this.settledSegment = settledSegment;
        }
    }

    SegmentRestore(Volume volume, JournalReplay.Logs logs) {
        this.volume = volume;
        this.disk = volume.disk();
        this.logs = logs;
    }

    void restore(JournalEntry entry) throws IOException {
        Log log = seen.computeIfAbsent(
                entry.partition(), id -> new Log(volume.has(id), logs.settledTo(id), logs.settledSegment(id)));
        // A truncation continues in a new segment. This keeps its records away also if the discard is damaged.
        if (!log.isInDirectory || entry.segmentBaseOffset() < log.settledSegment) {
            return;
        }
        log.endOffset = Math.max(log.endOffset, entry.endOffset());
        FileChannel segment = entry.endOffset() > log.settledTo && !log.isOlderCopy ? segmentOf(log, entry) : null;
        if (segment == null) {
            return;
        }
        read(segment, entry);
        log.isOlderCopy |= startsWithOtherBatch(entry);
        if (!log.isOlderCopy && !present.equals(entry.bytes())) {
            ByteBuffer bytes = entry.bytes().slice();
            while (bytes.hasRemaining()) {
                segment.write(bytes, (long) entry.position() + bytes.position());
            }
        }
    }

    private @Nullable FileChannel segmentOf(Log log, JournalEntry entry) throws IOException {
        if (log.baseOffset != entry.segmentBaseOffset()) {
            close(open.remove(log));
            log.baseOffset = entry.segmentBaseOffset();
            Path file = SegmentName.path(volume.pathOf(entry.partition()), log.baseOffset, SegmentName.LOG);
            log.file = disk.exists(file) ? file : null;
        }
        Path file = log.file;
        FileChannel channel = open.get(log);
        if (file == null || channel != null) {
            return channel;
        }
        if (!log.isCompared) {
            log.isCompared = true;
            log.isOlderCopy = logs.hasReturnedRecords(entry.partition());
        }
        if (open.size() >= volume.config().openFiles().forAppendsMax()) {
            close(open.pollFirstEntry().getValue());
        }
        channel = disk.openToWrite(file);
        open.put(log, channel);
        restored.add(file);
        return channel;
    }

    /** Reads the bytes in the place of an entry. They mostly equal it if only the process ended, not the machine. */
    private void read(FileChannel segment, JournalEntry entry) throws IOException {
        int bytes = entry.bytes().remaining();
        if (present.capacity() < bytes) {
            present = ByteBuffer.allocate(Math.max(bytes, JournalFile.ENTRY_BYTES_MAX));
        }
        var _ = Reads.fully(segment, present.clear().limit(bytes), entry.position()); // the file may end earlier
        present.flip();
    }

    /** A lost sector has zeros, and a flipped bit changes one field. A batch of another leader differs in epoch and checksum. */
    private boolean startsWithOtherBatch(JournalEntry entry) {
        ByteBuffer own = entry.bytes().slice();
        return present.remaining() >= RecordBatchFormat.HEADER_SIZE
                && present.get(RecordBatchFormat.MAGIC) == own.get(RecordBatchFormat.MAGIC)
                && RecordBatchFormat.baseOffset(present, 0) == RecordBatchFormat.baseOffset(own, 0)
                && RecordBatchFormat.leaderEpoch(present, 0) != RecordBatchFormat.leaderEpoch(own, 0)
                && RecordBatchFormat.crc(present, 0) != RecordBatchFormat.crc(own, 0);
    }

    /** Tells the logs where their entries end, and returns the segments that have to be flushed. */
    List<Path> finish() {
        seen.forEach((id, log) -> {
            if (log.endOffset >= 0) {
                logs.journaled(id, log.endOffset);
            }
        });
        return List.copyOf(restored);
    }

    @Override
    public void close() throws IOException {
        while (!open.isEmpty()) {
            close(open.pollFirstEntry().getValue());
        }
    }

    private static void close(@Nullable FileChannel channel) throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
