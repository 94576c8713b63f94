package io.millrace.migration.records;

import io.millrace.migration.MigrationException;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RecordImport;
import io.millrace.protocol.records.UnreadableOffsets;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Arranges batches as a {@link RecordImport} requires: without gaps, and with a limited range of offsets in each request. Pure. */
public final class ImportRequests {
    private final List<List<ByteBuffer>> requests = new ArrayList<>();
    private long nextOffset;

    public ImportRequests(long logEndOffset) {
        this.nextOffset = logEndOffset;
    }

    /** Fills the offsets before this one with empty batches. */
    public void skipTo(long offset) {
        while (nextOffset < offset) {
            append(RawBatches.empty(nextOffset, Math.min(offset, nextOffset + RecordImport.OFFSETS_MAX)));
        }
    }

    /**
     * Adds a batch of a compacted log, extended over the gap before it where possible. A fetch in the gap then returns
     * records, as in Kafka. It could otherwise return just an empty batch, on which kafka-python 2.0 fails. A batch that cannot be read
     * stays as it is, because encoding it again would fail or drop some of its bytes.
     */
    void addCompacted(ByteBuffer batch) {
        boolean extend = RawBatches.baseOffset(batch) > nextOffset
                && RawBatches.endOffset(batch) - nextOffset <= RecordImport.OFFSETS_MAX
                && RecordBatchFormat.recordCount(batch, 0) > 0
                && !RecordBatchFormat.isControl(batch, 0)
                && UnreadableOffsets.problem(batch).isEmpty();
        add(extend ? RawBatches.withBaseOffset(batch, nextOffset) : batch);
    }

    /** An empty batch next to a gap covers that gap too, because kafka-go panics on two empty batches in a row. */
    public void add(ByteBuffer batch) {
        extendLastEmptyBatch(RawBatches.baseOffset(batch));
        if (isEmpty(batch)
                && RawBatches.baseOffset(batch) > nextOffset
                && RawBatches.endOffset(batch) - nextOffset <= RecordImport.OFFSETS_MAX) {
            append(RawBatches.emptyCovering(batch, nextOffset, RawBatches.endOffset(batch)));
        } else {
            skipTo(RawBatches.baseOffset(batch));
            append(batch);
        }
    }

    private void extendLastEmptyBatch(long endOffset) {
        if (requests.isEmpty() || endOffset <= nextOffset) {
            return;
        }
        List<ByteBuffer> request = requests.getLast();
        ByteBuffer last = request.getLast();
        if (isEmpty(last) && endOffset - RawBatches.baseOffset(request.getFirst()) <= RecordImport.OFFSETS_MAX) {
            request.set(request.size() - 1, RawBatches.emptyCovering(last, RawBatches.baseOffset(last), endOffset));
            nextOffset = endOffset;
        }
    }

    private static boolean isEmpty(ByteBuffer batch) {
        return RecordBatchFormat.recordCount(batch, 0) == 0 && batch.remaining() == RecordBatchFormat.HEADER_SIZE;
    }

    /** An import ignores the base offsets, so a batch that overlaps the log would give its records other offsets. */
    private void append(ByteBuffer batch) {
        if (RawBatches.baseOffset(batch) != nextOffset) {
            throw new MigrationException("A batch begins at offset " + RawBatches.baseOffset(batch)
                    + ", but the copy ends at " + nextOffset + '.');
        }
        nextOffset = RawBatches.endOffset(batch);
        if (requests.isEmpty()
                || nextOffset - RawBatches.baseOffset(requests.getLast().getFirst()) > RecordImport.OFFSETS_MAX) {
            requests.add(new ArrayList<>());
        }
        requests.getLast().add(batch);
    }

    public List<List<ByteBuffer>> batchesByRequest() {
        return requests;
    }
}
