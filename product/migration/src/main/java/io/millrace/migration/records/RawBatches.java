package io.millrace.migration.records;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RecordImport;
import io.millrace.protocol.TransactionMarker;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Splits, joins and creates record batches. Each batch is a buffer of its own that starts at index 0. */
public final class RawBatches {
    /** Version and type. */
    private static final int CONTROL_KEY_BYTES = 4;

    /** By how much the two varints of a record can grow. */
    private static final int RECORD_GROWTH_BYTES_MAX = 5;

    private RawBatches() {}

    /**
     * Returns the complete batches that overlap the range, in format v2.
     *
     * @throws CorruptRecordException if a batch has a wrong checksum
     */
    public static List<ByteBuffer> split(ByteBuffer records, PartitionRange range) {
        List<ByteBuffer> batches = new ArrayList<>();
        int at = records.position();
        for (RecordBatch batch : MemoryRecords.readableRecords(records.slice()).batches()) {
            if (!batch.isValid()) {
                throw new CorruptRecordException(
                        range.partition() + " has a batch with a wrong checksum at offset " + batch.lastOffset());
            }
            if (batch.lastOffset() >= range.start() && batch.baseOffset() < range.end()) {
                batches.add(
                        batch.magic() == RecordBatch.MAGIC_VALUE_V2
                                ? importable(records.slice(at, batch.sizeInBytes()))
                                : upgrade(batch));
            }
            at += batch.sizeInBytes();
        }
        return batches;
    }

    /**
     * Replaces control batches that are no transaction markers with empty ones. Consumers skip both. Redpanda writes such a
     * batch when a transaction begins, and with a low producer id its key reads like that of an abort marker.
     */
    private static ByteBuffer importable(ByteBuffer batch) {
        if (!RecordBatchFormat.isControl(batch, 0) || RecordBatchFormat.recordCount(batch, 0) == 0) {
            return batch;
        }
        ByteBuffer key =
                MemoryRecords.readableRecords(batch).records().iterator().next().key();
        boolean hasType = key != null && key.remaining() == CONTROL_KEY_BYTES;
        int type = hasType ? key.getShort(key.position() + Short.BYTES) : -1;
        return type == ControlRecordType.ABORT.type() || type == ControlRecordType.COMMIT.type()
                ? batch
                : empty(baseOffset(batch), endOffset(batch));
    }

    /** Converts a batch in a format from before Kafka 0.11, which old logs can still have. */
    private static ByteBuffer upgrade(RecordBatch old) {
        boolean appendTime = old.timestampType() == TimestampType.LOG_APPEND_TIME;
        try (MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(old.sizeInBytes() + RecordBatchFormat.HEADER_SIZE),
                RecordBatch.MAGIC_VALUE_V2,
                Compression.of(old.compressionType()).build(),
                appendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                old.baseOffset(),
                appendTime ? old.maxTimestamp() : RecordBatch.NO_TIMESTAMP)) {
            old.forEach(record -> builder.appendWithOffset(record.offset(), record));
            return builder.build().buffer();
        }
    }

    /** Encodes a batch again with a lower base offset, as if compaction had removed its first records. All records stay the same. */
    static ByteBuffer withBaseOffset(ByteBuffer batch, long baseOffset) {
        int gap = Math.toIntExact(baseOffset(batch) - baseOffset);
        int growth = batch.remaining() / 64
                + RECORD_GROWTH_BYTES_MAX * Math.min(RecordBatchFormat.recordCount(batch, 0), batch.remaining());
        var bytes = new ByteBufferOutputStream(batch.remaining() + growth);
        bytes.write(batch.slice(0, RecordBatchFormat.HEADER_SIZE));
        try (var records = new BatchRecordReader(batch);
                var out = new DataOutputStream(
                        BatchRecordReader.compression(batch).wrapForOutput(bytes, RecordBatchFormat.MAGIC_V2))) {
            while (records.next()) {
                records.writeTo(out, gap);
            }
        } catch (IOException | IllegalArgumentException e) {
            throw BatchRecordReader.malformed(batch, e);
        }
        ByteBuffer moved = bytes.buffer().flip();
        int sequence = RecordBatchFormat.baseSequence(batch, 0);
        moved.putLong(RecordBatchFormat.BASE_OFFSET, baseOffset)
                .putInt(RecordBatchFormat.LENGTH, moved.remaining() - RecordBatchFormat.LOG_OVERHEAD)
                .putInt(RecordBatchFormat.LAST_OFFSET_DELTA, RecordBatchFormat.lastOffsetDelta(batch, 0) + gap)
                .putInt(
                        RecordBatchFormat.BASE_SEQUENCE,
                        sequence < 0 ? sequence : DefaultRecordBatch.decrementSequence(sequence, gap));
        return moved.putInt(RecordBatchFormat.CRC, RecordBatchFormat.computeCrc(moved, 0));
    }

    /** Returns the batches in one buffer. A single batch is not copied, because it may be large. */
    public static ByteBuffer join(List<ByteBuffer> batches) {
        if (batches.size() == 1) {
            return batches.getFirst().duplicate();
        }
        ByteBuffer joined = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(batch -> joined.put(batch.duplicate()));
        return joined.flip();
    }

    public static long baseOffset(ByteBuffer batch) {
        return RecordBatchFormat.baseOffset(batch, 0);
    }

    /** The offset behind the batch. */
    public static long endOffset(ByteBuffer batch) {
        return RecordBatchFormat.lastOffset(batch, 0) + 1;
    }

    public static ByteBuffer empty(long baseOffset, long endOffset) {
        return RecordBatchFormat.emptyBatch(baseOffset, endOffset - 1, RecordBatch.NO_PARTITION_LEADER_EPOCH);
    }

    /** Stretches a batch without records over more offsets. It keeps its producer's last sequence number, for which compaction has left it. */
    static ByteBuffer emptyCovering(ByteBuffer batch, long baseOffset, long endOffset) {
        if (RecordBatchFormat.isControl(batch, 0)) {
            return empty(baseOffset, endOffset); // a marker has exactly one offset
        }
        int delta = Math.toIntExact(endOffset - 1 - baseOffset);
        int growth = delta - RecordBatchFormat.lastOffsetDelta(batch, 0);
        int sequence = RecordBatchFormat.baseSequence(batch, 0);
        ByteBuffer stretched =
                ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        stretched
                .putLong(RecordBatchFormat.BASE_OFFSET, baseOffset)
                .putInt(RecordBatchFormat.LAST_OFFSET_DELTA, delta)
                .putInt(
                        RecordBatchFormat.BASE_SEQUENCE,
                        sequence < 0 ? sequence : DefaultRecordBatch.decrementSequence(sequence, growth));
        return stretched.putInt(RecordBatchFormat.CRC, RecordBatchFormat.computeCrc(stretched, 0));
    }

    /** Whether batches that were read from an offset on lack a record for some offset, as after compaction. */
    public static boolean haveGap(List<ByteBuffer> batches, long fromOffset) {
        long records = batches.stream()
                .mapToLong(batch -> RecordBatchFormat.recordCount(batch, 0))
                .sum();
        return batches.isEmpty()
                || records < endOffset(batches.getLast()) - Math.min(fromOffset, baseOffset(batches.getFirst()));
    }

    public static ByteBuffer abortMarker(long offset, long producerId, short producerEpoch) {
        ByteBuffer marker =
                new TransactionMarker(false, 0).batch(System.currentTimeMillis(), producerId, producerEpoch);
        return marker.putLong(RecordBatchFormat.BASE_OFFSET, offset);
    }

    /** Gives a batch of the source the producer id that it has in the target. */
    static void mapProducerId(ByteBuffer batch) {
        long producerId = RecordBatchFormat.producerId(batch, 0);
        if (producerId >= 0) {
            batch.putLong(RecordBatchFormat.PRODUCER_ID, RecordImport.importedProducerId(producerId));
            batch.putInt(RecordBatchFormat.CRC, RecordBatchFormat.computeCrc(batch, 0));
        }
    }
}
