package io.millrace.replication.partition;

import io.millrace.metadata.Deletion;
import io.millrace.metadata.Deletion.TransactionOutcome;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.verification.LogProducer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the markers that the log of a restored topic has missed: its transactions ended while the topic was deleted.
 * Pure.
 */
final class InterruptedTransactions {
    private static final int EPOCH_PER_TRANSACTION_VERSION = 2;

    private InterruptedTransactions() {}

    /** @param deletions of the topic, the oldest first */
    static List<TransactionMarkerAppend> markers(
            PartitionLog log, List<LogProducer> producers, List<Deletion> deletions, long nowMs) {
        List<TransactionMarkerAppend> markers = new ArrayList<>();
        for (LogProducer producer : producers) {
            if (producer.transactionStart() >= 0) {
                log.epochAt(Math.max(producer.transactionStart(), log.logStartOffset()))
                        .flatMap(leaderEpoch -> outcome(deletions, producer, leaderEpoch))
                        .ifPresent(outcome -> markers.add(marker(producer, outcome, nowMs)));
            }
        }
        return markers;
    }

    /** A transaction that has begun after a deletion has another outcome than the recorded one. */
    private static Optional<TransactionOutcome> outcome(
            List<Deletion> deletions, LogProducer producer, int leaderEpoch) {
        return deletions.stream()
                .filter(deletion -> leaderEpoch <= deletion.lastLeaderEpoch())
                .flatMap(deletion -> Stream.ofNullable(deletion.transactions().get(producer.producerId())))
                .findFirst();
    }

    /** A leader that learned of the deletion late may have records of the producer's next transaction. They are aborted. */
    private static TransactionMarkerAppend marker(LogProducer producer, TransactionOutcome outcome, long nowMs) {
        int recordsEpoch = outcome.producerEpoch() - (outcome.version() >= EPOCH_PER_TRANSACTION_VERSION ? 1 : 0);
        TransactionMarker marker = new TransactionMarker(
                outcome.commit() && producer.epoch() <= recordsEpoch,
                Math.max(outcome.coordinatorEpoch(), producer.coordinatorEpoch()));
        short epoch = (short) Math.max(outcome.producerEpoch(), producer.epoch());
        return new TransactionMarkerAppend(
                marker.batch(nowMs, producer.producerId(), epoch), TransactionVerificationState.NONE);
    }
}
