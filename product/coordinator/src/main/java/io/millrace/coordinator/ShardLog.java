package io.millrace.coordinator;

import io.millrace.storage.TransactionVerificationState;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;

/**
 * The internal topic of a coordinator, one partition per shard. Implemented by {@code broker} on the partitions' logs. Safe for any thread.
 */
public interface ShardLog {
    /**
     * Appends one record batch under a leader epoch. Called on a coordinator thread: it queues the batch and returns, without blocking or
     * throwing. Each shard has at most one append at a time.
     *
     * <p>The future may complete on any thread, also before this method returns:
     *
     * <ul>
     *   <li>with the offset after the batch, when the batch is <em>committed</em>: as durable as the topic requires, and below the high
     *       watermark. Only then may clients see its effect.
     *   <li>with {@link NotAppendedException}, not wrapped, when the log does not have the batch and never will. The batch was rejected
     *       before it was written: not the leader, another epoch, too few in-sync replicas or a full disk.
     *   <li>with any other exception, when the log may or may not have the batch: a timeout, a failed disk, or lost leadership. The shard
     *       then reloads itself with {@link #replay}, so by then the log must know what it contains.
     * </ul>
     *
     * <p>The future must complete in any case, also when the partition has no leader or the broker stops.
     *
     * @param batch one batch of format v2 with base offset 0, never larger than the limit given to the runtime. The log may write to it,
     *     for example base offset and leader epoch, until the future completes
     * @param terms of the transaction that the batch is part of or ends
     */
    CompletableFuture<Long> append(int shard, int leaderEpoch, ByteBuffer batch, TransactionVerificationState terms);

    /** The compression of batches. */
    default Compression compression() {
        return Compression.NONE;
    }

    /**
     * Reads a partition from start to end for the leader of this epoch, and passes all batches to the sink in order. A buffer has one or
     * more whole batches, and may be reused when the sink returns.
     *
     * <p>From now on the log must reject appends of earlier epochs, including queued ones, because the shard would not know of them.
     *
     * <p>The future completes, on any thread, when the sink has everything up to the end of the log and all of it is committed, including
     * records of earlier leaders. It fails if the sink throws, if the log cannot be read, or if this broker no longer leads the partition
     * in this epoch.
     *
     * @param reader executes the reads and the sink; it may block on a disk, but not on other brokers
     */
    CompletableFuture<Void> replay(int shard, int leaderEpoch, Consumer<ByteBuffer> sink, Executor reader);
}
