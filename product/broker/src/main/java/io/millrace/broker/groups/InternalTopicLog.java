package io.millrace.broker.groups;

import io.millrace.coordinator.NotAppendedException;
import io.millrace.coordinator.ShardLog;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.TransactionVerificationState;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The internal topic that stores the state of a coordinator. Each shard of the coordinator has one partition. An append
 * is committed when all in-sync replicas have it on disk. Thread-safe.
 */
public final class InternalTopicLog implements ShardLog, AutoCloseable {
    /** After these errors the batch is certainly not in the log. After other errors it may be. */
    private static final Set<Errors> NOT_WRITTEN_ERRORS = Set.of(
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.MESSAGE_TOO_LARGE,
            Errors.RECORD_LIST_TOO_LARGE,
            Errors.CORRUPT_MESSAGE,
            Errors.INVALID_PRODUCER_EPOCH,
            Errors.INVALID_TXN_STATE,
            Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
            Errors.TRANSACTION_COORDINATOR_FENCED,
            Errors.INVALID_RECORD);

    private static final Writes DEFAULT_WRITES = new Writes(10_000, Compression.NONE);

    private final String topic;
    private final Replicas replicas;
    private final int chunkBytes;
    private final Writes writes;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /**
     * Settings for appends.
     *
     * @param timeoutMs how long an append waits for the in-sync replicas. After a timeout the shard is loaded again,
     *     and loading ends when the batch is committed after all
     */
    public record Writes(long timeoutMs, Compression compression) {}

    /** @param chunkBytes how much is read at a time. A larger batch is still read as a whole */
    public InternalTopicLog(String topic, Replicas replicas, int chunkBytes) {
        this(topic, replicas, chunkBytes, DEFAULT_WRITES);
    }

    public InternalTopicLog(String topic, Replicas replicas, int chunkBytes, Writes writes) {
        this.writes = writes;
        this.topic = topic;
        this.replicas = replicas;
        this.chunkBytes = chunkBytes;
    }

    public String topic() {
        return topic;
    }

    @Override
    public Compression compression() {
        return writes.compression();
    }

    @Override
    public CompletableFuture<Long> append(
            int shard, int leaderEpoch, ByteBuffer batch, TransactionVerificationState terms) {
        Partition partition = replicas.partition(topic, shard);
        Errors error = accessError(partition, leaderEpoch);
        if (partition == null || error != Errors.NONE) {
            return CompletableFuture.failedFuture(new NotAppendedException(error));
        }
        if (partition.isOutOfSpace()) {
            // The same error from the log could mean a failed write. The shard would be reloaded, and answer no
            // heartbeat meanwhile.
            return CompletableFuture.failedFuture(new NotAppendedException(Errors.KAFKA_STORAGE_ERROR));
        }
        ShardAppend append = new ShardAppend(batch, terms, TimeUnit.MILLISECONDS.toNanos(writes.timeoutMs()));
        partition.append(append);
        return append.committed;
    }

    private static Errors accessError(@Nullable Partition partition, int leaderEpoch) {
        return partition == null ? Errors.NOT_LEADER_OR_FOLLOWER : partition.check(leaderEpoch);
    }

    @Override
    public CompletableFuture<Void> replay(int shard, int leaderEpoch, Consumer<ByteBuffer> sink, Executor reader) {
        return CompletableFuture.supplyAsync(() -> Optional.ofNullable(replicas.partition(topic, shard)), reader)
                .thenCompose(partition -> partition
                        .filter(_ -> !closed.isDone())
                        .orElseThrow(Errors.NOT_LEADER_OR_FOLLOWER::exception)
                        .whenCompared())
                .thenCompose(
                        _ -> new ShardLogReader(() -> requireLeader(shard, leaderEpoch), closed, chunkBytes, reader)
                                .run(sink));
    }

    private Partition requireLeader(int shard, int leaderEpoch) {
        Partition partition = replicas.partition(topic, shard);
        Errors error = accessError(partition, leaderEpoch);
        if (partition == null || error != Errors.NONE || closed.isDone()) {
            throw (closed.isDone() ? Errors.NOT_LEADER_OR_FOLLOWER : error).exception();
        }
        return partition;
    }

    /** Ends replays that are in progress, so that their threads need not be interrupted during a read. */
    @Override
    public void close() {
        closed.complete(null);
    }

    /**
     * An append of a shard. It counts its records in advance, since the log owns the buffer until the append is
     * complete.
     */
    static final class ShardAppend extends PartitionAppend {
        private final CompletableFuture<Long> committed = new CompletableFuture<>();
        private final TransactionVerificationState terms;
        private final int offsets;
        private final long timeoutNanos;
        /** Time of the first {@link #isLate} call. The partition calls it twice a second and holds its lock then. */
        private @Nullable Long waitingSinceNanos;

        ShardAppend(ByteBuffer batch, TransactionVerificationState terms, long timeoutNanos) {
            super(batch, Origin.COORDINATOR, ACKS_ALL);
            this.terms = terms;
            this.timeoutNanos = timeoutNanos;
            this.offsets = RecordBatchFormat.lastOffsetDelta(batch, batch.position()) + 1;
        }

        @Override
        public TransactionVerificationState transaction() {
            return terms;
        }

        /**
         * With too few in-sync replicas the append, and the clients of the shard, would wait forever. They get an error
         * instead.
         */
        @Override
        protected boolean isLate(long nowNanos) {
            if (waitingSinceNanos == null) {
                waitingSinceNanos = nowNanos;
            }
            return nowNanos - waitingSinceNanos >= timeoutNanos;
        }

        /** The shard reuses the buffer only after the future is complete. */
        @Override
        protected void bufferFree() {}

        @Override
        protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
            if (error == Errors.NONE) {
                committed.complete(baseOffset + offsets);
            } else if (NOT_WRITTEN_ERRORS.contains(error)) {
                committed.completeExceptionally(new NotAppendedException(error));
            } else {
                committed.completeExceptionally(error.exception(message));
            }
        }
    }
}
