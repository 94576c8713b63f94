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
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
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
 * <p>The journal has the entries of thousands of logs in turn. They are collected first, so that one read serves all adjacent entries of a log.
 *
 * <p>An older copy of a log with records that were truncated since gets no entries. Its end would match the leader's log, and hide them.
 */
final class SegmentRestore implements AutoCloseable {
    /** It collects as many bytes as so many files of the journal hold. */
    private static final int COLLECTED_FILES_MAX = 4;

    /** Limits the heap for the objects of very small entries. */
    private static final int COLLECTED_ENTRIES_MAX = 1 << 16;

    private final Volume volume;
    private final Disk disk;
    private final JournalReplay.Logs logs;
    private final Map<TopicIdPartition, Log> seen = new LinkedHashMap<>();
    private final Set<Path> restored = new LinkedHashSet<>();

    /** The open segment of each log, the least recently used first. */
    private final SequencedMap<Log, FileChannel> open = new LinkedHashMap<>(16, 0.75f, true);

    /** The bytes of the entries that the logs have collected. */
    private final ByteBuffer collected;

    private int collectedEntries;
    private ByteBuffer present = ByteBuffer.allocate(0);

    /** A log that has entries. */
    private static final class Log {
        private final boolean isInDirectory;
        private final long settledTo;
        private final long settledSegment;
        private final List<JournalEntry> entries = new ArrayList<>();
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

    /** @param entryBytes the sizes of all entries of the journal */
    SegmentRestore(Volume volume, JournalReplay.Logs logs, IntSummaryStatistics entryBytes) {
        long bytesMax =
                Math.max((long) COLLECTED_FILES_MAX * volume.config().journal().fileBytes(), entryBytes.getMax());
        this.collected = ByteBuffer.allocate(Math.toIntExact(Math.min(entryBytes.getSum(), bytesMax)));
        this.volume = volume;
        this.disk = volume.disk();
        this.logs = logs;
    }

    /** The entry is in its segment after {@link #finish} at the latest. */
    void restore(JournalEntry entry) throws IOException {
        Log log = seen.computeIfAbsent(
                entry.partition(), id -> new Log(volume.has(id), logs.settledTo(id), logs.settledSegment(id)));
        // A truncation continues in a new segment. This keeps its records away also if the discard is damaged.
        if (!log.isInDirectory || entry.segmentBaseOffset() < log.settledSegment) {
            return;
        }
        log.endOffset = Math.max(log.endOffset, entry.endOffset());
        if (entry.endOffset() > log.settledTo && !log.isOlderCopy) {
            collect(log, entry);
        }
    }

    private void collect(Log log, JournalEntry entry) throws IOException {
        int bytes = entry.bytes().remaining();
        if (bytes > collected.remaining() || collectedEntries == COLLECTED_ENTRIES_MAX) {
            restoreCollected();
        }
        ByteBuffer copy = collected.slice(collected.position(), bytes);
        collected.put(entry.bytes().duplicate());
        collectedEntries++;
        log.entries.add(new JournalEntry(
                entry.partition(), entry.segmentBaseOffset(), entry.position(), entry.endOffset(), copy));
    }

    private void restoreCollected() throws IOException {
        for (Log log : seen.values()) {
            int from = 0;
            while (from < log.entries.size() && !log.isOlderCopy) {
                int to = endOfAdjacent(log.entries, from);
                restoreAdjacent(log, log.entries.subList(from, to));
                from = to;
            }
            log.entries.clear();
        }
        collected.clear();
        collectedEntries = 0;
    }

    /** Returns the index of the first entry that one read cannot cover together with that at {@code from}. */
    private static int endOfAdjacent(List<JournalEntry> entries, int from) {
        JournalEntry first = entries.get(from);
        int to = from + 1;
        while (to < entries.size()
                && entries.get(to).segmentBaseOffset() == first.segmentBaseOffset()
                && entries.get(to).position() == end(entries.get(to - 1))
                && end(entries.get(to)) - first.position() <= JournalFile.ENTRY_BYTES_MAX) {
            to++;
        }
        return to;
    }

    private static long end(JournalEntry entry) {
        return (long) entry.position() + entry.bytes().remaining();
    }

    private void restoreAdjacent(Log log, List<JournalEntry> entries) throws IOException {
        JournalEntry first = entries.getFirst();
        FileChannel segment = segmentOf(log, first);
        if (segment == null) {
            return;
        }
        read(segment, first.position(), (int) (end(entries.getLast()) - first.position()));
        for (JournalEntry entry : entries) {
            ByteBuffer bytes = entry.bytes().slice();
            ByteBuffer found = present.slice(present.position(), Math.min(bytes.remaining(), present.remaining()));
            present.position(present.position() + found.remaining());
            log.isOlderCopy |= startsWithOtherBatch(found, entry);
            if (!log.isOlderCopy && !found.equals(bytes)) {
                while (bytes.hasRemaining()) {
                    segment.write(bytes, (long) entry.position() + bytes.position());
                }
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

    /** Reads the bytes in the place of entries. They mostly equal the entries if only the process ended, not the machine. */
    private void read(FileChannel segment, int position, int bytes) throws IOException {
        if (present.capacity() < bytes) {
            present = ByteBuffer.allocate(Math.max(bytes, JournalFile.ENTRY_BYTES_MAX));
        }
        var _ = Reads.fully(segment, present.clear().limit(bytes), position); // the file may end earlier
        present.flip();
    }

    /** A lost sector has zeros, and a flipped bit changes one field. A batch of another leader differs in epoch and checksum. */
    private static boolean startsWithOtherBatch(ByteBuffer present, JournalEntry entry) {
        ByteBuffer own = entry.bytes().slice();
        return present.remaining() >= RecordBatchFormat.HEADER_SIZE
                && present.get(RecordBatchFormat.MAGIC) == own.get(RecordBatchFormat.MAGIC)
                && RecordBatchFormat.baseOffset(present, 0) == RecordBatchFormat.baseOffset(own, 0)
                && RecordBatchFormat.leaderEpoch(present, 0) != RecordBatchFormat.leaderEpoch(own, 0)
                && RecordBatchFormat.crc(present, 0) != RecordBatchFormat.crc(own, 0);
    }

    /** Tells the logs where their entries end, and returns the segments that have to be flushed. */
    List<Path> finish() throws IOException {
        restoreCollected();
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
