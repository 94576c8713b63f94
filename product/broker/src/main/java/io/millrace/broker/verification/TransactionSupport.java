package io.millrace.broker.verification;

import org.apache.kafka.common.protocol.Errors;

/** The transaction protocol that a client supports, according to the version of its request (KIP-890). */
public enum TransactionSupport {
    /** The client adds partitions to its transactions itself, and does not know the error TRANSACTION_ABORTABLE. */
    BASIC,
    /** Like {@link #BASIC}, but the client knows TRANSACTION_ABORTABLE. */
    ABORTABLE,
    /**
     * The broker adds partitions to transactions, and each transaction has a new producer epoch (transaction version
     * 2).
     */
    IMPLICIT;

    public static TransactionSupport ofProduce(short version) {
        return version >= 12 ? IMPLICIT : version >= 11 ? ABORTABLE : BASIC;
    }

    public static TransactionSupport ofOffsetCommit(short version) {
        return version >= 5 ? IMPLICIT : version >= 4 ? ABORTABLE : BASIC;
    }

    /**
     * Converts an error of the transaction coordinator to the one that this client expects from a partition leader.
     */
    Errors translate(Errors coordinatorError) {
        return switch (coordinatorError) {
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case CLUSTER_AUTHORIZATION_FAILED -> Errors.INVALID_TXN_STATE;
            case TRANSACTION_ABORTABLE -> this == BASIC ? Errors.INVALID_TXN_STATE : coordinatorError;
            default -> coordinatorError;
        };
    }
}
