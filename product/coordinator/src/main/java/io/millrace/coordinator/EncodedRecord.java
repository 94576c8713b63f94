package io.millrace.coordinator;

import io.millrace.coordinator.CoordinatorShardFactory.KeyValue;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.verification.Verification;
import org.jspecify.annotations.Nullable;

/** A change as a record of the internal topic: plain, part of a producer's transaction, or the end of one. */
public sealed interface EncodedRecord permits KeyValue, EncodedRecord.InTransaction, EncodedRecord.EndOfTransaction {
    /**
     * A record that takes effect when its producer's transaction is committed. Its batch has the producer's id and epoch.
     *
     * @param verification the transaction coordinator's confirmation of the transaction; null if it is already open in the log
     */
    record InTransaction(
            KeyValue record,
            long producerId,
            short producerEpoch,
            @Nullable Verification verification) implements EncodedRecord {}

    /** The marker that ends a producer's transaction, in a batch by itself. */
    record EndOfTransaction(
            long producerId, short producerEpoch, TransactionMarker marker, TransactionVerificationState terms)
            implements EncodedRecord {}
}
