package io.millrace.storage.segment;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.disk.Preallocator;
import io.millrace.storage.disk.Reads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The zeros behind the last batch of a segment file, which later appends overwrite. Only the active segment of a busy log has them. One thread
 * at a time changes them.
 */
public final class PreallocatedTail {
    private static final Logger LOG = LoggerFactory.getLogger(PreallocatedTail.class);

    /** The zeros reach at most to here. 0 if the file ends with its last batch. */
    private volatile long end;

    /** Less than the end after a failed allocation. */
    private long allocatedEnd;

    public long end() {
        return end;
    }

    /** Extends the file. A failure is only logged, because appends work without the tail. */
    public void extend(Preallocator preallocator, Path path, long writtenBytes, long to) {
        long from = Math.max(writtenBytes, allocatedEnd);
        end = to; // the file may grow even if the call fails
        try {
            preallocator.extend(path, from, to);
            allocatedEnd = to;
        } catch (IOException e) {
            LOG.debug("Cannot preallocate {} bytes", to - from, e);
        }
    }

    /** Reports that the file was truncated behind its last batch. */
    void removed() {
        end = 0;
        allocatedEnd = 0;
    }

    /**
     * Returns the size of a segment file without its preallocated tail, and without a batch that is being written into that. For readers that
     * have only the file, which a broker may append to.
     *
     * @param from the start of a batch, or the end of the last one
     */
    public static int writtenBytes(FileChannel file, int from) throws IOException {
        int size = Math.toIntExact(file.size());
        if (size <= from || !hasZerosAt(file, size - 1, 1)) {
            return size;
        }
        BatchCursor cursor = new BatchCursor(file, from, size, BatchCursor.LOOKUP_BYTES);
        int last = from;
        while (cursor.next()) {
            last = cursor.position();
        }
        int behind = cursor.position();
        // A batch that is there at the second look was appended meanwhile.
        if (behind == size || (!startsAt(file, behind) && !new BatchCursor(file, behind, size, 0).next())) {
            return size;
        }
        BatchCursor lastBatch = new BatchCursor(file, last, behind, 0);
        if (lastBatch.next() && lastBatch.hasValidChecksum()) {
            return behind;
        }
        // Most batches end with a few zeros, which a damaged size field can leave behind the batch.
        return size - behind < RecordBatchFormat.HEADER_SIZE && last < behind ? size : last;
    }

    /** Whether a file has a preallocated tail from a position on, as far as a sample shows. */
    static boolean startsAt(FileChannel file, int position) throws IOException {
        return hasZerosAt(file, position, BatchCursor.SCAN_BYTES);
    }

    private static boolean hasZerosAt(FileChannel file, int position, int bytesMax) throws IOException {
        ByteBuffer found = ByteBuffer.allocate(bytesMax);
        Reads.fully(file, found, position);
        return found.clear().equals(ByteBuffer.allocate(bytesMax));
    }
}
