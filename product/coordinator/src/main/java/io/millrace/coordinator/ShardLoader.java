package io.millrace.coordinator;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Loads a shard: replays its partition into an empty state. Runs on a loader thread, until the shard's thread takes the state over. */
final class ShardLoader<C, R> {
    private static final Logger LOG = LoggerFactory.getLogger(ShardLoader.class);

    private final String name;
    private final CoordinatorShardFactory<C, R> factory;
    private final UndoLog undo = new UndoLog();
    private final CoordinatorShard<C, R> shard;
    private final TreeSet<Short> unknownTypes = new TreeSet<>();
    private long records;
    private long nextOffset;
    private boolean hasLostRecords;
    private volatile boolean cancelled;

    ShardLoader(String name, CoordinatorShardFactory<C, R> factory, int shard) {
        this.name = name;
        this.factory = factory;
        this.shard = factory.create(shard, undo);
    }

    /** Replays the whole partition. Completes when all of it is committed, too. */
    CompletableFuture<Void> load(ShardLog log, int shardId, int leaderEpoch, Executor reader) {
        long start = System.nanoTime();
        return log.replay(shardId, leaderEpoch, this::replay, reader)
                .thenRun(() -> logLoaded(System.nanoTime() - start));
    }

    private void logLoaded(long nanos) {
        if (!unknownTypes.isEmpty()) {
            LOG.info("{}: Skipped records of unknown types {}", name, unknownTypes);
        }
        LOG.atLevel(records == 0 ? Level.DEBUG : Level.INFO)
                .log("{}: Loaded {} records in {} ms", name, records, TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    /** Stops the load before its next batch. Safe for any thread. */
    void cancel() {
        cancelled = true;
    }

    private void replay(ByteBuffer batches) {
        int position = batches.position();
        for (RecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
            if (cancelled) {
                throw new CancellationException("this broker no longer leads the partition");
            }
            hasLostRecords |= RecordBatchFormat.isGap(batches, position);
            if (batch.isControlBatch()) {
                replayMarker(batch, TransactionMarker.read(batches, position));
            } else {
                batch.forEach(record -> replay(batch, record));
            }
            skipTo(batch.nextOffset());
            position += batch.sizeInBytes();
        }
        undo.discardBefore(undo.mark());
    }

    private void skipTo(long offset) {
        if (offset > nextOffset) {
            shard.skipped(offset - nextOffset);
            nextOffset = offset;
        }
    }

    private void replayMarker(RecordBatch batch, @Nullable TransactionMarker marker) {
        skipTo(batch.baseOffset());
        nextOffset = batch.nextOffset();
        if (marker != null) {
            factory.transactionEnded(batch.producerId(), batch.producerEpoch(), marker)
                    .ifPresent(shard::replay);
        }
    }

    private void replay(RecordBatch batch, Record record) {
        records++;
        skipTo(record.offset());
        nextOffset = record.offset() + 1;
        ByteBuffer key = record.key();
        Optional<R> change = factory.decode(key, record.value());
        if (change.isEmpty()) {
            unknownTypes.add(key.getShort(key.position()));
        } else if (batch.isTransactional()) {
            shard.replay(factory.inTransaction(change.get(), batch.producerId(), batch.producerEpoch()));
        } else {
            shard.replay(change.get());
        }
    }

    /** The loaded shard, ready for commands. */
    ActiveShard<C, R> activate(ShardLimits limits, ShardEnvironment environment) {
        if (hasLostRecords) {
            shard.recordsLost();
        }
        return new ActiveShard<>(name, factory, shard, undo, limits, environment.budget(), environment.owners());
    }
}
