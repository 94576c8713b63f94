package io.millrace.coordinator.transaction.record;

import io.millrace.coordinator.record.MalformedRecordException;

/** The state of a transactional id, with its number in records (KIP-98, KIP-360). */
public enum TransactionStatus {
    EMPTY(0, "Empty"),
    ONGOING(1, "Ongoing"),
    PREPARE_COMMIT(2, "PrepareCommit"),
    PREPARE_ABORT(3, "PrepareAbort"),
    COMPLETE_COMMIT(4, "CompleteCommit"),
    COMPLETE_ABORT(5, "CompleteAbort"),
    DEAD(6, "Dead"),
    PREPARE_EPOCH_FENCE(7, "PrepareEpochFence");

    private final int number;
    private final String text;

    TransactionStatus(int number, String text) {
        this.number = number;
        this.text = text;
    }

    /** Kafka's name of the state, as in responses and tools. */
    public String text() {
        return text;
    }

    int number() {
        return number;
    }

    static TransactionStatus of(byte number) {
        TransactionStatus[] all = values();
        if (number < 0 || number >= all.length) {
            throw new MalformedRecordException("unknown transaction state " + number);
        }
        return all[number];
    }
}
