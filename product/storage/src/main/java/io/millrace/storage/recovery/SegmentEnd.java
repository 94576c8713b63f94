package io.millrace.storage.recovery;

import io.millrace.storage.LogDamage;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/**
 * The end of the intact batches in the file of a finished segment.
 *
 * @param offset the offset behind the last intact batch
 */
record SegmentEnd(long offset, int position, List<LogDamage> damage) {

    /** Reads and checks all batches. */
    static SegmentEnd scan(Disk disk, Segment segment, long nextBaseOffset) throws IOException {
        long offset = segment.baseOffset();
        int position = 0;
        try (IntactBatches batches = IntactBatches.from(disk, segment, offset, nextBaseOffset)) {
            while (batches.next()) {
                offset = batches.batch().lastOffset() + 1;
                position = batches.batch().endPosition();
            }
            return new SegmentEnd(offset, position, batches.found());
        }
    }

    /** Returns the end offset from the headers behind the last index entry. Empty if they do not lead to the end of the file. */
    static OptionalLong fromIndex(Segment segment) throws IOException {
        try {
            Segment.IndexedBatch last = segment.indexedBatchBefore(Long.MAX_VALUE);
            int size = segment.sizeInBytes();
            int from = last == null || last.position() < 0 || last.position() >= size ? 0 : last.position();
            return segment.log().using(file -> {
                BatchCursor batch = new BatchCursor(file, from, size, BatchCursor.LOOKUP_BYTES);
                long offset = segment.baseOffset();
                while (batch.next()) {
                    offset = batch.lastOffset() + 1;
                }
                return batch.hasReachedLimit() ? OptionalLong.of(offset) : OptionalLong.empty();
            });
        } catch (IOException e) {
            if (DiskFault.mayPass(e)) {
                throw e;
            }
            return OptionalLong.empty(); // a scan finds the unreadable range
        }
    }
}
