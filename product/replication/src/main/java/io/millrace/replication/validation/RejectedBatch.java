package io.millrace.replication.validation;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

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

    /** Has Kafka's error code, after which producers do not retry. They would after CORRUPT_MESSAGE, and hold up their later batches. */
    static RejectedBatch undecompressable(@Nullable String reason) {
        return of(
                Errors.UNKNOWN_SERVER_ERROR,
                reason + ". Check the producer's compression library, or choose another codec.");
    }

    /** @param batchIndex index of the record in its batch, from 0 */
    public record RecordError(int batchIndex, String message) {}
}
