package io.millrace.replication.validation;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RecordImport;
import io.millrace.protocol.TransactionMarker;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Checks the batches of a {@link RecordImport}. The topic's limits for sizes, keys and timestamps do not apply: the source
 * has accepted the records, possibly under another configuration.
 */
public final class ImportValidation {
    /** Version and coordinator epoch. */
    private static final int MARKER_VALUE_BYTES = 6;

    private ImportValidation() {}

    /**
     * Returns null if the bytes between position and limit are intact batches with consecutive offsets.
     *
     * @param inheritedProducerIds lower producer ids are reserved for a restore
     */
    public static @Nullable RejectedBatch check(ByteBuffer batches, long inheritedProducerIds) {
        int at = batches.position();
        long offsets = 0;
        do {
            if (!isIntact(batches, at)) {
                return RejectedBatch.of(
                        Errors.CORRUPT_MESSAGE,
                        "The import has no intact record batch at byte " + (at - batches.position()) + ".");
            }
            String problem = problem(
                    batches,
                    at,
                    RecordBatchFormat.baseOffset(batches, batches.position()) + offsets,
                    inheritedProducerIds);
            if (problem != null) {
                return RejectedBatch.of(
                        Errors.INVALID_RECORD,
                        "The batch at offset " + RecordBatchFormat.baseOffset(batches, at) + " " + problem + ".");
            }
            offsets += RecordBatchFormat.lastOffsetDelta(batches, at) + 1L;
            at += RecordBatchFormat.sizeInBytes(batches, at);
        } while (at < batches.limit());
        return offsets <= RecordImport.OFFSETS_MAX
                ? null
                : RejectedBatch.of(
                        Errors.INVALID_RECORD,
                        "The import covers " + offsets + " offsets; the maximum is " + RecordImport.OFFSETS_MAX + ".");
    }

    private static boolean isIntact(ByteBuffer batches, int at) {
        return RecordBatchFormat.isIntact(batches, at, batches.limit())
                && RecordBatchFormat.compressionId(batches, at) <= CompressionType.ZSTD.id;
    }

    private static @Nullable String problem(
            ByteBuffer batches, int at, long expectedOffset, long inheritedProducerIds) {
        if (RecordBatchFormat.baseOffset(batches, at) != expectedOffset) {
            return "must start at offset " + expectedOffset + ". Fill gaps with empty batches";
        }
        int count = RecordBatchFormat.recordCount(batches, at);
        int lastOffsetDelta = RecordBatchFormat.lastOffsetDelta(batches, at);
        if (count < 0 || lastOffsetDelta < 0 || count - 1 > lastOffsetDelta) {
            return "has " + count + " records, but the last offset delta " + lastOffsetDelta;
        }
        long producerId = RecordBatchFormat.producerId(batches, at);
        if (producerId >= inheritedProducerIds && !RecordImport.isImported(producerId)) {
            return "has the producer id " + producerId + ", which this cluster may assign to another producer";
        }
        if (!RecordBatchFormat.isControl(batches, at) || count == 0) {
            return null;
        }
        boolean isMarker = count == 1
                && RecordBatchFormat.compressionId(batches, at) == CompressionType.NONE.id
                && hasKeyAndValue(batches, at)
                && TransactionMarker.read(batches, at) != null;
        return isMarker ? null : "is a control batch, but no transaction marker";
    }

    private static boolean hasKeyAndValue(ByteBuffer batches, int at) {
        try {
            var record = MemoryRecords.readableRecords(batches.slice(at, RecordBatchFormat.sizeInBytes(batches, at)))
                    .records()
                    .iterator()
                    .next();
            return record.hasKey() && record.valueSize() >= MARKER_VALUE_BYTES;
        } catch (KafkaException malformed) {
            return false;
        }
    }
}
