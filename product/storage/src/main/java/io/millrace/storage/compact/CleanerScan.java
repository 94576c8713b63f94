package io.millrace.storage.compact;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.RecordStream;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import io.millrace.system.IoFunction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads segments for compaction, within the limit of a {@link CleanerThrottle}. Used by one thread. */
record CleanerScan(CleanerThrottle throttle, long logStartOffset) {
    private static final Logger LOG = LoggerFactory.getLogger(CleanerScan.class);

    /** Receives batches in their order. Returns whether it needs more. */
    interface Visitor {
        boolean visit(BatchCursor batch) throws IOException;
    }

    /**
     * Visits the batches of a segment from an offset on. Returns false if the visitor needed no more. Verifies each batch first: a rewritten
     * batch gets a new checksum, which would hide the damage.
     *
     * @param endOffset base offset of the next segment
     */
    boolean scan(Segment segment, long from, long endOffset, Visitor visitor) throws IOException {
        if (!segment.damage().isEmpty()) {
            throw new CleaningStoppedException("a segment is damaged");
        }
        int size = segment.sizeInBytes();
        int position = from <= segment.baseOffset()
                ? 0
                : UnreadableLogException.reading(from, () -> segment.positionOf(from, size));
        return position < 0
                || segment.log().using(channel -> {
                    BatchCursor cursor = new BatchCursor(channel, position, size, BatchCursor.SCAN_BYTES);
                    long next = Math.max(from, segment.baseOffset());
                    long doubtfulFrom = next;
                    while (UnreadableLogException.reading(doubtfulFrom, () -> nextIntact(cursor, segment, endOffset))) {
                        // The offset of a batch may turn out wrong when the next one is read.
                        doubtfulFrom = next;
                        next = cursor.lastOffset() + 1;
                        if (!visitor.visit(cursor)) {
                            return false;
                        }
                        throttle.used(cursor.sizeInBytes());
                    }
                    return true;
                });
    }

    private static boolean nextIntact(BatchCursor cursor, Segment segment, long endOffset) throws IOException {
        boolean found = cursor.next();
        boolean isValid = found
                ? cursor.hasValidChecksum()
                        && cursor.baseOffset() >= segment.baseOffset()
                        && cursor.lastOffset() < endOffset
                : cursor.hasReachedLimit();
        if (!isValid) {
            throw new CorruptRecordException("there is no valid batch at byte " + cursor.position() + " of "
                    + segment.log().path());
        }
        return found;
    }

    /** Returns the header of a batch from position 0 on, or all of a control batch. */
    static ByteBuffer header(BatchCursor cursor) throws IOException {
        return RecordBatchFormat.isControl(cursor.header(), cursor.headerIndex())
                ? cursor.batch()
                : RecordBatchFormat.copyHeader(cursor.header(), cursor.headerIndex());
    }

    /** Empty for an unreadable batch before the log start. The first segment can still have one, which must not end compaction for good. */
    <T> Optional<T> readRecords(BatchCursor batch, IoFunction<RecordStream, T> reader) throws IOException {
        try {
            return Optional.of(batch.readRecords(reader));
        } catch (CorruptRecordException | InvalidRecordException e) {
            if (batch.lastOffset() >= logStartOffset) {
                throw e;
            }
            LOG.debug("The deleted batch at offset {} is unreadable", batch.baseOffset(), e);
            return Optional.empty();
        }
    }

    /** Collects the keys of the records in a range of offsets, until the map is full. */
    void collectKeys(SegmentList segments, long from, long to, List<AbortedRecords> aborted, KeyOffsets keys)
            throws IOException {
        CleanedTransactions transactions = new CleanedTransactions(aborted, from);
        for (int i = 0; i < segments.size() && segments.get(i).baseOffset() < to; i++) {
            Segment segment = segments.get(i);
            long end = segments.endOf(i, to);
            if (end > from
                    && !scan(segment, from, segments.endOf(i, Long.MAX_VALUE), batch -> {
                        ByteBuffer header = header(batch);
                        boolean hasKeys = !transactions.isObsolete(header) && !RecordBatchFormat.isControl(header, 0);
                        return addKeys(batch, hasKeys, from, keys);
                    })) {
                return;
            }
            keys.processedTo(end - 1);
        }
    }

    private boolean addKeys(BatchCursor batch, boolean hasKeys, long from, KeyOffsets keys) throws IOException {
        if (hasKeys
                && !readRecords(batch, records -> addKeys(records, from, keys)).orElse(true)) {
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
