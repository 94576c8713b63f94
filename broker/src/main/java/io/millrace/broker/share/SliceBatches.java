package io.millrace.broker.share;

import io.millrace.coordinator.share.delivery.AcquiredRange;
import io.millrace.coordinator.share.delivery.ReadBatch;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The whole record batches of a log slice. Reads their headers only. */
record SliceBatches(LogSlice slice, List<Batch> batches) {
    private static final int BUFFER_BYTES = 4096;

    /** @param position of the batch in the slice */
    private record Batch(
            int position, int size, long firstOffset, long lastOffset, boolean isControl, long transactionalProducer) {}

    private static final long NO_TRANSACTION = -1;

    static SliceBatches of(LogSlice slice) {
        List<Batch> batches = new ArrayList<>();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
        int bufferStart = 0;
        int position = 0;
        while (slice.sizeInBytes() - position >= RecordBatchFormat.HEADER_SIZE) {
            if (position + RecordBatchFormat.HEADER_SIZE > bufferStart + buffer.limit()) {
                bufferStart = position;
                read(slice, buffer.clear(), position);
            }
            Batch batch = batch(buffer, position - bufferStart, position);
            if (batch.size() < RecordBatchFormat.HEADER_SIZE || batch.size() > slice.sizeInBytes() - position) {
                break;
            }
            batches.add(batch);
            position += batch.size();
        }
        return new SliceBatches(slice, batches);
    }

    private static void read(LogSlice slice, ByteBuffer buffer, int position) {
        try {
            int copied = slice.copyTo(buffer, position);
            if (copied < RecordBatchFormat.HEADER_SIZE) {
                throw new IOException("The segment file ends within a record batch");
            }
            buffer.position(0).limit(copied);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Batch batch(ByteBuffer buffer, int at, int position) {
        long firstOffset = RecordBatchFormat.baseOffset(buffer, at);
        boolean isTransactional = RecordBatchFormat.isTransactional(buffer, at);
        return new Batch(
                position,
                RecordBatchFormat.sizeInBytes(buffer, at),
                firstOffset,
                firstOffset + RecordBatchFormat.lastOffsetDelta(buffer, at),
                RecordBatchFormat.isControl(buffer, at),
                isTransactional ? RecordBatchFormat.producerId(buffer, at) : NO_TRANSACTION);
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    /** @param aborted records that no member may get */
    List<ReadBatch> deliverable(List<AbortedRecords> aborted) {
        return batches.stream()
                .map(batch -> new ReadBatch(
                        batch.firstOffset(), batch.lastOffset(), !batch.isControl() && !isAborted(batch, aborted)))
                .toList();
    }

    private static boolean isAborted(Batch batch, List<AbortedRecords> aborted) {
        return batch.transactionalProducer() != NO_TRANSACTION
                && aborted.stream()
                        .anyMatch(records -> records.producerId() == batch.transactionalProducer()
                                && records.firstOffset() <= batch.firstOffset()
                                && records.lastOffset() >= batch.lastOffset());
    }

    /** The part of the slice that contains these records. It takes over the slice. */
    LogSlice part(List<AcquiredRange> ranges) {
        long firstOffset = ranges.getFirst().firstOffset();
        long lastOffset = ranges.getLast().lastOffset();
        List<Batch> needed = batches.stream()
                .filter(batch -> batch.lastOffset() >= firstOffset && batch.firstOffset() <= lastOffset)
                .toList();
        int start = needed.getFirst().position();
        int end = needed.getLast().position() + needed.getLast().size();
        return new LogSlice(
                slice.channel(),
                slice.position() + start,
                end - start,
                needed.getLast().lastOffset() + 1,
                slice::release,
                slice::failedToRead);
    }
}
