package io.millrace.metadata;

import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.pcollections.PMap;

/**
 * One deletion of a topic that can be restored, or was restored. A topic that the metadata has lost has one too, from the time when a
 * broker found its logs.
 *
 * @param topicId the id that the topic had
 * @param name the name that the topic had
 * @param lastLeaderEpoch highest leader epoch of its partitions. Records from after the deletion have a higher one
 * @param transactions outcomes of the transactions that were open, by producer id. Their markers found no partition
 */
public record Deletion(
        Uuid topicId, String name, long timeMs, int lastLeaderEpoch, PMap<Long, TransactionOutcome> transactions) {
    /** The last leader epoch of a lost topic, until its logs are read for the adoption. */
    public static final int UNKNOWN_EPOCH = -1;

    /**
     * The marker of a transaction.
     *
     * @param version transaction version (KIP-890). From 2 on, the marker has a higher producer epoch than the records
     */
    public record TransactionOutcome(
            long producerId, short producerEpoch, boolean commit, int coordinatorEpoch, short version) {
        /** Stands for the outcome of each transaction that has none of its own. */
        public static final TransactionOutcome ABORT_OTHERS =
                new TransactionOutcome(-1, (short) 0, false, 0, (short) 0);
    }

    public Optional<TransactionOutcome> outcomeOf(long producerId) {
        return Optional.ofNullable(
                transactions.getOrDefault(producerId, transactions.get(TransactionOutcome.ABORT_OTHERS.producerId())));
    }

    public boolean awaitsAdoption() {
        return lastLeaderEpoch == UNKNOWN_EPOCH;
    }

    public Deletion with(TransactionOutcome outcome) {
        return new Deletion(topicId, name, timeMs, lastLeaderEpoch, transactions.plus(outcome.producerId(), outcome));
    }
}
