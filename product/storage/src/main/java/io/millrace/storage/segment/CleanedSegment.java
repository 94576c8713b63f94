package io.millrace.storage.segment;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.OpenFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.utils.Utils;

/** Writes a compacted or repaired segment and its indexes beside the segments that it will replace. Used by one thread. */
public final class CleanedSegment {
    /** Suffixes of its files. The transaction index exists only if it has entries. */
    public static final List<String> SUFFIXES =
            List.of(SegmentName.LOG, SegmentName.OFFSET_INDEX, SegmentName.TIME_INDEX, SegmentName.TXN_INDEX);

    /** The flushes of producers wait behind this in the disk's queue. */
    private static final int UNFLUSHED_BYTES_MAX = 2 << 20;

    private static final int BUFFER_BYTES = 256 * 1024;

    private final OpenFiles files;
    private final Disk disk;
    private final Path directory;
    private final long baseOffset;
    private final int indexIntervalBytes;
    private final SegmentIndexes indexes;
    private final FileChannel channel;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final OutputStream output = new BufferedOutput();
    private int unflushedBytes;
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

    /** Appends a complete batch, which lies in an array from position 0 to the buffer's limit. */
    public void append(ByteBuffer batch) throws IOException {
        int records = RecordBatchFormat.RECORDS;
        append(batch, out -> out.write(batch.array(), batch.arrayOffset() + records, batch.limit() - records));
    }

    /** Writes the bytes of a batch that follow its header. */
    public interface BatchBody {
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * Appends a batch of any size.
     *
     * @param header at index 0. The body may change it
     */
    public void append(ByteBuffer header, BatchBody body) throws IOException {
        if (buffer.remaining() < RecordBatchFormat.HEADER_SIZE) {
            writeBuffered();
        }
        int start = size;
        buffer.position(buffer.position() + RecordBatchFormat.HEADER_SIZE);
        size += RecordBatchFormat.HEADER_SIZE;
        body.writeTo(output);
        writeHeader(header.slice(0, RecordBatchFormat.HEADER_SIZE), start);
        indexes.add(
                start,
                size - start,
                RecordBatchFormat.lastOffset(header, 0),
                RecordBatchFormat.recordCount(header, 0) == 0
                        ? SegmentIndexes.NO_TIMESTAMP
                        : RecordBatchFormat.maxTimestamp(header, 0),
                indexIntervalBytes);
    }

    /** Appends bytes that no check takes for a batch or for preallocated space. They stand for damage that a repair has left. */
    public void appendInvalid(int bytes) throws IOException {
        byte[] invalid = new byte[Math.min(bytes, BUFFER_BYTES)];
        Arrays.fill(invalid, DamageFiller.UNREPAIRED);
        for (int left = bytes; left > 0; left -= invalid.length) {
            output.write(invalid, 0, Math.min(left, invalid.length));
        }
        indexes.indexNextBatch();
    }

    private void writeHeader(ByteBuffer header, int position) throws IOException {
        int bufferStart = size - buffer.position();
        if (position >= bufferStart) {
            buffer.put(position - bufferStart, header, 0, header.limit());
            return;
        }
        while (header.hasRemaining()) {
            channel.write(header, (long) position + header.position());
        }
    }

    private final class BufferedOutput extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int at, int length) throws IOException {
            int done = 0;
            while (done < length) {
                if (!buffer.hasRemaining()) {
                    writeBuffered();
                }
                int part = Math.min(length - done, buffer.remaining());
                buffer.put(bytes, at + done, part);
                size = Math.addExact(size, part);
                done += part;
            }
        }
    }

    private void writeBuffered() throws IOException {
        buffer.flip();
        unflushedBytes += buffer.remaining();
        Utils.writeFully(channel, buffer);
        if (unflushedBytes >= UNFLUSHED_BYTES_MAX) {
            channel.force(false);
            unflushedBytes = 0;
        }
        buffer.clear();
    }

    /**
     * Flushes the files. The caller makes their names durable with {@link Disk#syncDirectory}.
     *
     * @param aborted the transactions whose abort markers are in this segment, in the order of the markers
     */
    public Segment finish(List<AbortedRecords> aborted) throws IOException {
        writeBuffered();
        channel.force(true);
        channel.close();
        indexes.addTimeEntry();
        indexes.writeTails(disk);
        indexes.force(disk);
        return new Segment(files, directory, indexes, transactions(aborted), baseOffset, size, indexIntervalBytes);
    }

    private TransactionIndex transactions(List<AbortedRecords> aborted) throws IOException {
        TransactionIndex index = new TransactionIndex(files.file(file(directory, baseOffset, SegmentName.TXN_INDEX)));
        index.add(disk, aborted);
        index.force(disk);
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
