package io.millrace.storage.verification;

/**
 * The verification of a transaction by its coordinator (KIP-890): whether the transaction is open and has this partition. An append passes
 * it to the log as proof. A marker that is written in the meantime invalidates it, so that a late confirmation admits no batch. Compared
 * by identity. Safe for any thread.
 */
public final class Verification {
    private final boolean bumpsEpoch;
    private short epoch;
    private int lowestSequence;
    private boolean confirmed;
    private short confirmedEpoch;

    Verification(short epoch, int sequence, boolean bumpsEpoch) {
        this.epoch = epoch;
        this.lowestSequence = sequence;
        this.bumpsEpoch = bumpsEpoch;
    }

    /** Whether each transaction of the producer has its own epoch (transaction version 2). Sequences then start at 0. */
    public boolean bumpsEpoch() {
        return bumpsEpoch;
    }

    /** Lowest sequence of the batches that wait for this verification. It has to be written first. */
    public synchronized int lowestSequence() {
        return lowestSequence;
    }

    synchronized void addBatch(short batchEpoch, int sequence) {
        if (batchEpoch > epoch || (batchEpoch == epoch && sequence < lowestSequence)) {
            epoch = batchEpoch;
            lowestSequence = sequence;
        }
    }

    /** Records the coordinator's confirmation for an epoch of the producer. */
    public synchronized void confirm(short producerEpoch) {
        confirmed = true;
        confirmedEpoch = producerEpoch;
    }

    /** Whether the coordinator has confirmed the transaction for this epoch of the producer. */
    public synchronized boolean isConfirmed(short producerEpoch) {
        return confirmed && confirmedEpoch == producerEpoch;
    }
}
