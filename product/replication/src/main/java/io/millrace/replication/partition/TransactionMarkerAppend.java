package io.millrace.replication.partition;

import io.millrace.metadata.Deletion;
import io.millrace.metadata.Deletion.TransactionOutcome;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.verification.LogProducer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Append of a transaction marker to one partition. */
final class TransactionMarkerAppend extends PartitionAppend {
    private static final int EPOCH_PER_TRANSACTION_VERSION = 2;

    private final TransactionVerificationState terms;
    private final CompletableFuture<Errors> outcome = new CompletableFuture<>();

    TransactionMarkerAppend(ByteBuffer batch, TransactionVerificationState terms) {
        this(batch, terms, ACKS_ALL);
    }

    private TransactionMarkerAppend(ByteBuffer batch, TransactionVerificationState terms, short acks) {
        super(batch, Origin.COORDINATOR, acks);
        this.terms = terms;
    }

    /**
     * Returns the markers that the log of a restored topic has missed: its transactions ended while the topic was deleted. Each
     * completes when it is written, because other appends only have to come after it. The next leader writes one that was lost.
     *
     * @param deletions of the topic, the oldest first
     */
    static List<TransactionMarkerAppend> missedBy(
            PartitionLog log, List<LogProducer> producers, List<Deletion> deletions, long nowMs) {
        List<TransactionMarkerAppend> markers = new ArrayList<>();
        for (LogProducer producer : producers) {
            if (producer.transactionStart() >= 0) {
                log.epochAt(Math.max(producer.transactionStart(), log.logStartOffset()))
                        .flatMap(leaderEpoch -> recordedOutcome(deletions, producer, leaderEpoch))
                        .ifPresent(outcome -> markers.add(marker(producer, outcome, nowMs)));
            }
        }
        return markers;
    }

    /** A transaction that has begun after a deletion has another outcome than the recorded one. */
    private static Optional<TransactionOutcome> recordedOutcome(
            List<Deletion> deletions, LogProducer producer, int leaderEpoch) {
        return deletions.stream()
                .filter(deletion -> leaderEpoch <= deletion.lastLeaderEpoch())
                .flatMap(deletion -> deletion.outcomeOf(producer.producerId()).stream())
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
                marker.batch(nowMs, producer.producerId(), epoch), TransactionVerificationState.NONE, ACKS_NONE);
    }

    CompletableFuture<Errors> outcome() {
        return outcome;
    }

    @Override
    public TransactionVerificationState transaction() {
        return terms;
    }

    @Override
    protected void bufferFree() {
        // The buffer is on the heap and belongs to this append alone.
    }

    @Override
    protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
        outcome.complete(error);
    }
}
