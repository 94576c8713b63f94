package io.millrace.storage.verification;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The transaction verifications of one log (KIP-890). A producer may write transactional batches to the log if it has an open transaction
 * there, or after its transaction coordinator has verified that the partition belongs to the transaction. Any thread starts and cancels
 * verifications. The log's writer reports the transactions that start and end.
 */
public final class Verifications {
    /** Producer epochs by the ids of producers with an open transaction in the log. */
    private final Map<Long, Short> open = new ConcurrentHashMap<>();

    private final Map<Long, Verification> pending = new ConcurrentHashMap<>();

    /**
     * Starts to verify a transactional batch, or returns the pending verification of its producer.
     *
     * @param bumpsEpoch whether each transaction of the producer has its own epoch (transaction version 2)
     * @return null if the transaction is open in the log, so that no verification is necessary
     */
    public @Nullable Verification begin(long producerId, short epoch, int sequence, boolean bumpsEpoch) {
        if (isOpen(producerId, epoch)) {
            return null;
        }
        Verification verification =
                pending.computeIfAbsent(producerId, id -> new Verification(epoch, sequence, bumpsEpoch));
        verification.addBatch(epoch, sequence);
        return verification;
    }

    /** Removes a verification that the coordinator has denied, or that ended without a response. */
    public void cancel(long producerId, Verification verification) {
        pending.remove(producerId, verification);
    }

    private boolean isOpen(long producerId, short epoch) {
        Short openEpoch = open.get(producerId);
        return openEpoch != null && openEpoch == epoch;
    }

    /** Returns the verification of a producer that is not used or cancelled yet, null without one. */
    public @Nullable Verification pending(long producerId) {
        return pending.get(producerId);
    }

    /** Reports that a batch of the transaction is in the log. */
    public void transactionStarted(long producerId, short epoch) {
        open.put(producerId, epoch);
        pending.remove(producerId);
    }

    /** Reports that writing the batch that started the transaction has failed. */
    public void transactionReverted(long producerId) {
        open.remove(producerId);
    }

    /** Reports that the transaction has ended. A pending verification of the producer becomes invalid. */
    public void transactionEnded(long producerId) {
        open.remove(producerId);
        pending.remove(producerId);
    }
}
