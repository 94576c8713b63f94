package io.millrace.metadata;

import org.apache.kafka.common.Uuid;
import org.pcollections.PMap;

/**
 * One deletion of a topic that can be restored, or was restored.
 *
 * @param topicId the id that the topic had
 * @param name the name that the topic had
 * @param lastLeaderEpoch highest leader epoch of its partitions. Records from after the deletion have a higher one
 * @param transactions outcomes of the transactions that were open, by producer id. Their markers found no partition
 */
public record Deletion(
        Uuid topicId, String name, long timeMs, int lastLeaderEpoch, PMap<Long, TransactionOutcome> transactions) {

    /**
     * The marker of a transaction.
     *
     * @param version transaction version (KIP-890). From 2 on, the marker has a higher producer epoch than the records
     */
    public record TransactionOutcome(
            long producerId, short producerEpoch, boolean commit, int coordinatorEpoch, short version) {}

    public Deletion with(TransactionOutcome outcome) {
        return new Deletion(topicId, name, timeMs, lastLeaderEpoch, transactions.plus(outcome.producerId(), outcome));
    }
}
