package io.millrace.storage.check;

import io.millrace.protocol.records.RecordStream;
import io.millrace.storage.segment.BatchCursor;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;

/** Checks that the records of a batch match its header. */
final class RecordsCheck {
    private RecordsCheck() {}

    /** Returns the first problem of a batch whose checksum matches. */
    static Optional<String> problem(BatchCursor batch) throws IOException {
        try {
            return batch.readRecords(records -> problem(batch, records));
        } catch (KafkaException e) {
            return Optional.of("the records cannot be read: " + e.getMessage());
        }
    }

    private static Optional<String> problem(BatchCursor batch, RecordStream records) throws IOException {
        long previousOffset = batch.baseOffset() - 1;
        long latest = -1;
        while (records.next()) {
            if (records.offset() <= previousOffset || records.offset() > batch.lastOffset()) {
                return Optional.of("the record at offset " + records.offset() + " is out of order");
            }
            previousOffset = records.offset();
            latest = Math.max(latest, records.timestamp());
        }
        return latest == batch.maxTimestamp()
                ? Optional.empty()
                : Optional.of("the header has a largest timestamp of " + batch.maxTimestamp()
                        + ", but the records have " + latest);
    }
}
