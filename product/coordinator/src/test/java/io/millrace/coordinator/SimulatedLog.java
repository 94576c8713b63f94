package io.millrace.coordinator;

import io.millrace.storage.TransactionVerificationState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/** An internal topic in memory whose appends succeed, wait or fail as the test chooses. */
public final class SimulatedLog implements ShardLog {
    private final SimulatedWorld world;
    private final Map<Integer, List<ByteBuffer>> batches = new HashMap<>();
    private final List<PendingAppend> held = new ArrayList<>();

    /** Leader epoch of each shard's last load. Appends of earlier epochs are rejected. */
    private final Map<Integer, Integer> leaderEpochs = new HashMap<>();

    private Behaviour behaviour = Behaviour.COMMIT;
    private int loads;
    private boolean hasUnknownOutcome;

    /** Outcome of appends. */
    public enum Behaviour {
        /** Written and committed. */
        COMMIT,
        /** Committed before the call returns. */
        COMMIT_AT_ONCE,
        /** Waits until the test calls {@link #release}. */
        HOLD,
        /** Rejected with NOT_ENOUGH_REPLICAS. */
        REFUSE,
        /** Rejected with INVALID_TXN_STATE, because its transaction has ended. */
        REFUSE_LATE,
        /** Written, but fails with a timeout. */
        LOSE_ANSWER,
        /** Not written, and fails with a timeout. */
        LOSE_BATCH
    }

    private record PendingAppend(int shard, int leaderEpoch, ByteBuffer batch, CompletableFuture<Long> future) {}

    SimulatedLog(SimulatedWorld world) {
        this.world = world;
    }

    /** Sets the outcome of all later appends. */
    public void behave(Behaviour next) {
        behaviour = next;
    }

    @Override
    public CompletableFuture<Long> append(
            int shard, int leaderEpoch, ByteBuffer batch, TransactionVerificationState terms) {
        CompletableFuture<Long> future = new CompletableFuture<>();
        PendingAppend append = new PendingAppend(shard, leaderEpoch, batch, future);
        if (behaviour == Behaviour.HOLD) {
            held.add(append);
        } else if (behaviour == Behaviour.COMMIT_AT_ONCE) {
            complete(append, behaviour);
        } else {
            Behaviour outcome = behaviour;
            world.execute(() -> complete(append, outcome));
        }
        return future;
    }

    /** Completes all held appends with this outcome. */
    public void release(Behaviour outcome) {
        List<PendingAppend> appends = new ArrayList<>(held);
        held.clear();
        appends.forEach(append -> complete(append, outcome));
    }

    /** Number of held appends. */
    public int held() {
        return held.size();
    }

    private void complete(PendingAppend append, Behaviour outcome) {
        CompletableFuture<Long> future = append.future();
        if (append.leaderEpoch() < leaderEpochs.getOrDefault(append.shard(), -1)) {
            future.completeExceptionally(new NotAppendedException(Errors.FENCED_LEADER_EPOCH));
            return;
        }
        hasUnknownOutcome |= outcome == Behaviour.LOSE_ANSWER || outcome == Behaviour.LOSE_BATCH;
        switch (outcome) {
            case COMMIT, COMMIT_AT_ONCE -> future.complete(store(append));
            case REFUSE -> future.completeExceptionally(new NotAppendedException(Errors.NOT_ENOUGH_REPLICAS));
            case REFUSE_LATE -> future.completeExceptionally(new NotAppendedException(Errors.INVALID_TXN_STATE));
            case LOSE_ANSWER -> {
                store(append);
                future.completeExceptionally(new TimeoutException("simulated timeout"));
            }
            case LOSE_BATCH -> future.completeExceptionally(new TimeoutException("simulated timeout"));
            case HOLD -> held.add(append);
        }
    }

    private long store(PendingAppend append) {
        List<ByteBuffer> log = batches.computeIfAbsent(append.shard(), shard -> new ArrayList<>());
        log.add(append.batch());
        return log.size();
    }

    /** Adds a batch that another broker has written. */
    public void put(int shard, MemoryRecords records) {
        batches.computeIfAbsent(shard, id -> new ArrayList<>()).add(records.buffer());
    }

    @Override
    public CompletableFuture<Void> replay(int shard, int leaderEpoch, Consumer<ByteBuffer> sink, Executor reader) {
        return CompletableFuture.runAsync(
                () -> {
                    loads++;
                    hasUnknownOutcome = false;
                    leaderEpochs.put(shard, leaderEpoch);
                    batches.getOrDefault(shard, List.of()).forEach(batch -> sink.accept(batch.duplicate()));
                },
                reader);
    }

    /** Whether an append had an unknown outcome, and no shard was loaded since. */
    public boolean hasUnknownOutcome() {
        return hasUnknownOutcome;
    }

    /** How often a shard was loaded. */
    public int loads() {
        return loads;
    }

    /** Number of batches of a shard. */
    public int batches(int shard) {
        return batches.getOrDefault(shard, List.of()).size();
    }

    /** Size in bytes of each batch of a shard. */
    public List<Integer> sizes(int shard) {
        return batches.getOrDefault(shard, List.of()).stream()
                .map(ByteBuffer::remaining)
                .toList();
    }

    /** The batches of a shard. */
    public List<ByteBuffer> contents(int shard) {
        return List.copyOf(batches.getOrDefault(shard, List.of()));
    }

    /** The records of a shard. */
    public List<Record> records(int shard) {
        List<Record> records = new ArrayList<>();
        batches.getOrDefault(shard, List.of())
                .forEach(batch -> MemoryRecords.readableRecords(batch.duplicate())
                        .records()
                        .forEach(records::add));
        return records;
    }
}
