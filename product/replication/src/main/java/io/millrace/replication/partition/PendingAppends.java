package io.millrace.replication.partition;

import io.millrace.storage.PartitionLog;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Opens a partition's log at its first use, and queues the appends that cannot be written yet: until the log is open,
 * and while it is truncated, which could remove them again. Keeps their order. Safe for any thread; holds no lock while
 * it calls others.
 */
final class PendingAppends {
    private final Supplier<CompletableFuture<PartitionLog>> opener;
    private final BiConsumer<PartitionLog, PartitionAppend> writer;
    private final Queue<PartitionAppend> waiting = new ArrayDeque<>();
    private @Nullable CompletableFuture<PartitionLog> opening;
    private volatile @Nullable PartitionLog log;
    /** The log while it is open, not paused, and no earlier append waits. */
    private volatile @Nullable PartitionLog writable;

    private int pauses;
    private CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
    private boolean draining;

    /**
     * @param opener opens the log
     * @param writer writes an append to the log, or rejects it
     */
    PendingAppends(Supplier<CompletableFuture<PartitionLog>> opener, BiConsumer<PartitionLog, PartitionAppend> writer) {
        this.opener = opener;
        this.writer = writer;
    }

    /** Null until the log is open. */
    @Nullable
    PartitionLog log() {
        return log;
    }

    /** Opens the log if necessary. If that fails, the next call tries again. */
    CompletableFuture<PartitionLog> openLog() {
        PartitionLog open = log;
        if (open != null) {
            return CompletableFuture.completedFuture(open);
        }
        synchronized (waiting) {
            if (opening == null || opening.isCompletedExceptionally()) {
                opening = opener.get().thenApply(opened -> {
                    log = opened;
                    return opened;
                });
            }
            return opening;
        }
    }

    /** The log if an append can be written at once; null if it has to be {@linkplain #add queued}. */
    @Nullable
    PartitionLog writableLog() {
        return writable;
    }

    /** Writes the append after those that wait. */
    void add(PartitionAppend append) {
        PartitionLog ready;
        boolean first;
        synchronized (waiting) {
            ready = writable;
            first = ready == null && waiting.isEmpty() && pauses == 0;
            if (ready == null) {
                waiting.add(append);
            }
        }
        if (ready != null) {
            writer.accept(ready, append);
        } else if (first) {
            var _ = openLog().whenComplete(this::drain);
        }
    }

    /** Queues all appends until {@link #resume} has been called as often. */
    void pause() {
        synchronized (waiting) {
            if (pauses++ == 0) {
                resumed = new CompletableFuture<>();
            }
            writable = null;
        }
    }

    /** Completes when the log is not paused. */
    CompletableFuture<Void> resumed() {
        synchronized (waiting) {
            return resumed;
        }
    }

    void resume() {
        CompletableFuture<Void> last = null;
        synchronized (waiting) {
            if (--pauses == 0) {
                last = resumed;
            }
        }
        drain(log, null);
        if (last != null) {
            last.complete(null);
        }
    }

    /**
     * Writes the queued appends, or rejects them if the log did not open. One thread at a time does it, for the others,
     * too.
     */
    private void drain(@Nullable PartitionLog ready, @Nullable Throwable failure) {
        synchronized (waiting) {
            if (draining) {
                return;
            }
            draining = true;
        }
        for (PartitionAppend next = next(false, ready); next != null; next = next(true, ready)) {
            if (ready == null) {
                next.reject(Errors.forException(Errors.maybeUnwrapException(failure)));
            } else {
                writer.accept(ready, next);
            }
        }
    }

    /**
     * @param headDone removes the head of the queue. It stays there while it is written, so that later appends wait
     *     behind it
     */
    private @Nullable PartitionAppend next(boolean headDone, @Nullable PartitionLog ready) {
        synchronized (waiting) {
            if (headDone) {
                waiting.remove();
            }
            PartitionAppend next = pauses > 0 ? null : waiting.peek();
            if (next == null) {
                draining = false;
                writable = pauses > 0 ? null : ready;
            }
            return next;
        }
    }
}
