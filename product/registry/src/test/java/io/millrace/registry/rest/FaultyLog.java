package io.millrace.registry.rest;

import io.millrace.coordinator.NotAppendedException;
import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.ShardLog;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.WakeTimer;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.state.StateBudget;
import io.millrace.registry.state.RegistryCoordinator;
import io.millrace.storage.TransactionVerificationState;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The registry's partition in memory, with a leader on it. Appends fail as the test chooses. */
final class FaultyLog implements ShardLog, AutoCloseable {
    private final List<SimpleRecord> records;
    private final IntPredicate isGivenUp;
    private final RegistryCoordinator coordinator;
    private final RegistryApi api;
    private volatile Supplier<Outcome> outcomes = () -> Outcome.COMMIT;

    enum Outcome {
        COMMIT,
        REJECT,
        LOSE_BATCH,
        LOSE_ANSWER
    }

    FaultyLog(List<SimpleRecord> records, int batchBytesMax, StateBudget budget) {
        this(records, _ -> false, batchBytesMax, budget);
    }

    /** @param isGivenUp selects the offsets that have an empty batch in place of their record */
    FaultyLog(List<SimpleRecord> records, IntPredicate isGivenUp, int batchBytesMax, StateBudget budget) {
        this(records, isGivenUp, batchBytesMax, budget, ClusterImage.EMPTY);
    }

    FaultyLog(
            List<SimpleRecord> records,
            IntPredicate isGivenUp,
            int batchBytesMax,
            StateBudget budget,
            ClusterImage image) {
        this.isGivenUp = isGivenUp;
        this.records = new CopyOnWriteArrayList<>(records);
        WakeTimer atOnce = (_, task) -> {
            task.run();
            return () -> {};
        };
        ShardEnvironment environment = new ShardEnvironment(
                        this, () -> new Timestamps(1, 1), atOnce, Runnable::run, Runnable::run)
                .limitedBy(budget);
        coordinator =
                new RegistryCoordinator("schemas", environment, new ShardLimits(100, () -> batchBytesMax), () -> image);
        api = new RegistryApi(coordinator, StandbyGuard.NONE);
        coordinator.onElection(0, 0);
    }

    RegistryCoordinator coordinator() {
        return coordinator;
    }

    Rest rest() {
        return new Rest(request -> api.submit(request, RegistryCaller.BROKER).join());
    }

    void behave(Supplier<Outcome> next) {
        outcomes = next;
    }

    List<SimpleRecord> records() {
        return List.copyOf(records);
    }

    /** The records after those before an offset were compacted. */
    List<SimpleRecord> compacted(int end, boolean removeTombstones) {
        Map<ByteBuffer, SimpleRecord> latest = new LinkedHashMap<>();
        for (SimpleRecord record : records().subList(0, end)) {
            latest.remove(record.key());
            if (record.value() != null || !removeTombstones) {
                latest.put(record.key(), record);
            }
        }
        return Stream.concat(latest.values().stream(), records.stream().skip(end))
                .toList();
    }

    @Override
    public CompletableFuture<Long> append(
            int shard, int leaderEpoch, ByteBuffer batch, TransactionVerificationState terms) {
        Outcome outcome = outcomes.get();
        if (outcome == Outcome.COMMIT || outcome == Outcome.LOSE_ANSWER) {
            MemoryRecords.readableRecords(batch).records().forEach(record -> records.add(new SimpleRecord(record)));
        }
        return switch (outcome) {
            case COMMIT -> CompletableFuture.completedFuture((long) records.size());
            case REJECT -> CompletableFuture.failedFuture(new NotAppendedException(Errors.NOT_ENOUGH_REPLICAS));
            case LOSE_BATCH, LOSE_ANSWER -> CompletableFuture.failedFuture(new TimeoutException("simulated"));
        };
    }

    @Override
    public CompletableFuture<Void> replay(int shard, int leaderEpoch, Consumer<ByteBuffer> sink, Executor reader) {
        for (int offset = 0; offset < records.size(); offset++) {
            sink.accept(
                    isGivenUp.test(offset)
                            ? RecordBatchFormat.emptyBatch(offset, offset, 0)
                            : MemoryRecords.withRecords(offset, Compression.NONE, records.get(offset))
                                    .buffer());
        }
        return CompletableFuture.allOf();
    }

    @Override
    public void close() {
        api.close();
        coordinator.close();
    }
}
