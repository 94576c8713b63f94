package io.millrace.storage.producer;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.verification.LogProducer;
import io.millrace.storage.verification.Verification;
import io.millrace.storage.verification.Verifications;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The producers of one log (KIP-98). Checks the sequences and transactions of their batches. Owned by the log's writer, and by the loading
 * thread before the log is open.
 *
 * <p>Three things differ from Kafka. Retries of the batches of a former leader are recognised for longer. The number of producers is limited by a {@link ProducerBudget}: above the limit, those that have been
 * idle longest and have no open transaction are evicted. Like an expired producer, an evicted one continues with any sequence. And a
 * producer expires when it has been idle for the configured time, whatever timestamps its records have. So a producer of old records
 * does not lose its state at once.
 */
public final class ProducerStates {
    /** From this transaction version on, each transaction of a producer has its own epoch (KIP-890). */
    private static final int EPOCH_PER_TRANSACTION_VERSION = 2;

    private final ProducerBudget budget;
    private Verifications verifications = new Verifications();
    private final Map<Long, ProducerState> byId = new LinkedHashMap<>(16, 0.75f, true);
    private final TreeMap<Long, Long> openTransactions = new TreeMap<>();

    /** States before the changes that {@link #revertChanges} would undo. Empty for producers that were unknown. */
    private final Map<Long, Optional<ProducerState>> before = new HashMap<>();

    /** The producer of the last lookup, which is usually also that of the next one. */
    private long recentId = -1;

    private @Nullable ProducerState recent;

    private volatile int count;

    /** Creates states that count for no shared budget. */
    public ProducerStates(int maxProducers) {
        this(ProducerBudget.perLog(maxProducers));
    }

    public ProducerStates(ProducerBudget budget) {
        this.budget = budget;
    }

    /** Number of producers. Safe for any thread. */
    public int count() {
        return count;
    }

    /** Whether the log has the state of a producer. */
    public boolean knows(long producerId) {
        return state(producerId) != null;
    }

    /** The transaction verifications of this log, which other threads use too. */
    public Verifications verifications() {
        return verifications;
    }

    /** Takes over the verifications of the log that this one replaces. Both have the same batches. */
    public void verifications(Verifications replaced) {
        verifications = replaced;
    }

    /** First offsets of the open transactions, ascending. */
    public List<Long> openTransactions() {
        return List.copyOf(openTransactions.keySet());
    }

    /**
     * Checks a data batch of a producer with an id.
     *
     * @param previous the previous batch of the same append if it has the same producer. It counts as if it were in the log already
     * @param verified the verification by the transaction coordinator, null without one
     * @param fromClient whether sequences are checked. Otherwise only the producer epoch is
     */
    public ProducerCheckResult check(
            ByteBuffer batches,
            int at,
            @Nullable ByteBuffer previous,
            @Nullable Verification verified,
            boolean fromClient) {
        short epoch = RecordBatchFormat.producerEpoch(batches, at);
        ProducerState state = state(RecordBatchFormat.producerId(batches, at));
        if (fromClient && state != null) {
            ProducedBatch batch = ProducedBatch.of(batches, at, 0);
            ProducedBatch known = state.find(epoch, batch.firstSequence(), batch.lastSequence());
            if (known != null) {
                return new ProducerCheckResult.Duplicate(known.firstOffset(), known.lastOffset(), known.timestampMs());
            }
        }
        short lastEpoch = previous != null
                ? RecordBatchFormat.producerEpoch(previous, 0)
                : state == null ? ProducerState.NO_EPOCH : state.epoch();
        if (epoch < lastEpoch) {
            return fencedEpoch(epoch, lastEpoch);
        }
        ProducerCheckResult result = checkVerified(batches, at, previous, verified, state);
        if (fromClient && result instanceof ProducerCheckResult.Accepted) {
            result = checkSequence(batches, at, previous, state, lastEpoch);
        }
        return result instanceof ProducerCheckResult.Accepted ? checkNonTransactional(batches, at, state) : result;
    }

    private static ProducerCheckResult fencedEpoch(short epoch, short lastEpoch) {
        return new ProducerCheckResult.Refused(
                Errors.INVALID_PRODUCER_EPOCH,
                "producer epoch " + epoch + " is older than the current epoch " + lastEpoch);
    }

    /** Accepts the first batch of a transaction only if the coordinator has verified that the partition belongs to it (KIP-890). */
    private ProducerCheckResult checkVerified(
            ByteBuffer batches,
            int at,
            @Nullable ByteBuffer previous,
            @Nullable Verification verified,
            @Nullable ProducerState state) {
        if (!RecordBatchFormat.isTransactional(batches, at)) {
            return ProducerCheckResult.Accepted.INSTANCE;
        }
        boolean isOpen = state != null
                && state.hasTransaction()
                && state.epoch() == RecordBatchFormat.producerEpoch(batches, at);
        Verification pending = verifications.pending(RecordBatchFormat.producerId(batches, at));
        if (!isOpen && previous == null && (verified == null || verified != pending)) {
            return new ProducerCheckResult.Refused(
                    Errors.INVALID_TXN_STATE, "the batch does not belong to an ongoing transaction");
        }
        return pending == null
                ? ProducerCheckResult.Accepted.INSTANCE
                : checkFirstSequence(batches, at, pending, state);
    }

    private static ProducerCheckResult checkFirstSequence(
            ByteBuffer batches, int at, Verification verification, @Nullable ProducerState state) {
        int sequence = RecordBatchFormat.baseSequence(batches, at);
        if (verification.bumpsEpoch() && sequence != 0 && (state == null || state.isEmpty())) {
            return outOfOrder("the first sequence of an unknown producer is " + sequence + " instead of 0");
        }
        int lowest = verification.lowestSequence();
        return sequence > lowest
                ? outOfOrder("sequence " + sequence + " arrived before sequence " + lowest)
                : ProducerCheckResult.Accepted.INSTANCE;
    }

    private static ProducerCheckResult checkNonTransactional(
            ByteBuffer batches, int at, @Nullable ProducerState state) {
        return state != null && state.hasTransaction() && !RecordBatchFormat.isTransactional(batches, at)
                ? new ProducerCheckResult.Refused(
                        Errors.INVALID_TXN_STATE,
                        "the batch is not transactional, but its producer has an open transaction")
                : ProducerCheckResult.Accepted.INSTANCE;
    }

    /**
     * Checks the marker of a transaction.
     *
     * @param transactionVersion version of the transaction (KIP-890). From 2 on, the marker has a newer epoch than the transaction's
     *     batches. A repeated marker is accepted
     * @param lastActiveMsMax the marker is refused if the producer has written after this time
     */
    public ProducerCheckResult checkMarker(ByteBuffer batches, int at, int transactionVersion, long lastActiveMsMax) {
        TransactionMarker marker = TransactionMarker.read(batches, at);
        ProducerState state = state(RecordBatchFormat.producerId(batches, at));
        if (marker == null || state == null) {
            return ProducerCheckResult.Accepted.INSTANCE;
        }
        if (state.lastActiveMs() > lastActiveMsMax) {
            return new ProducerCheckResult.Refused(
                    Errors.INVALID_TXN_STATE, "the producer has written to the partition again");
        }
        short epoch = RecordBatchFormat.producerEpoch(batches, at);
        boolean ownEpoch = transactionVersion >= EPOCH_PER_TRANSACTION_VERSION;
        boolean repeated = epoch == state.epoch() && (!state.hasTransaction() || epoch == Short.MAX_VALUE);
        if (epoch < state.epoch() || (ownEpoch && epoch == state.epoch() && !repeated)) {
            return fencedEpoch(epoch, state.epoch());
        }
        return marker.coordinatorEpoch() < state.coordinatorEpoch()
                ? new ProducerCheckResult.Refused(
                        Errors.TRANSACTION_COORDINATOR_FENCED,
                        "coordinator epoch " + marker.coordinatorEpoch()
                                + " of the marker is older than the current epoch " + state.coordinatorEpoch())
                : ProducerCheckResult.Accepted.INSTANCE;
    }

    private static ProducerCheckResult checkSequence(
            ByteBuffer batches, int at, @Nullable ByteBuffer previous, @Nullable ProducerState state, short lastEpoch) {
        int first = RecordBatchFormat.baseSequence(batches, at);
        if (RecordBatchFormat.producerEpoch(batches, at) != lastEpoch) {
            return first == 0 || lastEpoch == ProducerState.NO_EPOCH
                    ? ProducerCheckResult.Accepted.INSTANCE
                    : outOfOrder("the first sequence of a new producer epoch is " + first + " instead of 0");
        }
        if (state == null || state.epoch() == ProducerState.NO_EPOCH) {
            return ProducerCheckResult.Accepted.INSTANCE;
        }
        int last = previous != null ? lastSequence(previous) : state.lastSequence();
        return isNext(last, first)
                ? ProducerCheckResult.Accepted.INSTANCE
                : outOfOrder("sequence " + first + " does not follow the last sequence " + last);
    }

    private static int lastSequence(ByteBuffer batch) {
        return ProducedBatch.of(batch, 0, 0).lastSequence();
    }

    private static boolean isNext(int last, int next) {
        return next == last + 1L || (next == 0 && last == Integer.MAX_VALUE);
    }

    private static ProducerCheckResult outOfOrder(String message) {
        return new ProducerCheckResult.Refused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, message);
    }

    /**
     * Updates the producer's state for a batch that is in the log or about to be written, at its final offset. Ignores batches without
     * a producer id.
     *
     * @param batches has the complete batch if it is a control batch, at least the header otherwise
     * @param nowMs time of the producer's activity, for {@link #expire}
     * @return the transaction that the batch starts or ends, null without one
     */
    public @Nullable TransactionChange apply(ByteBuffer batches, int at, long nowMs) {
        long id = RecordBatchFormat.producerId(batches, at);
        if (id < 0) {
            return null;
        }
        if (RecordBatchFormat.isControl(batches, at)) {
            TransactionMarker marker = TransactionMarker.read(batches, at);
            return marker == null ? null : endTransaction(batches, at, marker, nowMs);
        }
        saveForRevert(id);
        short epoch = RecordBatchFormat.producerEpoch(batches, at);
        long baseOffset = RecordBatchFormat.baseOffset(batches, at);
        ProducerState state = stateOrNew(id, nowMs);
        state.noteLeaderEpoch(RecordBatchFormat.leaderEpoch(batches, at), nowMs);
        state.add(epoch, ProducedBatch.of(batches, at, baseOffset), nowMs);
        if (!RecordBatchFormat.isTransactional(batches, at)) {
            return null;
        }
        verifications.transactionStarted(id, epoch);
        if (state.hasTransaction()) {
            return null;
        }
        state.beginTransaction(baseOffset);
        openTransactions.put(baseOffset, id);
        return new TransactionChange.Started(baseOffset);
    }

    private @Nullable TransactionChange endTransaction(
            ByteBuffer batches, int at, TransactionMarker marker, long nowMs) {
        long id = RecordBatchFormat.producerId(batches, at);
        long offset = RecordBatchFormat.baseOffset(batches, at);
        saveForRevert(id);
        ProducerState state = stateOrNew(id, nowMs);
        long first = state.transactionStart();
        state.endTransaction(RecordBatchFormat.producerEpoch(batches, at), marker.coordinatorEpoch(), nowMs);
        verifications.transactionEnded(id);
        if (first == ProducerState.NO_TRANSACTION) {
            return null;
        }
        openTransactions.remove(first);
        long stable = openTransactions.isEmpty() ? offset + 1 : openTransactions.firstKey();
        return new TransactionChange.Ended(id, first, offset, marker.commit(), stable);
    }

    private void saveForRevert(long id) {
        if (!before.containsKey(id)) {
            before.put(id, Optional.ofNullable(state(id)).map(ProducerState::copy));
        }
    }

    /** Confirms the applied batches: they are in the log. */
    public void confirmChanges() {
        if (!before.isEmpty()) {
            before.clear();
        }
    }

    /** Reverts the batches that were applied since {@link #confirmChanges}, because writing them failed. Expired producers stay removed. */
    public void revertChanges() {
        before.forEach(this::restore);
        before.clear();
        count = byId.size();
        recentId = -1;
        recent = null;
        openTransactions.clear();
        byId.forEach((id, state) -> {
            if (state.hasTransaction()) {
                openTransactions.put(state.transactionStart(), id);
            }
        });
    }

    private void restore(long id, Optional<ProducerState> saved) {
        verifications.transactionReverted(id);
        if (saved.isEmpty()) {
            byId.remove(id);
            return;
        }
        byId.put(id, saved.get());
        if (saved.get().hasTransaction()) {
            verifications.transactionStarted(id, saved.get().epoch());
        }
    }

    private @Nullable ProducerState state(long id) {
        if (id != recentId) {
            recent = byId.get(id);
            recentId = id;
        }
        return recent;
    }

    private ProducerState stateOrNew(long id, long nowMs) {
        ProducerState state = state(id);
        if (state == null) {
            state = new ProducerState();
            byId.put(id, state);
            recent = state;
            evictDownTo(budget.added(byId.size()), nowMs);
        }
        return state;
    }

    /** Evicts the producers that were idle longest. The latest one and those with an open transaction always stay. */
    public void evictDownTo(int maxProducers, long nowMs) {
        Iterator<ProducerState> oldestFirst = byId.values().iterator();
        while (byId.size() > maxProducers && oldestFirst.hasNext()) {
            ProducerState oldest = oldestFirst.next();
            if (!oldest.hasTransaction() && oldest != recent) {
                oldestFirst.remove();
                budget.evicted(nowMs - oldest.lastActiveMs());
            }
        }
        count = byId.size();
    }

    /** Removes producers that have been idle for the expiration time, unless they have an open transaction. */
    public void expire(long nowMs, long expirationMs) {
        byId.values().removeIf(state -> !state.hasTransaction() && nowMs - state.lastActiveMs() >= expirationMs);
        count = byId.size();
        recentId = -1;
        recent = null;
    }

    /** Returns the last record of each producer. */
    public Map<Long, LastRecord> lastRecords() {
        Map<Long, LastRecord> last = new HashMap<>();
        byId.forEach((id, state) -> last.put(
                id,
                new LastRecord(
                        state.isEmpty()
                                ? LastRecord.NO_DATA
                                : state.batch(state.count() - 1).lastOffset(),
                        state.epoch())));
        return last;
    }

    /** Visits all states for a snapshot, the least recently used producer first. */
    void forEachEntry(Consumer<ProducerSnapshot.Entry> action) {
        byId.forEach((id, state) -> ProducerSnapshot.addEntries(id, state, action));
    }

    int entryCount() {
        return byId.values().stream()
                .mapToInt(state -> Math.max(1, state.count()))
                .sum();
    }

    void restore(ProducerSnapshot.Entry entry) {
        ProducerState state = stateOrNew(entry.producerId(), entry.timestampMs());
        openTransactions.remove(state.transactionStart());
        if (entry.batch() != null) {
            state.add(entry.epoch(), entry.batch(), entry.timestampMs());
        }
        state.restore(entry.epoch(), entry.timestampMs(), entry.coordinatorEpoch(), entry.transactionStart());
        if (state.hasTransaction()) {
            openTransactions.put(state.transactionStart(), entry.producerId());
            verifications.transactionStarted(entry.producerId(), state.epoch());
        }
    }

    /** Returns all producers for the DescribeProducers API. */
    public List<LogProducer> active() {
        List<LogProducer> active = new ArrayList<>(byId.size());
        byId.forEach((id, state) -> active.add(new LogProducer(
                id,
                state.epoch(),
                state.lastSequence(),
                state.lastActiveMs(),
                state.coordinatorEpoch(),
                state.transactionStart())));
        return active;
    }
}
