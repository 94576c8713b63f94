package io.millrace.storage.producer;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of one producer in one log: its epoch, its last five batches and its open transaction. */
final class ProducerState {
    static final short NO_EPOCH = -1;
    static final int NO_COORDINATOR_EPOCH = -1;
    static final long NO_TRANSACTION = -1;

    /** The maximum of max.in.flight.requests.per.connection with idempotence. Retries of this many batches are recognised. */
    static final int KEPT_BATCHES = 5;

    /** The default of delivery.timeout.ms. After that, a producer retries nothing that it has sent to a former leader. */
    static final long FORMER_LEADER_KEPT_MS = 120_000;

    private static final int NO_LEADER_EPOCH = -1;

    private short epoch = NO_EPOCH;
    private final ProducedBatch[] batches = new ProducedBatch[KEPT_BATCHES];
    private int count;
    private long lastActiveMs = -1;
    private int coordinatorEpoch = NO_COORDINATOR_EPOCH;
    private long transactionStart = NO_TRANSACTION;

    /** That of the last batch. A snapshot does not have it. */
    private int leaderEpoch = NO_LEADER_EPOCH;

    /**
     * The last batches before the last change of leader. The limit of five holds for each connection, so a producer can send many batches to
     * the new leader before a slow former one refuses these. Their retries would then be out of order until they time out.
     */
    private List<ProducedBatch> ofFormerLeader = List.of();

    private long leaderChangedMs;

    /** Copies the state, so that changes can be reverted. */
    ProducerState copy() {
        ProducerState copy = new ProducerState();
        System.arraycopy(batches, 0, copy.batches, 0, count);
        copy.epoch = epoch;
        copy.count = count;
        copy.lastActiveMs = lastActiveMs;
        copy.coordinatorEpoch = coordinatorEpoch;
        copy.transactionStart = transactionStart;
        copy.leaderEpoch = leaderEpoch;
        copy.ofFormerLeader = ofFormerLeader;
        copy.leaderChangedMs = leaderChangedMs;
        return copy;
    }

    short epoch() {
        return epoch;
    }

    long lastActiveMs() {
        return lastActiveMs;
    }

    int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    /** Offset of the first record of the open transaction, or {@link #NO_TRANSACTION}. */
    long transactionStart() {
        return transactionStart;
    }

    boolean hasTransaction() {
        return transactionStart != NO_TRANSACTION;
    }

    boolean isEmpty() {
        return count == 0;
    }

    int count() {
        return count;
    }

    /** Returns one of the kept batches. The oldest has index 0. */
    ProducedBatch batch(int index) {
        return batches[index];
    }

    int lastSequence() {
        return count == 0 ? ProducedBatch.NO_SEQUENCE : batches[count - 1].lastSequence();
    }

    /** Returns the kept batch with exactly these sequences, null if there is none. */
    @Nullable
    ProducedBatch find(short producerEpoch, int firstSequence, int lastSequence) {
        if (producerEpoch != epoch) {
            return null;
        }
        for (int i = 0; i < count + ofFormerLeader.size(); i++) {
            ProducedBatch batch = i < count ? batches[i] : ofFormerLeader.get(i - count);
            if (batch.firstSequence() == firstSequence && batch.lastSequence() == lastSequence) {
                return batch;
            }
        }
        return null;
    }

    /** To be called before a batch of this leader epoch is added. */
    void noteLeaderEpoch(int next, long nowMs) {
        if (next != leaderEpoch) {
            ofFormerLeader = leaderEpoch == NO_LEADER_EPOCH ? List.of() : List.of(Arrays.copyOf(batches, count));
            leaderChangedMs = nowMs;
            leaderEpoch = next;
        } else if (nowMs - leaderChangedMs > FORMER_LEADER_KEPT_MS) {
            ofFormerLeader = List.of();
        }
    }

    void add(short producerEpoch, ProducedBatch batch, long nowMs) {
        startEpoch(producerEpoch);
        if (count == KEPT_BATCHES) {
            System.arraycopy(batches, 1, batches, 0, KEPT_BATCHES - 1);
            count--;
        }
        batches[count++] = batch;
        lastActiveMs = nowMs;
    }

    private void startEpoch(short producerEpoch) {
        if (producerEpoch != epoch) {
            count = 0;
            ofFormerLeader = List.of();
            epoch = producerEpoch;
        }
    }

    void beginTransaction(long firstOffset) {
        if (transactionStart == NO_TRANSACTION) {
            transactionStart = firstOffset;
        }
    }

    void endTransaction(short producerEpoch, int newCoordinatorEpoch, long nowMs) {
        startEpoch(producerEpoch);
        transactionStart = NO_TRANSACTION;
        coordinatorEpoch = newCoordinatorEpoch;
        lastActiveMs = nowMs;
    }

    /** Sets the state from an entry of a snapshot. */
    void restore(short producerEpoch, long activeMs, int snapshotCoordinatorEpoch, long snapshotTransactionStart) {
        startEpoch(producerEpoch);
        lastActiveMs = activeMs;
        coordinatorEpoch = snapshotCoordinatorEpoch;
        transactionStart = snapshotTransactionStart;
    }
}
