package io.millrace.storage.flush;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.journal.JournalEntry;
import io.millrace.storage.journal.JournalReader;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the entries of the journal back to the logs after a crash. Entries before a log's recovery point are ignored. So <b>compaction may
 * move bytes of a segment only before the recovery point in the checkpoint on disk</b>. If the checkpoint is lost, the file {@code
 * cleaner-checkpoint} protects compacted segments. Entries of missing segments are ignored too: a segment's name is durable before the journal
 * has anything of it, so the segment was deleted.
 *
 * <p>The journal's files are deleted by {@link #finish}, after the logs are flushed. A repeated replay has the same result.
 */
public final class JournalReplay {
    private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);
    private static final String SUFFIX = ".journal";

    private final Disk disk;
    private final Path journal;
    private final ToLongFunction<TopicIdPartition> settledTo;
    private final Function<TopicIdPartition, Path> pathOf;

    private final Set<Path> restored = new LinkedHashSet<>();
    private final List<Long> generations;

    /**
     * Finds the journal's files.
     *
     * @param settledTo returns the offset up to which a log was on disk; compaction may have moved records before it
     * @param pathOf returns the directory of a log
     */
    public JournalReplay(
            Disk disk,
            Path journal,
            ToLongFunction<TopicIdPartition> settledTo,
            Function<TopicIdPartition, Path> pathOf)
            throws IOException {
        this.disk = disk;
        this.journal = journal;
        this.settledTo = settledTo;
        this.pathOf = pathOf;
        this.generations = List.copyOf(SegmentName.offsetsOf(disk.list(journal), SUFFIX));
    }

    static Path pathOf(Path journal, long generation) {
        return SegmentName.path(journal, generation, SUFFIX);
    }

    /** Returns the number of the newest file, 0 without one. */
    public long generation() {
        return generations.isEmpty() ? 0 : generations.getLast();
    }

    /**
     * Writes all entries back.
     *
     * @param accepted is told of each entry, and returns whether its log is in the log directory
     */
    public void run(Predicate<JournalEntry> accepted) throws IOException {
        for (long generation : generations) {
            JournalReader.read(disk, pathOf(journal, generation), entry -> {
                if (accepted.test(entry)) {
                    restore(entry);
                }
            });
        }
    }

    private void restore(JournalEntry entry) throws IOException {
        Path log = pathOf.apply(entry.partition());
        Path file = SegmentName.path(log, entry.segmentBaseOffset(), SegmentName.LOG);
        if (entry.endOffset() <= settledTo.applyAsLong(entry.partition()) || !disk.exists(file)) {

            return;
        }
        if (!contains(file, entry)) {
            try (FileChannel channel = disk.openToWrite(file)) {
                channel.position(entry.position());
                Utils.writeFully(channel, entry.bytes().duplicate());
            }
        }
        restored.add(file);
    }

    /** Whether the file has the entry's bytes already. It mostly does if only the process ended, not the machine. */
    private boolean contains(Path file, JournalEntry entry) throws IOException {
        try (FileChannel channel = disk.openToRead(file)) {
            ByteBuffer present = ByteBuffer.allocate(entry.bytes().remaining());
            return Reads.fully(channel, present, entry.position())
                    && present.flip().equals(entry.bytes());
        }
    }

    /** Flushes the restored entries, and deletes the journal's files. */
    public void finish() throws IOException {
        for (Path file : restored) {
            flush(file);
        }
        for (long generation : generations) {
            disk.delete(pathOf(journal, generation));
        }
        if (!generations.isEmpty()) {
            disk.syncDirectory(journal);
        }
    }

    private void flush(Path file) throws IOException {
        try (FileChannel channel = disk.openToRead(file)) {
            channel.force(false);
        } catch (NoSuchFileException e) {
            LOG.debug("{} was deleted before it was flushed", file, e);
        }
    }
}
