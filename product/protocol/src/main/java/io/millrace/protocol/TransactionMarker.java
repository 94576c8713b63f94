package io.millrace.protocol;

import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Marker that commits or aborts a transaction in a partition. A control batch with one record (KIP-98).
 *
 * @param coordinatorEpoch leader epoch of the coordinator's partition at the time of the decision
 */
public record TransactionMarker(boolean commit, int coordinatorEpoch) {
    /**
     * Reads the marker from a control batch. Null if the batch is empty or corrupt, or has another type of control
     * record.
     */
    public static @Nullable TransactionMarker read(ByteBuffer batches, int at) {
        ByteBuffer batch = batches.slice(at, RecordBatchFormat.sizeInBytes(batches, at));
        try {
            for (Record record :
                    MemoryRecords.readableRecords(batch).batches().iterator().next()) {
                return of(record);
            }
        } catch (KafkaException | IllegalArgumentException malformed) {
            return null;
        }
        return null;
    }

    private static @Nullable TransactionMarker of(Record record) {
        ControlRecordType type = ControlRecordType.parse(record.key());
        if (type != ControlRecordType.COMMIT && type != ControlRecordType.ABORT) {
            return null;
        }
        int epoch = EndTransactionMarker.deserialize(record).coordinatorEpoch();
        return new TransactionMarker(type == ControlRecordType.COMMIT, epoch);
    }

    /** Creates the control batch for a producer. */
    public ByteBuffer batch(long timestampMs, long producerId, short producerEpoch) {
        ControlRecordType type = commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        return MemoryRecords.withEndTransactionMarker(
                        0,
                        timestampMs,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        producerId,
                        producerEpoch,
                        new EndTransactionMarker(type, coordinatorEpoch))
                .buffer();
    }
}
