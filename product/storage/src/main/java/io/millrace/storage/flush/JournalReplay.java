package io.millrace.storage.flush;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.PatientDisk;
import io.millrace.storage.journal.JournalReader;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the entries of the journal back to the logs after a crash. Discarded entries and those before a log's recovery point are ignored. So
 * <b>compaction may move bytes of a segment only before the recovery point in the checkpoint on disk</b>. If the checkpoint is lost, the file {@code
 * cleaner-checkpoint} protects compacted segments.
 *
 * <p>The journal's files are deleted by {@link #finish}, after the logs are flushed. A repeated replay has the same result.
 */
public final class JournalReplay {
    private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);
    private static final String SUFFIX = ".journal";

    private final Volume volume;
    private final Disk disk;
    private final Logs logs;

    /** In the order of their entries. */
    private final List<FoundFile> files = new ArrayList<>();

    private List<Path> restored = List.of();

    private record FoundFile(Path path, long generation) {}

    /** The logs of the directory. */
    public interface Logs {
        /** Is told where the entries of a log end. */
        void journaled(TopicIdPartition log, long endOffset);

        /** Returns the offset up to which a log was on disk. Compaction may have moved records before it. */
        long settledTo(TopicIdPartition log);

        /** Returns the base offset of the segment with a log's recovery point. */
        long settledSegment(TopicIdPartition log);

        /** Whether a log's directory has records before its recovery point that were truncated since. Several threads call this at once. */
        boolean hasReturnedRecords(TopicIdPartition log) throws IOException;
    }

    /** Finds the journal's files. */
    public JournalReplay(Volume volume, Logs logs) throws IOException {
        this.volume = volume;
        this.disk = volume.disk();
        this.logs = logs;
        var reader = new JournalReader(disk);
        for (long name : SegmentName.offsetsOf(disk.list(volume.journal()), SUFFIX)) {
            Path path = pathOf(volume.journal(), name);
            OptionalLong generation = reader.generation(path);
            if (generation.isEmpty()) {
                LOG.warn(
                        "{} has no valid head, and is ignored. A crash has interrupted its creation, or the disk has damaged it",
                        path);
            }
            files.add(new FoundFile(path, Math.max(name, generation.orElse(name))));
        }
        files.sort(Comparator.comparingLong(FoundFile::generation));
    }

    /** A file is named after its first generation. */
    static Path pathOf(Path journal, long generation) {
        return SegmentName.path(journal, generation, SUFFIX);
    }

    /** Returns the highest generation, 0 without a file. */
    public long generation() {
        return files.isEmpty() ? 0 : files.getLast().generation();
    }

    /** Writes all entries back. */
    public void run() throws IOException {
        Map<TopicIdPartition, Integer> discards = new HashMap<>();
        var entryBytes = new IntSummaryStatistics();
        var reader = new JournalReader(disk);
        for (FoundFile file : files) {
            long invalidBytes = reader.read(file.path(), entry -> {
                entryBytes.accept(entry.bytes().remaining());
                if (entry.isDiscard()) {
                    discards.merge(entry.partition(), 1, Integer::sum);
                }
            });
            if (invalidBytes > 0) {
                LOG.warn(
                        "Skipping {} invalid bytes in {}. Unless a crash has interrupted their write, logs may lack records. See: millrace doctor",
                        invalidBytes,
                        file.path());
            }
        }
        var segments = new SegmentRestore(volume, logs, entryBytes);
        JournalReader.Sink restore = entry -> {
            if (entry.isDiscard()) {
                discards.computeIfPresent(entry.partition(), (_, left) -> left == 1 ? null : left - 1);
            } else if (!discards.containsKey(entry.partition())) {
                segments.restore(entry);
            }
        };
        for (FoundFile file : files) {
            var _ = reader.read(file.path(), restore);
        }
        restored = segments.finish();
    }

    /** Flushes the restored entries, and deletes the journal's files in the order that {@link SpareFiles} explains. */
    public void finish() throws IOException {
        // A killed process may have emptied a file in the page cache only.
        ParallelFlush.forEach(files, file -> flush(file.path()), ParallelFlush.THREADS_MAX, volume.helpers());
        ParallelFlush.forEach(restored, this::flush, ParallelFlush.THREADS_MAX, volume.helpers());
        for (FoundFile file : files) {
            disk.delete(file.path());
            disk.syncDirectory(volume.journal());
        }
    }

    private void flush(Path file) throws IOException {
        try (FileChannel channel = new PatientDisk(disk).openToRead(file)) {
            channel.force(false);
        } catch (NoSuchFileException e) {
            LOG.debug("{} was deleted before it was flushed", file, e);
        }
    }
}
