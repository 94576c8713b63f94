package io.millrace.remote.log;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.system.BulkInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads the batches of a range of offsets from a local log, across its segments. Used by one thread. */
final class LocalBatches extends BulkInputStream {
    private static final int SLICE_BYTES = 1 << 20;

    private final PartitionLog log;
    private final long endOffset;
    private long offset;
    private ByteBuffer batches = ByteBuffer.allocate(0);

    LocalBatches(PartitionLog log, long startOffset, long endOffset) {
        this.log = log;
        this.offset = startOffset;
        this.endOffset = endOffset;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, batches.remaining());
        batches.get(bytes, from, count);
        return count;
    }

    private boolean fill() throws IOException {
        if (!batches.hasRemaining() && offset < endOffset) {
            LogSlice slice = log.read(offset, SLICE_BYTES, new LogPosition(endOffset, -1, -1), true);
            try {
                batches = ByteBuffer.allocate(slice.sizeInBytes());
                slice.copyTo(batches, 0);
                batches.flip();
            } finally {
                slice.release();
            }
            keepWholeBatches();
        }
        return batches.hasRemaining();
    }

    private void keepWholeBatches() {
        int at = 0;
        while (batches.limit() - at >= RecordBatchFormat.HEADER_SIZE) {
            int size = RecordBatchFormat.sizeInBytes(batches, at);
            if (size < RecordBatchFormat.HEADER_SIZE || size > batches.limit() - at) {
                break;
            }
            offset = RecordBatchFormat.lastOffset(batches, at) + 1;
            at += size;
        }
        batches.limit(at);
    }
}
