package io.millrace.storage.compact;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.BatchEncoder;
import io.millrace.protocol.records.RecordStream;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.CleanedSegment;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Removes records from batches as {@link RecordRetention} decides. Offsets, timestamps, compression and producer stay. A batch
 * that keeps all of its records stays byte for byte. Reads the records twice instead of holding them in memory. Used by one
 * thread.
 */
record BatchRewriter(RecordRetention rules, CleanerScan scan) {

    /** The result of the first pass over a batch's records. */
    private static final class Kept {
        /** Indexes of the records in their batch. */
        private final BitSet indexes = new BitSet();

        private long firstTimestamp;
        private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
        private boolean hasTombstone;
    }

    /**
     * Appends what remains of the log's next batch, if anything.
     *
     * @param header see {@link CleanerScan#header}
     * @throws org.apache.kafka.common.KafkaException if the records cannot be read
     */
    void rewrite(BatchCursor batch, ByteBuffer header, CleanedSegment target) throws IOException {
        rules.enter(header);
        Kept kept = rules.removesAll()
                ? new Kept()
                : scan.readRecords(batch, records -> select(header, records)).orElseGet(Kept::new);
        int count = RecordBatchFormat.recordCount(header, 0);
        if (kept.indexes.isEmpty()) {
            if (!rules.removesEmpty()) {
                target.append(count == 0 ? batch.batch() : emptied(header));
            }
            return;
        }
        long horizonMs = rules.horizonFor(header, kept.hasTombstone);
        boolean newHorizon = horizonMs >= 0 && !RecordBatchFormat.hasDeleteHorizon(header, 0);
        if (kept.indexes.cardinality() < count || newHorizon) {
            rebuild(batch, newHeader(header, kept, horizonMs), kept, target);
        } else if (batch.sizeInBytes() <= BatchCursor.SCAN_BYTES) {
            target.append(batch.batch());
        } else {
            target.append(header, batch.bytesBehindHeader()::transferTo);
        }
    }

    private Kept select(ByteBuffer header, RecordStream records) throws IOException {
        Kept kept = new Kept();
        for (int index = 0; records.next(); index++) {
            if (rules.keeps(header, records)) {
                if (kept.indexes.isEmpty()) {
                    kept.firstTimestamp = records.timestamp();
                }
                kept.indexes.set(index);
                kept.maxTimestamp = Math.max(kept.maxTimestamp, records.timestamp());
                kept.hasTombstone |= !records.hasValue();
            }
        }
        return kept;
    }

    private static ByteBuffer newHeader(ByteBuffer old, Kept kept, long horizonMs) {
        ByteBuffer header = RecordBatchFormat.copyHeader(old, 0)
                .putLong(RecordBatchFormat.BASE_TIMESTAMP, kept.firstTimestamp)
                .putLong(RecordBatchFormat.MAX_TIMESTAMP, kept.maxTimestamp)
                .putInt(RecordBatchFormat.RECORD_COUNT, kept.indexes.cardinality());
        if (horizonMs >= 0) {
            RecordBatchFormat.setDeleteHorizon(header, 0, horizonMs);
        }
        return header;
    }

    private static void rebuild(BatchCursor batch, ByteBuffer header, Kept kept, CleanedSegment target)
            throws IOException {
        Compression compression = Compression.of(CompressionType.forId(RecordBatchFormat.compressionId(header, 0)))
                .build();
        batch.readRecords(records -> {
            target.append(
                    header,
                    file -> BatchEncoder.encode(header, compression, out -> copy(records, kept, header, out), file));
            return header;
        });
    }

    private static void copy(RecordStream records, Kept kept, ByteBuffer header, DataOutputStream out)
            throws IOException {
        long baseTimestamp = RecordBatchFormat.baseTimestamp(header, 0);
        long baseOffset = RecordBatchFormat.baseOffset(header, 0);
        for (int index = 0; index < kept.indexes.length() && records.next(); index++) {
            if (kept.indexes.get(index)) {
                records.copyTo(out, records.timestamp() - baseTimestamp, (int) (records.offset() - baseOffset));
            }
        }
    }

    private static TimestampType timestampType(ByteBuffer batch) {
        return RecordBatchFormat.isLogAppendTime(batch, 0) ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME;
    }

    /** Returns only the header, which has producer, offsets and sequences. */
    private static ByteBuffer emptied(ByteBuffer batch) {
        ByteBuffer header = ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE);
        DefaultRecordBatch.writeEmptyHeader(
                header,
                RecordBatch.MAGIC_VALUE_V2,
                RecordBatchFormat.producerId(batch, 0),
                RecordBatchFormat.producerEpoch(batch, 0),
                RecordBatchFormat.baseSequence(batch, 0),
                RecordBatchFormat.baseOffset(batch, 0),
                RecordBatchFormat.lastOffset(batch, 0),
                RecordBatchFormat.leaderEpoch(batch, 0),
                timestampType(batch),
                RecordBatchFormat.maxTimestamp(batch, 0),
                RecordBatchFormat.isTransactional(batch, 0),
                RecordBatchFormat.isControl(batch, 0));
        return header.flip();
    }
}
