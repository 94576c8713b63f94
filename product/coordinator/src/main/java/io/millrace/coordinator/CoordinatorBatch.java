package io.millrace.coordinator;

import io.millrace.coordinator.CoordinatorShardFactory.KeyValue;
import io.millrace.coordinator.EncodedRecord.EndOfTransaction;
import io.millrace.coordinator.EncodedRecord.InTransaction;
import io.millrace.storage.TransactionVerificationState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** Records that are appended together, and the replies that wait for them. Owned by the shard's thread. */
final class CoordinatorBatch {
    /** Key and value lengths take up to five bytes each, the header count one. */
    private static final int RECORD_OVERHEAD = DefaultRecord.MAX_RECORD_OVERHEAD + 11;

    /** The only record of a marker's batch; key and value have a few bytes each. */
    private static final int MARKER_BYTES = RECORD_OVERHEAD + 16;

    private final long undoMark;
    private final Producer producer;
    private final List<SimpleRecord> records = new ArrayList<>();
    private final List<Reply<?>> replies = new ArrayList<>();
    private final List<ReplyHandle<?>> replyHandles = new ArrayList<>();
    private TransactionVerificationState terms = TransactionVerificationState.NONE;
    private @Nullable ByteBuffer marker;
    private int bytes = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

    /**
     * @param undoMark the state before the first change of this batch
     * @param first the first record; the caller adds it afterwards
     */
    CoordinatorBatch(long undoMark, EncodedRecord first) {
        this.undoMark = undoMark;
        this.producer = Producer.of(first);
    }

    /** Producer id and epoch of the batch header, which apply to all its records. */
    private record Producer(long id, short epoch) {
        private static final Producer NONE = new Producer(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);

        static Producer of(EncodedRecord record) {
            return switch (record) {
                case KeyValue plain -> NONE;
                case InTransaction part -> new Producer(part.producerId(), part.producerEpoch());
                case EndOfTransaction end -> new Producer(end.producerId(), end.producerEpoch());
            };
        }
    }

    /** The most bytes that a record adds to a batch. */
    static int maxBytes(EncodedRecord record) {
        return switch (record) {
            case KeyValue plain -> maxBytes(plain);
            case InTransaction part -> maxBytes(part.record());
            case EndOfTransaction end -> MARKER_BYTES;
        };
    }

    private static int maxBytes(KeyValue record) {
        ByteBuffer value = record.value();
        return RECORD_OVERHEAD + record.key().remaining() + (value == null ? 0 : value.remaining());
    }

    /** Whether records of this size fit an empty batch. */
    static boolean fits(long recordBytes, int maxBatchBytes) {
        return DefaultRecordBatch.RECORD_BATCH_OVERHEAD + recordBytes <= maxBatchBytes;
    }

    /** Whether the record may be in this batch: all records have the same producer, and a marker is alone in its batch. */
    boolean accepts(EncodedRecord record) {
        boolean isMarker = record instanceof EndOfTransaction;
        return marker == null && (records.isEmpty() || !isMarker) && producer.equals(Producer.of(record));
    }

    boolean hasRoom(long recordBytes, int maxBatchBytes) {
        return bytes + recordBytes <= maxBatchBytes;
    }

    void add(long timestampMs, EncodedRecord record) {
        switch (record) {
            case KeyValue plain -> addRecord(timestampMs, plain);
            case InTransaction part -> {
                addRecord(timestampMs, part.record());
                if (part.verification() != null) {
                    terms = TransactionVerificationState.verified(part.verification());
                }
            }
            case EndOfTransaction end -> {
                marker = end.marker().batch(timestampMs, end.producerId(), end.producerEpoch());
                terms = end.terms();
            }
        }
        bytes += maxBytes(record);
    }

    private void addRecord(long timestampMs, KeyValue record) {
        records.add(new SimpleRecord(timestampMs, record.key(), record.value()));
    }

    /**
     * Adds replies to send once this batch is committed.
     *
     * @param handles requests to fail if it is not, whether they have a reply yet or not
     */
    void attach(List<Reply<?>> more, List<ReplyHandle<?>> handles) {
        replies.addAll(more);
        replyHandles.addAll(handles);
    }

    long undoMark() {
        return undoMark;
    }

    int bytes() {
        return bytes;
    }

    /** The transaction that the batch belongs to or ends, for the log's checks. */
    TransactionVerificationState terms() {
        return terms;
    }

    /** @param compression for records; markers are never compressed */
    ByteBuffer build(Compression compression) {
        if (marker != null) {
            return marker;
        }
        ByteBuffer batch = buildRecords(compression);
        boolean fits = batch.remaining() <= bytes; // compression can make incompressible records larger than allowed
        return fits ? batch : buildRecords(Compression.NONE);
    }

    private ByteBuffer buildRecords(Compression compression) {
        boolean isTransactional = !producer.equals(Producer.NONE);
        return MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        0L,
                        compression,
                        TimestampType.CREATE_TIME,
                        producer.id(),
                        producer.epoch(),
                        isTransactional ? 0 : RecordBatch.NO_SEQUENCE,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        isTransactional,
                        records.toArray(SimpleRecord[]::new))
                .buffer();
    }

    List<Reply<?>> replies() {
        return replies;
    }

    /** Fails all requests whose commands were executed while this was the last batch. */
    void fail(Errors error) {
        replyHandles.forEach(replyHandle -> replyHandle.fail(error));
    }
}
