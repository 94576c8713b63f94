package io.millrace.storage.compact;

import io.millrace.protocol.DecompressionLimits;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;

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

    /** Returns a batch after verifying its checksum: a rewritten batch gets a new one, which would hide the damage. */
    static ByteBuffer verified(BatchCursor cursor, Segment segment) throws IOException {
        if (!cursor.hasValidChecksum()) {
            throw new CorruptRecordException("the checksum of the batch at byte " + cursor.position() + " of "
                    + segment.log().path() + " is wrong");
        }
        return cursor.batch();
    }

    /** Collects the keys of the records in a range of offsets, until the map is full. */
    void collectKeys(SegmentList segments, long from, long to, List<AbortedTransaction> aborted, KeyOffsets keys)
            throws IOException {
        CleanedTransactions transactions = new CleanedTransactions(aborted, from);
        try (BufferSupplier decompression = BufferSupplier.create()) {
            for (int i = 0; i < segments.size() && segments.get(i).baseOffset() < to; i++) {
                Segment segment = segments.get(i);
                long end = segments.endOf(i, to);
                if (end > from
                        && !scan(segment, from, batch -> {
                            ByteBuffer bytes = verified(batch, segment);
                            return addKeys(bytes, from, transactions.isObsolete(bytes), keys, decompression);
                        })) {
                    return;
                }
                keys.processedTo(end - 1);
            }
        }
    }

    private static boolean addKeys(
            ByteBuffer batch, long from, boolean obsolete, KeyOffsets keys, BufferSupplier decompression) {
        if (!obsolete && !RecordBatchFormat.isControl(batch, 0)) {
            var records = MemoryRecords.readableRecords(batch.duplicate())
                    .batches()
                    .iterator()
                    .next();
            try (var each = records.streamingIterator(decompression, DecompressionLimits.STORED_RECORD_BYTES_MAX)) {
                if (!addKeys(each, from, keys)) {
                    return false;
                }
            }
        }
        long last = RecordBatchFormat.lastOffset(batch, 0);
        if (last >= from) {
            keys.processedTo(last);
        }
        return true;
    }

    private static boolean addKeys(Iterator<Record> records, long from, KeyOffsets keys) {
        while (records.hasNext()) {
            Record next = records.next();
            if (next.hasKey() && next.offset() >= from && !keys.put(next.key(), next.offset())) {
                return false;
            }
        }
        return true;
    }
}
