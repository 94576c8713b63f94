package io.millrace.quorum.local;

import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog.Applied;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Commands that the metadata log's thread has not taken yet, bounded by their size. Thread-safe. */
final class CommandQueue {
    private final long maxBytes;
    /** Guards everything below. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Queue<Pending> commands = new ArrayDeque<>();
    private long bytes;
    private @Nullable ApiException closeReason;

    CommandQueue(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * A submitted command.
     *
     * @param bytes the encoded command
     */
    record Pending(MetadataCommand command, ByteBuffer bytes, CompletableFuture<Applied> future) {
        private static final long OVERHEAD_BYTES = 64;

        long memoryBytes() {
            return OVERHEAD_BYTES + bytes.remaining();
        }
    }

    /** Queues the command, or fails its future if the queue is closed or full. */
    void put(Pending pending) {
        @Nullable ApiException rejection = offer(pending);
        if (rejection != null) {
            pending.future.completeExceptionally(rejection);
        }
    }

    private @Nullable ApiException offer(Pending pending) {
        lock.lock();
        try {
            if (closeReason != null) {
                return closeReason;
            }
            if (bytes + pending.memoryBytes() > maxBytes) {
                return new TimeoutException("Too many metadata changes are pending. Try again later");
            }
            bytes += pending.memoryBytes();
            commands.add(pending);
            changed.signal();
            return null;
        } finally {
            lock.unlock();
        }
    }

    /** Blocks until there are commands. Returns at least one, and nothing only when the queue is closed and empty. */
    List<Pending> take(long maxBatchBytes) {
        lock.lock();
        try {
            while (commands.isEmpty() && closeReason == null) {
                changed.awaitUninterruptibly();
            }
            List<Pending> batch = new ArrayList<>();
            long batchBytes = 0;
            for (Pending next = commands.peek();
                    next != null && (batch.isEmpty() || batchBytes + next.memoryBytes() <= maxBatchBytes);
                    next = commands.peek()) {
                batch.add(commands.remove());
                batchBytes += next.memoryBytes();
            }
            bytes -= batchBytes;
            return batch;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Rejects further commands. Those in the queue can still be taken.
     *
     * @param reason what {@link #put} fails with. If the queue is closed twice, the first reason counts
     */
    void close(ApiException reason) {
        lock.lock();
        try {
            if (closeReason == null) {
                closeReason = reason;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
