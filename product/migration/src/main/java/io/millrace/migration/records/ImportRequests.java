package io.millrace.migration.records;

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
            add(RawBatches.empty(nextOffset, Math.min(offset, nextOffset + RecordImport.OFFSETS_MAX)));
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

    public void add(ByteBuffer batch) {
        skipTo(RawBatches.baseOffset(batch));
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
