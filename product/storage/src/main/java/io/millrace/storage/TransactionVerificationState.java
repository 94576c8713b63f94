package io.millrace.storage;

import io.millrace.storage.verification.Verification;
import org.jspecify.annotations.Nullable;

/**
 * The conditions that an append has to meet in the state of its producer and transaction (KIP-890).
 *
 * @param verification a verification that the transaction coordinator has confirmed. Null if the transaction is already open in
 *     the log
 * @param markerVersion for a marker: transaction version of the transaction that it ends
 * @param lastActiveMsMax for a marker: it is rejected if its producer has written after this time, in ms since the epoch
 * @param mayOvertake whether an earlier batch of the producer may still be missing. If the log does not know the producer, it
 *     rejects every sequence but 0 with UNKNOWN_PRODUCER_ID
 */
public record TransactionVerificationState(
        @Nullable Verification verification, int markerVersion, long lastActiveMsMax, boolean mayOvertake) {
    /** An append without a transaction, or to one that is already open in the log. */
    public static final TransactionVerificationState NONE =
            new TransactionVerificationState(null, 0, Long.MAX_VALUE, false);

    public static TransactionVerificationState verified(Verification verification) {
        return new TransactionVerificationState(verification, 0, Long.MAX_VALUE, false);
    }

    public static TransactionVerificationState marker(int transactionVersion) {
        return new TransactionVerificationState(null, transactionVersion, Long.MAX_VALUE, false);
    }

    /** A marker that aborts a transaction without a coordinator, unless the producer has become active again. */
    public static TransactionVerificationState abandoned(long lastActiveMs) {
        return new TransactionVerificationState(null, 0, lastActiveMs, false);
    }

    public TransactionVerificationState withMayOvertake(boolean value) {
        return new TransactionVerificationState(verification, markerVersion, lastActiveMsMax, value);
    }
}
