package io.millrace.replication.validation;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reason why a producer's batch is not appended.
 *
 * @param recordErrors the invalid records (KIP-467); empty if the whole batch is invalid
 */
public record RejectedBatch(Errors error, String message, List<RecordError> recordErrors) {
    public RejectedBatch {
        recordErrors = List.copyOf(recordErrors);
    }

    static RejectedBatch of(Errors error, String message) {
        return new RejectedBatch(error, message, List.of());
    }

    /** @param batchIndex index of the record in its batch, from 0 */
    public record RecordError(int batchIndex, String message) {}
}
