package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.Batches.Keyed;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TestStore;
import io.millrace.storage.partition.RelocatableLog;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The expected contents of one log. Invariants: no durable record is lost, none appears twice or out of order, and none appears
 * that was never sent. The start offset never moves back behind a durable one. Retries are recognized. Compaction removes only
 * what {@link ModelView} allows.
 */
final class LogModel {
    private static final int KEYS = 12;

    final TopicIdPartition partition;
    final LogConfig config;
    final Random random;
    final LongSupplier nowMs;
    private final Executor writes;
    final List<ModelBatch> batches = new ArrayList<>();

    /** All records by offset, with a filler for each gap. */
    final List<ModelRecord> records = new ArrayList<>();

    /** Offsets without a record, because the leader's log had none there. */
    final BitSet gaps = new BitSet();

    /** Batches without a result, in the order of their appends. */
    private final Deque<ModelBatch> pending = new ArrayDeque<>();

    private final Map<Long, Integer> nextSequence = new HashMap<>();

    /** Producers with a rejected batch, which continue when none of their batches is pending. */
    private final Set<Long> rejectedProducers = new HashSet<>();

    /**
     * Producers that the log may have forgotten, because a power failure can lose all of their batches with durability=memory.
     */
    private final Set<Long> uncertainProducers = new HashSet<>();

    /** They are uncertain again when the log loses a batch of theirs, which may be the only one that it knew. */
    private final Set<Long> onceUncertain = new HashSet<>();

    /** For producers that were forgotten: the offset from which on the log knows their batches again. */
    private final Map<Long, Long> knownFrom = new HashMap<>();

    private @Nullable ModelTruncation truncation;
    private final List<CompletableFuture<Void>> pendingStarts = new ArrayList<>();
    private long durableEnd;
    private long durableStart;
    private long committed;

    /** The highest {@link #committed} offset, which a power failure does not reduce: other brokers have the records. */
    private long highestCommitted;

    /** Offset from which on the log knows about transactions. */
    private long transactionsFrom;

    private boolean mayHaveMoved;
    private int epoch;
    private int sent;
    private int compactedRecords;

    LogModel(TopicIdPartition partition, LogConfig config, Random random, LongSupplier nowMs, Executor writes) {
        this.writes = writes;
        this.partition = partition;
        this.config = config;
        this.random = random;
        this.nowMs = nowMs;
    }

    long end() {
        return records.size();
    }

    /** Returns a listener that follows the log's durable end. */
    LogListener listener() {
        return new LogListener() {
            @Override
            public void appended(LogPosition end) {
                assertThat(end.offset()).isGreaterThanOrEqualTo(durableEnd);
            }

            @Override
            public void durable(LogPosition end) {
                assertThat(end.offset()).as("durable end of %s", partition).isGreaterThanOrEqualTo(durableEnd);
                durableEnd = end.offset();
            }

            @Override
            public void truncated(LogPosition end) {
                ModelTruncation present = Objects.requireNonNull(truncation);
                present.checkEnd(LogModel.this, end.offset());
                assertThat(pending).isEmpty();
                truncateTo(end.offset(), present.restarts());
            }

            @Override
            public void failed(Throwable cause) {}
        };
    }

    /** Whether appends may be truncated without a result. */
    boolean isBeingTruncated() {
        return truncation != null && truncation.isPending();
    }

    /** Truncates the log behind its compacted part, or restarts it without records. */
    void truncate(PartitionLog log, boolean restarts) {
        if (isBeingTruncated() || !areStartsComplete()) {
            return;
        }
        long start = log.logStartOffset();
        long from = restarts ? 0 : config.cleanup().compacts() ? Math.max(start, committed) : start;
        long offset = from + random.nextInt((int) Math.max(0, end() - from) + 3);
        if (restarts && offset >= end()) {
            // behind any possible end, so that it shows after a crash whether the log was restarted
            offset += pending.stream()
                            .mapToInt(batch -> batch.records().size() + 4)
                            .sum()
                    + 1;
        }
        CompletableFuture<LogPosition> result = new CompletableFuture<>();
        truncation = new ModelTruncation(offset, restarts, result);
        log.listen(listener()); // a log that was opened while its directory was offline has none
        var _ = (restarts ? log.restart(offset) : log.truncate(offset)).thenAccept(result::complete);
        // After a failure there is no result, because the next start may still complete the truncation.
    }

    private void truncateTo(long end, boolean restarts) {
        if (restarts) {
            uncertainProducers.clear();
            batches.clear();
            transactionsFrom = end;
            addGapsTo(end);
        }
        removeBehind(end);
        durableEnd = end;
        durableStart = Math.min(durableStart, end);
        committed = restarts ? end : Math.min(committed, end);
        highestCommitted = restarts ? end : Math.min(highestCommitted, end);
        epoch = records.isEmpty() ? 0 : records.getLast().epoch() + random.nextInt(2);
    }

    private void addGapsTo(long offset) {
        while (end() < offset) {
            gaps.set((int) end());
            Keyed filler = new Keyed(end(), nowMs.getAsLong(), "gap", null);
            records.add(new ModelRecord(filler, epoch, nowMs.getAsLong()));
        }
    }

    /** Sets the high watermark to the durable end. */
    void commit(PartitionLog log) {
        if (isBeingTruncated()) {
            return; // the truncation may remove the records
        }
        committed = log.durableEnd().offset();
        highestCommitted = Math.max(highestCommitted, committed);
        log.committed(committed);
    }

    long committed() {
        return committed;
    }

    /** Appends batches of a leader, which have epochs and offsets already, with gaps between some of them. */
    void replicate(PartitionLog log, long nowMs) {
        if (!pending.isEmpty() || isBeingTruncated()) {
            return;
        }
        long next = end();
        List<ModelBatch> replicated = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            ModelBatch batch = newBatch(nowMs).at(next + (random.nextInt(5) == 0 ? random.nextInt(4) : 0));
            replicated.add(batch);
            next = batch.lastOffset() + 1;
        }
        pending.addAll(replicated);
        ByteBuffer bytes = Batches.joined(
                replicated.stream().map(ModelBatch::replicatedBytes).toArray(ByteBuffer[]::new));
        log.append(LogAppend.of(bytes, -1, Origin.REPLICATION, outcome -> replicated(log, replicated, outcome)));
    }

    private void replicated(PartitionLog log, List<ModelBatch> replicated, AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Appended) {
            pending.removeAll(replicated);
            replicated.forEach(batch -> add(batch, nowMs.getAsLong()));
            replicated.forEach(batch -> uncertainProducers.remove(batch.producerId()));
        } else if (isOnline(log)) {
            pending.removeAll(replicated);
            replicated.forEach(batch -> rejectedProducers.add(batch.producerId()));
            addGapsTo(log.end().offset()); // the append may have started the first segment
        }
        resetSequences();
    }

    private static boolean isOnline(PartitionLog log) {
        return ((RelocatableLog) log).current().volume().isOnline();
    }

    void append(PartitionLog log, long nowMs) {
        if (!isBeingTruncated()) {
            append(log, newBatch(nowMs), Origin.CLIENT);
        }
    }

    private void append(PartitionLog log, ModelBatch batch, Origin origin) {
        pending.add(batch);
        ByteBuffer bytes = batch.bytes();
        log.append(LogAppend.of(
                bytes,
                epoch,
                origin,
                TestStore.verified(log, bytes),
                writes,
                outcome -> appended(log, batch, outcome)));
    }

    private ModelBatch newBatch(long nowMs) {
        if (random.nextInt(20) == 0) {
            epoch++;
        }
        int count = 1 + random.nextInt(4);
        long producerId = random.nextInt(4) - 1L;
        int sequence = producerId < 0 ? -1 : nextSequence.getOrDefault(producerId, 0);
        nextSequence.put(producerId, sequence + count);
        return new ModelBatch(-1, producerId, sequence, epoch, newRecords(nowMs, count), ModelTransactions.Part.NONE);
    }

    private List<Keyed> newRecords(long nowMs, int count) {
        List<Keyed> created = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String value =
                    random.nextInt(6) == 0 ? null : partition + " " + sent++ + " " + "v".repeat(random.nextInt(200));
            created.add(new Keyed(0, nowMs - random.nextInt(2_000), "key " + random.nextInt(KEYS), value));
        }
        return created;
    }

    /** Appends the next batch or marker of a transactional producer. */
    void transact(PartitionLog log, long nowMs) {
        long producerId = ModelTransactions.producer(random);
        if (isBeingTruncated() || pending.stream().anyMatch(batch -> batch.producerId() == producerId)) {
            return;
        }
        ModelTransactions.Part part = ModelTransactions.next(random);
        boolean marker = part != ModelTransactions.Part.RECORDS;
        int sequence = marker ? -1 : nextSequence.getOrDefault(producerId, 0);
        List<Keyed> created =
                marker ? List.of(ModelTransactions.marker(nowMs, part)) : newRecords(nowMs, 1 + random.nextInt(3));
        if (!marker) {
            nextSequence.put(producerId, sequence + created.size());
        }
        ModelBatch batch = new ModelBatch(-1, producerId, sequence, epoch, created, part);
        append(log, batch, marker ? Origin.COORDINATOR : Origin.CLIENT);
    }

    ModelTransactions transactions() {
        ModelTransactions transactions = new ModelTransactions();
        batches.stream()
                .filter(batch -> batch.baseOffset() >= transactionsFrom)
                .forEach(batch ->
                        transactions.add(batch.producerId(), batch.baseOffset(), batch.lastOffset(), batch.part()));
        return transactions;
    }

    private void appended(PartitionLog log, ModelBatch batch, AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Appended done) {
            assertThat(pending.remove()).isSameAs(batch);
            assertThat(done.baseOffset()).as("base offset in %s", partition).isEqualTo(end());
            add(batch, nowMs.getAsLong());
            if (batch.sequence() >= 0) {
                uncertainProducers.remove(batch.producerId());
            }
            resetSequences();
            return;
        }
        assertThat(outcome).as("%s for %s", outcome, batch).isInstanceOf(AppendOutcome.Refused.class);
        Errors error = ((AppendOutcome.Refused) outcome).error();
        if (isOnline(log)) {
            rejected(batch, error);
        } else {
            // The batch stays pending, because it may have reached the disk before that failed.
            assertThat(error).as("%s for %s", outcome, batch).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    /** Handles a batch without space, or one that is out of order because its producer had a batch without space. */
    private void rejected(ModelBatch batch, Errors error) {
        pending.remove(batch);
        boolean mayBeOutOfOrder = !rejectedProducers.add(batch.producerId());
        if (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER && uncertainProducers.remove(batch.producerId())) {
            knownFrom.put(batch.producerId(), transactionsFrom);
            mayBeOutOfOrder = true;
        }
        assertThat(error)
                .as("error for %s", batch)
                .isIn(
                        Errors.KAFKA_STORAGE_ERROR,
                        mayBeOutOfOrder ? Errors.OUT_OF_ORDER_SEQUENCE_NUMBER : Errors.KAFKA_STORAGE_ERROR);
        resetSequences();
    }

    /** Lets producers with rejected batches continue behind their last batch in the log, when none is pending. */
    private void resetSequences() {
        for (long producerId : List.copyOf(rejectedProducers)) {
            if (pending.stream().noneMatch(batch -> batch.producerId() == producerId)) {
                rejectedProducers.remove(producerId);
                nextSequence.put(producerId, 0);
                batches.stream()
                        .filter(batch -> batch.producerId() == producerId && isKnown(batch))
                        .forEach(batch -> nextSequence.put(
                                producerId, batch.sequence() + batch.records().size()));
            }
        }
    }

    private boolean isKnown(ModelBatch batch) {
        return batch.sequence() >= 0 && batch.baseOffset() >= knownFrom.getOrDefault(batch.producerId(), 0L);
    }

    private void add(ModelBatch batch, long sentMs) {
        addGapsTo(batch.baseOffset());
        batches.add(batch.at(end()));
        for (Keyed added : batch.records()) {
            records.add(new ModelRecord(
                    new Keyed(end(), added.timestampMs(), added.key(), added.value()), batch.epoch(), sentMs));
        }
    }

    /** Sends one of the last five batches of a producer again. */
    void retry(PartitionLog log) {
        long producerId = random.nextInt(3);
        List<ModelBatch> own = batches.stream()
                .filter(batch -> batch.producerId() == producerId && batch.baseOffset() >= log.logStartOffset())
                .toList();
        if (own.isEmpty() || !pending.isEmpty() || isBeingTruncated()) {
            return;
        }
        ModelBatch retried = own.get(own.size() - 1 - random.nextInt(Math.min(5, own.size())));
        log.append(LogAppend.of(retried.bytes(), epoch, Origin.CLIENT, outcome -> {
            if (!(outcome instanceof AppendOutcome.Refused refused && refused.error() == Errors.KAFKA_STORAGE_ERROR)) {
                assertThat(outcome)
                        .as("retry of %s in %s", retried, partition)
                        .isEqualTo(new AppendOutcome.Duplicate(retried.baseOffset(), -1, retried.lastOffset() + 1));
            }
        }));
    }

    void advanceStart(PartitionLog log) {
        if (isBeingTruncated()) {
            return; // the log could be truncated to an offset before its new start
        }
        long to = log.logStartOffset() + random.nextInt((int) (end() - log.logStartOffset()) + 1);
        pendingStarts.add(log.advanceStart(to).thenAccept(start -> durableStart = Math.max(durableStart, to)));
    }

    boolean areStartsComplete() {
        return pendingStarts.stream().allMatch(CompletableFuture::isDone);
    }

    void checkStartsComplete() {
        assertThat(areStartsComplete())
                .as("requests for a new start of %s are complete", partition)
                .isTrue();
        pendingStarts.clear();
    }

    /** Compares the log with the model after a restart of the store, and accepts what a crash may have lost. */
    void reopened(PartitionLog log, boolean lostPageCache) {
        long end = log.end().offset();
        while (!pending.isEmpty() && Math.max(end(), pending.element().baseOffset()) < end) {
            add(pending.remove(), nowMs.getAsLong());
        }
        if (!pending.isEmpty() && pending.element().baseOffset() == end && batches.isEmpty()) {
            addGapsTo(end); // the append may have started the first segment
        }
        long committedBefore = highestCommitted;
        completeTruncation(log, end);
        if (lostPageCache && config.durability() == LogConfig.Durability.MEMORY) {
            // The power failure may have ended the log where a truncation would have.
            highestCommitted = Math.max(highestCommitted, committedBefore);
        }
        checkEnd(end, lostPageCache);
        pending.clear();
        rejectedProducers.clear();
        pendingStarts.clear();
        removeBehind(end);
        if (lostPageCache) {
            acceptLostTransactions(log, end);
        }
        durableEnd = end;
        committed = Math.min(committed, end);
        assertThat(log.committed()).as("committed offset of %s", partition).isLessThanOrEqualTo(highestCommitted);
        assertThat(log.durableEnd().offset()).isEqualTo(end);
        assertThat(log.logStartOffset()).as("start of %s", partition).isGreaterThanOrEqualTo(durableStart);
        durableStart = log.logStartOffset();
    }

    /** Completes a truncation in the model if the store has completed it. */
    private void completeTruncation(PartitionLog log, long end) {
        ModelTruncation present = truncation;
        truncation = null;
        if (present != null && present.isPending() && present.endOf(this) == end) {
            boolean restarted = present.restarts() && log.logStartOffset() == end;
            if (restarted || end < end()) {
                truncateTo(end, restarted);
            }
        }
    }

    private void checkEnd(long end, boolean lostPageCache) {
        assertThat(end).as("end of %s", partition).isLessThanOrEqualTo(end());
        if (!lostPageCache) {
            assertThat(end).as("end of %s after a kill", partition).isEqualTo(end());
        } else if (config.durability() == LogConfig.Durability.DISK) {
            assertThat(end).as("end of %s after a power failure", partition).isGreaterThanOrEqualTo(durableEnd);
        }
    }

    /** With durability=memory a power failure can lose segments before the start, and with them transactions and producers. */
    private void acceptLostTransactions(PartitionLog log, long end) {
        boolean memory = config.durability() == LogConfig.Durability.MEMORY;
        boolean lostOpen = memory && transactions().decidedTo(end) < end;
        if ((log.logStartOffset() == end || lostOpen)
                && log.firstUnstableOffset().isEmpty()) {
            transactionsFrom = log.logStartOffset();
        }
        if (memory && log.logStartOffset() == end) {
            uncertainProducers.addAll(nextSequence.keySet());
            onceUncertain.addAll(uncertainProducers);
        }
    }

    private void removeBehind(long end) {
        records.subList((int) end, records.size()).clear();
        gaps.clear((int) end, Integer.MAX_VALUE);
        batches.stream()
                .filter(batch -> batch.lastOffset() >= end && onceUncertain.contains(batch.producerId()))
                .forEach(batch -> uncertainProducers.add(batch.producerId()));
        batches.removeIf(batch -> batch.lastOffset() >= end);
        nextSequence.clear();
        batches.stream()
                .filter(this::isKnown)
                .forEach(batch -> nextSequence.put(
                        batch.producerId(), batch.sequence() + batch.records().size()));
    }

    /** Compares everything that can be read with the model. */
    void check(PartitionLog log) {
        compactedRecords += new ModelView(this, log).check();
    }

    void mayMove() {
        mayHaveMoved = true;
    }

    boolean mayHaveMoved() {
        return mayHaveMoved;
    }

    /** Number of records that compaction had removed, added up over all checks. */
    int compactedRecords() {
        return compactedRecords;
    }
}
