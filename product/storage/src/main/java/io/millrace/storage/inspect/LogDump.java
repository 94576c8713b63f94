package io.millrace.storage.inspect;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.LeaderEpochs;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.EntryCursor;
import io.millrace.storage.segment.PreallocatedTail;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Utils;

/** Reports the contents of a log's files, one file after the other. */
public final class LogDump {
    private final Disk disk;
    private final Selection selection;
    private final Consumer<LogItem> output;

    /**
     * Selects batches.
     *
     * @param records whether to include the records, not only the headers
     * @param fromOffset excludes batches that end before this offset
     * @param toOffset excludes batches that start behind this offset
     */
    public record Selection(boolean records, long fromOffset, long toOffset) {}

    LogDump(Disk disk, Selection selection, Consumer<LogItem> output) {
        this.disk = disk;
        this.selection = selection;
        this.output = output;
    }

    /** Reports all files of a log in the order of their names, so the indexes of a segment come before its batches. */
    void log(Path directory) throws IOException {
        List<String> names = disk.list(directory).stream().sorted().toList();
        for (String name : names) {
            try {
                file(directory.resolve(name));
            } catch (NoSuchFileException e) {
                // the file was deleted meanwhile
            }
        }
    }

    /** Reports one file. Ignores files that are not part of a log. */
    void file(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        if (hasSuffix(name, SegmentName.LOG)) {
            start(file);
            batches(file);
        } else if (hasSuffix(name, SegmentName.OFFSET_INDEX)) {
            entries(file, SegmentName.OFFSET_INDEX, EntryCursor.OFFSET_ENTRY, LogDump::offsetEntry);
        } else if (hasSuffix(name, SegmentName.TIME_INDEX)) {
            entries(file, SegmentName.TIME_INDEX, EntryCursor.TIME_ENTRY, LogDump::timeEntry);
        } else if (hasSuffix(name, SegmentName.TXN_INDEX)) {
            entries(file, SegmentName.TXN_INDEX, EntryCursor.TRANSACTION_ENTRY, LogDump::transactionEntry);
        } else if (hasSuffix(name, SegmentName.SNAPSHOT)) {
            start(file);
            snapshot(file);
        } else if (name.equals(LeaderEpochs.FILE)) {
            start(file);
            epochs(file);
        } else if (name.equals(PartitionMetadata.NAME)) {
            start(file);
            topicId(file);
        }
    }

    private static boolean hasSuffix(String name, String suffix) {
        return SegmentName.offsetOf(name, suffix).isPresent();
    }

    private void start(Path file) throws IOException {
        output.accept(new LogItem.File(file, disk.size(file)));
    }

    private void batches(Path file) throws IOException {
        try (FileChannel channel = disk.openToRead(file)) {
            int size = PreallocatedTail.writtenBytes(channel, 0);
            BatchCursor cursor = new BatchCursor(channel, 0, size, BatchCursor.SCAN_BYTES);
            while (cursor.next()) {
                if (cursor.lastOffset() >= selection.fromOffset() && cursor.baseOffset() <= selection.toOffset()) {
                    batch(cursor);
                }
            }
            if (cursor.position() < size) {
                problem(
                        file,
                        cursor.position(),
                        "the last " + (size - cursor.position()) + " bytes are not a complete batch");
            }
        }
    }

    void batch(BatchCursor cursor) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE);
        header.put(0, cursor.header(), cursor.headerIndex(), RecordBatchFormat.HEADER_SIZE);
        boolean intact = cursor.hasValidChecksum();
        output.accept(new LogItem.Batch(
                cursor.position(), header, intact, selection.records() && intact ? cursor.batch() : null));
    }

    /** Converts an index entry. */
    private interface Entry {
        LogItem read(EntryCursor cursor, long baseOffset);
    }

    private void entries(Path file, String suffix, int entrySize, Entry entry) throws IOException {
        start(file);
        OptionalLong base = SegmentName.offsetOf(String.valueOf(file.getFileName()), suffix);
        try (EntryCursor cursor = EntryCursor.open(disk, file, entrySize)) {
            while (cursor.next()) {
                output.accept(entry.read(cursor, base.orElse(0)));
            }
            if (cursor.remainder() != 0) {
                problem(file, cursor.position(), "the file ends within an entry");
            }
        }
    }

    private static LogItem offsetEntry(EntryCursor cursor, long base) {
        return new LogItem.OffsetEntry(base + cursor.intAt(0), cursor.intAt(4));
    }

    private static LogItem timeEntry(EntryCursor cursor, long base) {
        return new LogItem.TimeEntry(cursor.longAt(0), base + cursor.intAt(8));
    }

    /** The fields follow a version: producer id, first and last offset of the transaction, last stable offset. */
    private static LogItem transactionEntry(EntryCursor cursor, long base) {
        return new LogItem.AbortedTransaction(
                cursor.longAt(2), cursor.longAt(10), cursor.longAt(18), cursor.longAt(26));
    }

    private void snapshot(Path file) throws IOException {
        Optional<List<ProducerSnapshot.Entry>> entries = ProducerSnapshot.entries(CheckedFile.readAll(disk, file));
        if (entries.isEmpty()) {
            problem(file, -1, "the snapshot is damaged");
        }
        for (ProducerSnapshot.Entry entry : entries.orElse(List.of())) {
            output.accept(new LogItem.Producer(
                    entry.producerId(),
                    entry.epoch(),
                    entry.batch() == null ? -1 : entry.batch().lastSequence(),
                    entry.batch() == null ? -1 : entry.batch().lastOffset(),
                    entry.batch() == null ? 0 : entry.batch().offsetDelta(),
                    entry.timestampMs(),
                    entry.coordinatorEpoch(),
                    entry.transactionStart()));
        }
    }

    private void epochs(Path file) throws IOException {
        String text = Utils.utf8(CheckedFile.readAll(disk, file));
        Optional<LeaderEpochs> epochs = LeaderEpochs.ofText(text);
        if (epochs.isEmpty()) {
            problem(file, -1, "the leader epochs cannot be read");
        }
        epochs.orElse(LeaderEpochs.NONE)
                .starts()
                .forEach(start -> output.accept(new LogItem.EpochStart(start.epoch(), start.offset())));
    }

    private void topicId(Path file) throws IOException {
        Path directory = file.getParent();
        if (directory != null) {
            PartitionMetadata.read(disk, directory)
                    .ifPresentOrElse(
                            id -> output.accept(new LogItem.TopicId(id)),
                            () -> problem(file, -1, "the topic id cannot be read"));
        }
    }

    /** Reports the checkpoint of a log directory. */
    void checkpoint(Path file) throws IOException {
        if (!disk.exists(file)) {
            return;
        }
        start(file);
        try {
            Checkpoint.read(disk, file)
                    .forEach((log, point) -> output.accept(
                            new LogItem.Checkpointed(log, point.start().offset(), point.recoveryPoint())));
        } catch (CorruptFileException e) {
            problem(file, -1, "the checkpoint is damaged");
        }
    }

    private void problem(Path file, long position, String what) {
        output.accept(new LogItem.Finding(file, position, what));
    }
}
