package io.millrace.storage.check;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Checks that the records of a batch match its header. */
final class RecordsCheck {
    private RecordsCheck() {}

    /** Returns the first problem of a batch whose checksum matches. */
    static Optional<String> problem(ByteBuffer bytes) {
        try {
            MutableRecordBatch batch =
                    MemoryRecords.readableRecords(bytes).batches().iterator().next();
            return problem(batch);
        } catch (RuntimeException e) { // decompressors throw different exceptions
            return Optional.of("the records cannot be read: " + e.getMessage());
        }
    }

    private static Optional<String> problem(MutableRecordBatch batch) {
        int count = 0;
        long latest = -1;
        long previousOffset = batch.baseOffset() - 1;
        try (var records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            while (records.hasNext()) {
                Record record = records.next();
                if (record.offset() <= previousOffset || record.offset() > batch.lastOffset()) {
                    return Optional.of("the record at offset " + record.offset() + " is out of order");
                }
                previousOffset = record.offset();
                latest = Math.max(latest, record.timestamp());
                count++;
            }
        }
        Integer headerCount = batch.countOrNull();
        if (headerCount != null && headerCount != count) {
            return Optional.of("the header has a count of " + headerCount + " records, but there are " + count);
        }
        boolean hasCreateTime = batch.timestampType() == TimestampType.CREATE_TIME;
        return hasCreateTime && count > 0 && latest != batch.maxTimestamp()
                ? Optional.of("the header has a largest timestamp of " + batch.maxTimestamp()
                        + ", but the records have " + latest)
                : Optional.empty();
    }
}
