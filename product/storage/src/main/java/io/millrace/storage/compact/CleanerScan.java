package io.millrace.storage.compact;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.RecordStream;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;

/** Reads segments for compaction, within the limit of a {@link CleanerThrottle}. Used by one thread. */
final class CleanerScan {
    private final CleanerThrottle throttle;

    CleanerScan(CleanerThrottle throttle) {
        this.throttle = throttle;
    }

    /** Receives batches in their order. Returns whether it needs more. */
    interface Visitor {
        boolean visit(BatchCursor batch) throws IOException;
    }

    /** Visits the batches of a segment from an offset on. Returns false if the visitor needed no more. */
    boolean scan(Segment segment, long from, Visitor visitor) throws IOException {
        int size = segment.sizeInBytes();
        int position = from <= segment.baseOffset() ? 0 : segment.positionOf(from, size);
        return position < 0
                || segment.log().using(channel -> {
                    BatchCursor cursor = new BatchCursor(channel, position, size, BatchCursor.SCAN_BYTES);
                    while (cursor.next()) {
                        if (!visitor.visit(cursor)) {
                            return false;
                        }
                        throttle.used(cursor.sizeInBytes());
                    }
                    if (cursor.position() < size) {
                        throw new CorruptRecordException("there is no valid batch at byte " + cursor.position() + " of "
                                + segment.log().path());
                    }
                    return true;
                });
    }

    /**
     * Returns the header of a batch from position 0 on, or all of a control batch. Verifies the checksum: a rewritten batch gets a new one, which
     * would hide the damage.
     */
    static ByteBuffer verifiedHeader(BatchCursor cursor, Segment segment) throws IOException {
        if (!cursor.hasValidChecksum()) {
            throw new CorruptRecordException("the checksum of the batch at byte " + cursor.position() + " of "
                    + segment.log().path() + " is wrong");
        }
        return RecordBatchFormat.isControl(cursor.header(), cursor.headerIndex())
                ? cursor.batch()
                : RecordBatchFormat.copyHeader(cursor.header(), cursor.headerIndex());
    }

    /** Collects the keys of the records in a range of offsets, until the map is full. */
    void collectKeys(SegmentList segments, long from, long to, List<AbortedTransaction> aborted, KeyOffsets keys)
            throws IOException {
        CleanedTransactions transactions = new CleanedTransactions(aborted, from);
        for (int i = 0; i < segments.size() && segments.get(i).baseOffset() < to; i++) {
            Segment segment = segments.get(i);
            long end = segments.endOf(i, to);
            if (end > from
                    && !scan(segment, from, batch -> {
                        ByteBuffer header = verifiedHeader(batch, segment);
                        boolean hasKeys = !transactions.isObsolete(header) && !RecordBatchFormat.isControl(header, 0);
                        return addKeys(batch, hasKeys, from, keys);
                    })) {
                return;
            }
            keys.processedTo(end - 1);
        }
    }

    private static boolean addKeys(BatchCursor batch, boolean hasKeys, long from, KeyOffsets keys) throws IOException {
        if (hasKeys && !batch.readRecords(records -> addKeys(records, from, keys))) {
            return false;
        }
        if (batch.lastOffset() >= from) {
            keys.processedTo(batch.lastOffset());
        }
        return true;
    }

    private static boolean addKeys(RecordStream records, long from, KeyOffsets keys) throws IOException {
        while (records.next()) {
            if (records.hasKey() && records.offset() >= from && !keys.put(records)) {
                return false;
            }
        }
        return true;
    }
}
