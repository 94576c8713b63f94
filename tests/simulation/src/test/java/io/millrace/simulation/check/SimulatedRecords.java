package io.millrace.simulation.check;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Creates the batches of simulated producers, and reads batches back. The value of a record names its producer and its number. */
public final class SimulatedRecords {
    private static final int KEYS = 12;

    private SimulatedRecords() {}

    /**
     * A batch of a producer without transactions.
     *
     * @param first number of the first record, which is also the batch's sequence number
     * @param producerId -1 if the producer is not idempotent
     * @param hasKeys whether most records get a {@link #key}
     */
    public static MemoryRecords batch(
            String producer, int first, int count, long producerId, long timestampMs, boolean hasKeys) {
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            String value = value(producer, first + i);
            byte[] key = key(value).filter(_ -> hasKeys).map(Utils::utf8).orElse(null);
            records[i] = new SimpleRecord(timestampMs, key, Utils.utf8(value));
        }
        return producerId < 0
                ? MemoryRecords.withRecords(Compression.NONE, records)
                : MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, (short) 0, first, records);
    }

    public static MemoryRecords transactionalBatch(
            List<String> values, ProducerIdentity producer, int sequence, long timestampMs) {
        SimpleRecord[] records = values.stream()
                .map(value -> new SimpleRecord(timestampMs, value.getBytes(StandardCharsets.UTF_8)))
                .toArray(SimpleRecord[]::new);
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE, producer.producerId(), producer.epoch(), sequence, records);
    }

    /** The key follows from the value, so that checks need only that. */
    static Optional<String> key(String value) {
        int number = Math.floorMod(value.hashCode() / 2, KEYS + 1);
        return number == KEYS ? Optional.empty() : Optional.of("k" + number);
    }

    static String value(String producer, int number) {
        return producer + ":" + number;
    }

    /** A record as read from a partition. */
    public record ReadRecord(long offset, int leaderEpoch, String value) {}

    /** The records from this offset on. */
    public static List<ReadRecord> read(MemoryRecords records, long fromOffset) {
        return read(records, fromOffset, batch -> true);
    }

    /** The records from this offset on, of the selected batches. */
    static List<ReadRecord> read(MemoryRecords records, long fromOffset, Predicate<RecordBatch> filter) {
        List<ReadRecord> found = new ArrayList<>();
        for (RecordBatch batch : records.batches()) {
            if (filter.test(batch)) {
                for (Record record : batch) {
                    if (record.offset() >= fromOffset) {
                        found.add(new ReadRecord(record.offset(), batch.partitionLeaderEpoch(), text(batch, record)));
                    }
                }
            }
        }
        return found;
    }

    private static String text(RecordBatch batch, Record record) {
        if (batch.isControlBatch()) {
            return "%s of producer %d, epoch %d"
                    .formatted(ControlRecordType.parse(record.key()), batch.producerId(), batch.producerEpoch());
        }
        ByteBuffer value = Objects.requireNonNull(record.value());
        return StandardCharsets.UTF_8.decode(value.duplicate()).toString();
    }

    /** Returns the complete batches before the first damaged one, as a client that checks them gets them. */
    public static ByteBuffer intact(ByteBuffer batches) {
        int at = batches.position();
        while (batches.limit() - at >= RecordBatchFormat.HEADER_SIZE) {
            int size = RecordBatchFormat.sizeInBytes(batches, at);
            if (size < RecordBatchFormat.HEADER_SIZE
                    || size > batches.limit() - at
                    || RecordBatchFormat.magic(batches, at) != RecordBatchFormat.MAGIC_V2
                    || RecordBatchFormat.computeCrc(batches, at) != RecordBatchFormat.crc(batches, at)) {
                break;
            }
            at += size;
        }
        return batches.duplicate().limit(at);
    }
}
