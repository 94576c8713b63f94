package io.millrace.storage.segment;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.PositionalReader;
import io.millrace.storage.disk.Reads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.kafka.common.utils.Utils;

/**
 * The bytes that take the place of lost records at the end of a segment file. They are no valid batch, so every reader stops at them
 * and every check finds them, also in a log that may have gaps.
 */
public final class MissingRecords {
    /** No sequence of batches has this size, so a repair never takes a copy for the same bytes. */
    private static final int SIZE = RecordBatchFormat.HEADER_SIZE + 1;

    private MissingRecords() {}

    /** Appends the bytes to a segment file, which need not exist. The caller makes its name durable. */
    public static void mark(Disk disk, Path log, long baseOffset) throws IOException {
        Path segment = SegmentName.path(log, baseOffset, SegmentName.LOG);
        if (!disk.exists(segment)) {
            CheckedFile.replace(disk, segment, bytes()); // an empty file could pass for an interrupted append
            return;
        }
        try (FileChannel file = disk.openToWrite(segment)) {
            file.position(file.size());
            Utils.writeFully(file, bytes());
            file.force(true);
        }
    }

    /** Creates the segments for a range of offsets. One segment holds only as many offsets as its index can. */
    public static void createSegments(Disk disk, Path log, long fromOffset, long endOffset) throws IOException {
        for (long base = fromOffset; base < endOffset; base += Integer.MAX_VALUE) {
            disk.delete(SegmentName.path(log, base, SegmentName.LOG));
            mark(disk, log, base);
        }
    }

    /** Whether a range of a file consists of these bytes. */
    public static boolean areAt(PositionalReader file, int from, int to) throws IOException {
        ByteBuffer found = ByteBuffer.allocate(SIZE);
        return to - from == SIZE
                && Reads.fully(file, found, from)
                && found.flip().equals(bytes());
    }

    private static ByteBuffer bytes() {
        byte[] bytes = new byte[SIZE];
        Arrays.fill(bytes, DamageFiller.MISSING);
        return ByteBuffer.wrap(bytes);
    }
}
