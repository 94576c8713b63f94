package io.millrace.broker.groups;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.GrowthWatch;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads a partition from start to end to load a shard, in chunks of whole batches. Reading blocks, so it runs on its
 * own threads. Afterwards it waits, without occupying a thread, until everything it has read is committed.
 *
 * @param leaderPartition returns the partition; throws if this broker no longer leads it in the epoch that is being
 *     loaded
 * @param closed completes when the broker stops
 * @param chunkBytes how much is read at a time. A larger batch is still read as a whole
 */
record ShardLogReader(
        Supplier<Partition> leaderPartition, CompletableFuture<Void> closed, int chunkBytes, Executor reader) {
    CompletableFuture<Void> run(Consumer<ByteBuffer> sink) {
        return CompletableFuture.supplyAsync(leaderPartition, reader)
                // Records that this broker still truncates as a follower would be loaded, and never be committed.
                .thenCompose(partition -> partition.logAfterTruncation().thenCompose(_ -> partition.log()))
                .thenApplyAsync(log -> readAll(log, sink), reader)
                .thenCompose(this::awaitCommitted);
    }

    private LogPosition readAll(PartitionLog log, Consumer<ByteBuffer> sink) {
        LogPosition end = log.end();
        long offset = log.logStartOffset();
        ByteBuffer chunk = ByteBuffer.allocate(0); // most shards have far less than a chunk
        while (offset < end.offset()) {
            Partition partition = leaderPartition.get();
            try {
                chunk = read(log, offset, end, chunk);
            } catch (IOException failure) {
                throw new UncheckedIOException("Cannot read " + partition.id() + " at offset " + offset, failure);
            }
            offset = lastOffset(chunk) + 1;
            sink.accept(chunk);
        }
        return end;
    }

    /** Reads at least one whole and intact batch, starting at this offset, into the given buffer or a larger one. */
    private ByteBuffer read(PartitionLog log, long offset, LogPosition end, ByteBuffer buffer) throws IOException {
        LogSlice slice = log.read(offset, chunkBytes, end, true);
        try {
            ByteBuffer chunk = slice.sizeInBytes() <= buffer.capacity()
                    ? buffer.clear()
                    : ByteBuffer.allocate(slice.sizeInBytes());
            chunk.limit(slice.sizeInBytes());
            int copied = slice.isEmpty() ? 0 : slice.copyTo(chunk, 0);
            chunk.position(0).limit(intactBatches(chunk, copied));
            if (!chunk.hasRemaining()) {
                IOException failure = new IOException("The record batch is incomplete or damaged");
                slice.failedToRead(failure);
                throw failure;
            }
            return chunk;
        } finally {
            slice.release();
        }
    }

    private static int intactBatches(ByteBuffer chunk, int bytes) {
        int batchStart = 0;
        while (RecordBatchFormat.isIntact(chunk, batchStart, bytes)) {
            batchStart += RecordBatchFormat.sizeInBytes(chunk, batchStart);
        }
        return batchStart;
    }

    private static long lastOffset(ByteBuffer batches) {
        int last = 0;
        for (int batchStart = 0;
                batchStart < batches.limit();
                batchStart += RecordBatchFormat.sizeInBytes(batches, batchStart)) {
            last = batchStart;
        }
        return RecordBatchFormat.lastOffset(batches, last);
    }

    /**
     * Waits like a delayed fetch: the partition completes it when the high watermark advances or the leader changes.
     */
    private CompletableFuture<Void> awaitCommitted(LogPosition end) {
        Partition partition = leaderPartition.get();
        LogPosition committed = partition.highWatermark();
        if (committed.offset() >= end.offset()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> wakeUp = new CompletableFuture<>();
        GrowthWatch watch = new GrowthWatch(partition, () -> wakeUp.complete(null));
        watch.startBehind(committed, FetchIsolation.HIGH_WATERMARK);
        return CompletableFuture.anyOf(wakeUp, closed)
                .thenComposeAsync(
                        _ -> {
                            watch.stop();
                            return awaitCommitted(end);
                        },
                        reader);
    }
}
