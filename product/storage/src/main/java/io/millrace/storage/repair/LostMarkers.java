package io.millrace.storage.repair;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.LogDamage;
import io.millrace.storage.disk.BlockReader;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.recovery.IntactBatches;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Looks for proof that a damaged range of a segment had no transaction marker.
 *
 * @param endOffset the offset behind the segment
 */
record LostMarkers(Disk disk, Segment segment, long endOffset, LogDamage range) {
    static final int MARKER_BYTES =
            new TransactionMarker(false, 0).batch(0, 0, (short) 0).remaining();

    boolean arePossible() throws IOException {
        int bytes = range.endPosition() - range.position();
        // A repair leaves the size of a header for the part of a range whose size it does not know.
        boolean hasSize = range.cause() != LogDamage.Cause.MISSING && bytes > RecordBatchFormat.HEADER_SIZE;
        if (hasSize && range.firstOffset() == range.lastOffset()) {
            return bytes == MARKER_BYTES;
        }
        return !hasOnlyHeadersOfOtherSizes() && !isFilledByOneProducer();
    }

    /** No checksum confirms these headers, but their sizes and offsets must lead from one end of the range to the other. */
    private boolean hasOnlyHeadersOfOtherSizes() throws IOException {
        try (BlockReader file = BlockReader.cached(disk.openToRead(segment.log().path()))) {
            var batch = new BatchCursor(file, range.position(), range.endPosition(), 0);
            long next = range.firstOffset();
            while (batch.next() && batch.baseOffset() == next && batch.sizeInBytes() != MARKER_BYTES) {
                next = batch.lastOffset() + 1;
            }
            return batch.position() == range.endPosition() && next == range.lastOffset() + 1;
        }
    }

    /** Markers use no sequence numbers. So there is none if the producer on both sides has used one for each offset. */
    private boolean isFilledByOneProducer() throws IOException {
        try (var batches = IntactBatches.from(disk, segment, segment.baseOffset(), endOffset)) {
            ByteBuffer before = null;
            while (batches.next()) {
                ByteBuffer header = RecordBatchFormat.copyHeader(
                        batches.batch().header(), batches.batch().headerIndex());
                if (batches.batch().baseOffset() > range.lastOffset()) {
                    return before != null && advancesWithTheOffsets(before, header);
                }
                before = header;
            }
            return false;
        }
    }

    private static boolean advancesWithTheOffsets(ByteBuffer before, ByteBuffer after) {
        int sequence = RecordBatchFormat.baseSequence(before, 0);
        return sequence >= 0
                && RecordBatchFormat.producerId(before, 0) == RecordBatchFormat.producerId(after, 0)
                && RecordBatchFormat.producerEpoch(before, 0) == RecordBatchFormat.producerEpoch(after, 0)
                && RecordBatchFormat.baseSequence(after, 0) - (long) sequence
                        == RecordBatchFormat.baseOffset(after, 0) - RecordBatchFormat.baseOffset(before, 0);
    }
}
