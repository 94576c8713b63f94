package io.millrace.storage.compact;

import io.millrace.protocol.DecompressionLimits;
import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Removes records from batches as {@link RecordRetention} decides. Offsets, timestamps, compression and producer stay. A batch
 * that keeps all of its records stays byte for byte. Reads the records twice instead of holding them in memory. Used by one
 * thread.
 */
final class BatchRewriter implements AutoCloseable {
    private static final int INITIAL_BYTES = 16 * 1024;

    private final RecordRetention rules;
    private final BufferSupplier decompression = BufferSupplier.create();
    private ByteBuffer output = ByteBuffer.allocate(INITIAL_BYTES);

    /** The result of the first pass over a batch's records. */
    private static final class Count {
        private int records;
        private int kept;
        private boolean hasTombstone;
    }

    BatchRewriter(RecordRetention rules) {
        this.rules = rules;
    }

    /**
     * Returns what remains of the log's next batch.
     *
     * @param batch a complete and valid batch, from position 0 to its limit
     * @return a buffer that is valid until the next call, null if nothing remains
     * @throws org.apache.kafka.common.KafkaException if the records cannot be read
     */
    @Nullable
    ByteBuffer rewrite(ByteBuffer batch) {
        rules.enter(batch);
        if (rules.removesAll()) {
            return rules.removesEmpty() ? null : emptied(batch);
        }
        MutableRecordBatch records = MemoryRecords.readableRecords(batch.duplicate())
                .batches()
                .iterator()
                .next();
        Count count = new Count();
        forEach(records, data -> {
            count.records++;
            if (rules.keeps(batch, data)) {
                count.kept++;
                count.hasTombstone |= !data.hasValue();
            }
        });
        if (count.kept == 0) {
            return rules.removesEmpty() ? null : emptied(batch);
        }
        long horizonMs = rules.horizonFor(batch, count.hasTombstone);
        boolean newHorizon = horizonMs >= 0 && !RecordBatchFormat.hasDeleteHorizon(batch, 0);
        return count.kept == count.records && !newHorizon ? batch : rebuild(batch, records, horizonMs);
    }

    private void forEach(MutableRecordBatch records, Consumer<Record> action) {
        try (var each = records.streamingIterator(decompression, DecompressionLimits.STORED_RECORD_BYTES_MAX)) {
            each.forEachRemaining(action);
        }
    }

    private ByteBuffer rebuild(ByteBuffer batch, MutableRecordBatch records, long horizonMs) {
        ByteBufferOutputStream stream = new ByteBufferOutputStream(output.clear());
        try (MemoryRecordsBuilder builder = builder(batch, stream, horizonMs)) {
            forEach(records, data -> {
                if (rules.keeps(batch, data)) {
                    builder.append(data);
                }
            });
            builder.overrideLastOffset(RecordBatchFormat.lastOffset(batch, 0));
            ByteBuffer rebuilt = builder.build().buffer();
            output = stream.buffer(); // it may have grown
            return rebuilt;
        }
    }

    private static MemoryRecordsBuilder builder(ByteBuffer batch, ByteBufferOutputStream into, long horizonMs) {
        boolean appendTime = RecordBatchFormat.isLogAppendTime(batch, 0);
        return new MemoryRecordsBuilder(
                into,
                RecordBatch.MAGIC_VALUE_V2,
                Compression.of(CompressionType.forId(RecordBatchFormat.compressionId(batch, 0)))
                        .build(),
                timestampType(batch),
                RecordBatchFormat.baseOffset(batch, 0),
                appendTime ? RecordBatchFormat.maxTimestamp(batch, 0) : RecordBatch.NO_TIMESTAMP,
                RecordBatchFormat.producerId(batch, 0),
                RecordBatchFormat.producerEpoch(batch, 0),
                RecordBatchFormat.baseSequence(batch, 0),
                RecordBatchFormat.isTransactional(batch, 0),
                RecordBatchFormat.isControl(batch, 0),
                RecordBatchFormat.leaderEpoch(batch, 0),
                batch.limit(),
                horizonMs);
    }

    private static TimestampType timestampType(ByteBuffer batch) {
        return RecordBatchFormat.isLogAppendTime(batch, 0) ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME;
    }

    /** Returns only the header, which has producer, offsets and sequences. */
    private ByteBuffer emptied(ByteBuffer batch) {
        if (RecordBatchFormat.recordCount(batch, 0) == 0) {
            return batch;
        }
        ByteBuffer header = output.clear();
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

    @Override
    public void close() {
        decompression.close();
    }
}
