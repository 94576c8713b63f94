package io.millrace.storage.segment;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/** Writes a compacted segment and its indexes beside the segments that it will replace. Used by one thread. */
public final class CleanedSegment {
    /** Suffixes of its files. The transaction index exists only if it has entries. */
    public static final List<String> SUFFIXES =
            List.of(SegmentName.LOG, SegmentName.OFFSET_INDEX, SegmentName.TIME_INDEX, SegmentName.TXN_INDEX);

    private static final int BUFFER_BYTES = 256 * 1024;

    private final OpenFiles files;
    private final Disk disk;
    private final Path directory;
    private final long baseOffset;
    private final int indexIntervalBytes;
    private final SegmentIndexes indexes;
    private final FileChannel channel;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private int size;

    /** Creates the files. Those of an earlier attempt are overwritten. */
    public CleanedSegment(OpenFiles files, Path directory, long baseOffset, int indexIntervalBytes) throws IOException {
        this.files = files;
        this.disk = files.disk();
        this.directory = directory;
        this.baseOffset = baseOffset;
        this.indexIntervalBytes = indexIntervalBytes;
        this.indexes = new SegmentIndexes(files, directory, baseOffset, SegmentName.CLEANED);
        this.channel = disk.openToWrite(file(directory, baseOffset, SegmentName.LOG));
        channel.truncate(0);
        indexes.startEmpty();
        indexes.createFiles(disk);
        disk.delete(file(directory, baseOffset, SegmentName.TXN_INDEX));
    }

    /** Returns the path of one of its files until {@link Segment#replaceOriginal}. */
    public static Path file(Path directory, long baseOffset, String suffix) {
        return SegmentName.path(directory, baseOffset, suffix + SegmentName.CLEANED);
    }

    public int sizeInBytes() {
        return size;
    }

    /** Appends a complete batch, which lies from position 0 to the buffer's limit. */
    public void append(ByteBuffer batch) throws IOException {
        indexes.add(
                size,
                batch.limit(),
                RecordBatchFormat.lastOffset(batch, 0),
                RecordBatchFormat.recordCount(batch, 0) == 0
                        ? SegmentIndexes.NO_TIMESTAMP
                        : RecordBatchFormat.maxTimestamp(batch, 0),
                indexIntervalBytes);
        size += batch.limit();
        if (buffer.remaining() < batch.limit()) {
            writeBuffered();
        }
        if (batch.limit() > buffer.capacity()) {
            write(batch.duplicate().position(0));
        } else {
            buffer.put(batch.duplicate().position(0));
        }
    }

    private void writeBuffered() throws IOException {
        write(buffer.flip());
        buffer.clear();
    }

    private void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /**
     * Flushes the files. The caller makes their names durable with {@link Disk#syncDirectory}.
     *
     * @param aborted the transactions whose abort markers are in this segment, in the order of the markers
     */
    public Segment finish(List<AbortedTransaction> aborted) throws IOException {
        writeBuffered();
        channel.force(true);
        channel.close();
        indexes.addTimeEntry();
        indexes.writeTails(disk);
        indexes.force(disk);
        return new Segment(files, directory, indexes, transactions(aborted), baseOffset, size, indexIntervalBytes);
    }

    private TransactionIndex transactions(List<AbortedTransaction> aborted) throws IOException {
        TransactionIndex index = new TransactionIndex(files.file(file(directory, baseOffset, SegmentName.TXN_INDEX)));
        for (AbortedTransaction transaction : aborted) {
            index.add(disk, transaction);
        }
        index.force();
        index.close();
        return index;
    }

    /** Closes and deletes the files. */
    public void discard() throws IOException {
        channel.close();
        discard(disk, directory, baseOffset);
    }

    /** Deletes the files of a compaction that did not finish. */
    public static void discard(Disk disk, Path directory, long baseOffset) throws IOException {
        for (String suffix : SUFFIXES) {
            disk.delete(file(directory, baseOffset, suffix));
        }
    }
}
