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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Writes entries of the journal into the segments that lack them. Entries of missing segments are ignored: a segment's name is durable before
 * the journal has anything of it, so the segment was deleted. Used by the thread that opens the log directory.
 *
 * <p>The journal has the entries of thousands of logs in turn. They are collected first, so that one read serves all adjacent entries of a log.
 * Several logs are then restored in parallel, because after a loss of power each of those reads waits for the disk.
 *
 * <p>An older copy of a log with records that were truncated since gets no entries. Its end would match the leader's log, and hide them.
 */
final class SegmentRestore {
    /** It collects as many bytes as so many files of the journal hold. */
    private static final int COLLECTED_FILES_MAX = 4;

    /** Limits the heap for the objects of very small entries. */
    private static final int COLLECTED_ENTRIES_MAX = 1 << 16;

    private final Volume volume;
    private final Disk disk;
    private final JournalReplay.Logs logs;
    private final Map<TopicIdPartition, Log> seen = new LinkedHashMap<>();

    /** The bytes of the entries that the logs have collected. */
    private final ByteBuffer collected;

    private int collectedEntries;

    /** A log that has entries. One thread uses it at a time. */
    private static final class Log {
        private final boolean isInDirectory;
        private final long settledTo;
        private final long settledSegment;
        private final List<JournalEntry> entries = new ArrayList<>();
        private long endOffset = -1;

        /** The files of the segments that have entries, by their base offsets. Empty for a missing segment. */
        private final Map<Long, Optional<Path>> files = new LinkedHashMap<>();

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
        ParallelFlush.forEach(
                seen.values().stream().filter(log -> !log.entries.isEmpty()).toList(),
                this::restoreCollected,
                Math.min(ParallelFlush.THREADS_MAX, volume.config().openFiles().forAppendsMax()),
                volume.helpers());
        collected.clear();
        collectedEntries = 0;
    }

    private void restoreCollected(Log log) throws IOException {
        int from = 0;
        while (from < log.entries.size() && !log.isOlderCopy) {
            int to = endOfAdjacent(log.entries, from);
            restoreAdjacent(log, log.entries.subList(from, to));
            from = to;
        }
        log.entries.clear();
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
        Optional<Path> file = log.files.computeIfAbsent(
                first.segmentBaseOffset(),
                base -> Optional.of(SegmentName.path(volume.pathOf(first.partition()), base, SegmentName.LOG))
                        .filter(disk::exists));
        if (file.isEmpty()) {
            return;
        }
        if (!log.isCompared) {
            log.isCompared = true;
            log.isOlderCopy = logs.hasReturnedRecords(first.partition());
        }
        try (FileChannel segment = disk.openToWrite(file.get())) {
            writeMissing(log, entries, segment);
        }
    }

    /** The segment mostly has the entries already if only the process ended, not the machine. */
    private static void writeMissing(Log log, List<JournalEntry> adjacent, FileChannel segment) throws IOException {
        int position = adjacent.getFirst().position();
        ByteBuffer present = ByteBuffer.allocate((int) (end(adjacent.getLast()) - position));
        var _ = Reads.fully(segment, present, position); // the file may end earlier
        present.flip();
        for (JournalEntry entry : adjacent) {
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
        return seen.values().stream()
                .flatMap(log -> log.files.values().stream())
                .flatMap(Optional::stream)
                .toList();
    }
}
