package io.millrace.storage.flush;

import io.millrace.protocol.RecordBatchFormat;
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
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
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
 * <p>An older copy of a log with records that were truncated since gets no entries. Its end would match the leader's log, and hide them.
 *
 * <p>The journal's files are deleted by {@link #finish}, after the logs are flushed. A repeated replay has the same result.
 */
public final class JournalReplay {
    private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);
    private static final String SUFFIX = ".journal";

    private final Disk disk;
    private final Path journal;
    private final Logs logs;
    private final Function<TopicIdPartition, Path> pathOf;

    private final Set<Path> restored = new LinkedHashSet<>();
    private final List<Long> generations;

    /** The logs that have come up so far, and whether their files are an older copy. */
    private final Map<TopicIdPartition, Boolean> isOlderCopy = new HashMap<>();

    /** The logs of the directory. */
    public interface Logs {
        /** Is told of each entry, and returns whether its log is in the log directory. */
        boolean journaled(JournalEntry entry);

        /** Returns the offset up to which a log was on disk. Compaction may have moved records before it. */
        long settledTo(TopicIdPartition log);

        /** Whether a log's directory has records before its recovery point that were truncated since. */
        boolean hasReturnedRecords(TopicIdPartition log) throws IOException;
    }

    /**
     * Finds the journal's files.
     *
     * @param pathOf returns the directory of a log
     */
    public JournalReplay(Disk disk, Path journal, Logs logs, Function<TopicIdPartition, Path> pathOf)
            throws IOException {
        this.disk = disk;
        this.journal = journal;
        this.logs = logs;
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

    /** Writes all entries back. */
    public void run() throws IOException {
        for (long generation : generations) {
            JournalReader.read(disk, pathOf(journal, generation), entry -> {
                if (logs.journaled(entry)) {
                    restore(entry);
                }
            });
        }
    }

    private void restore(JournalEntry entry) throws IOException {
        Path log = pathOf.apply(entry.partition());
        Path file = SegmentName.path(log, entry.segmentBaseOffset(), SegmentName.LOG);
        if (entry.endOffset() <= logs.settledTo(entry.partition()) || !disk.exists(file)) {

            return;
        }
        if (!isOlderCopy.containsKey(entry.partition())) {
            isOlderCopy.put(entry.partition(), logs.hasReturnedRecords(entry.partition()));
        }
        ByteBuffer present = read(file, entry);
        if (isOlderCopy.merge(entry.partition(), startsWithOtherBatch(present, entry), Boolean::logicalOr)) {
            return;
        }
        if (!present.equals(entry.bytes())) {
            try (FileChannel channel = disk.openToWrite(file)) {
                channel.position(entry.position());
                Utils.writeFully(channel, entry.bytes().duplicate());
            }
        }
        restored.add(file);
    }

    /** Returns the bytes in the place of an entry. They mostly equal it if only the process ended, not the machine. */
    private ByteBuffer read(Path file, JournalEntry entry) throws IOException {
        try (FileChannel channel = disk.openToRead(file)) {
            ByteBuffer present = ByteBuffer.allocate(entry.bytes().remaining());
            var _ = Reads.fully(channel, present, entry.position()); // the file may end earlier
            return present.flip();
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
