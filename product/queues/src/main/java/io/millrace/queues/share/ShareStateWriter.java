package io.millrace.queues.share;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state of one share-partition, one write at a time. Changes that come in the meantime share the next write.
 * Guarded by the lock of the share-partition.
 */
final class ShareStateWriter {
    private final Object lock;
    private final Supplier<CompletableFuture<Errors>> writeState;
    private final Consumer<Errors> onFailure;
    private boolean writing;
    private @Nullable CompletableFuture<Errors> next;

    /**
     * @param writeState writes the current state; called with the lock
     * @param onFailure called with the lock when a write has failed. It must prevent further writes, which would never complete
     */
    ShareStateWriter(Object lock, Supplier<CompletableFuture<Errors>> writeState, Consumer<Errors> onFailure) {
        this.lock = lock;
        this.writeState = writeState;
        this.onFailure = onFailure;
    }

    /** Completes when the state as of now is written. */
    CompletableFuture<Errors> write() {
        synchronized (lock) {
            CompletableFuture<Errors> result = next == null ? new CompletableFuture<>() : next;
            next = result;
            startIfIdle();
            return result;
        }
    }

    /** Whether all changes are written. Called with the lock. */
    boolean isIdle() {
        return !writing && next == null;
    }

    private void startIfIdle() {
        CompletableFuture<Errors> current = next;
        if (writing || current == null) {
            return;
        }
        writing = true;
        next = null;
        var _ = writeState.get().exceptionally(Errors::forException).thenAccept(error -> written(current, error));
    }

    private void written(CompletableFuture<Errors> current, Errors error) {
        CompletableFuture<Errors> dropped = null;
        synchronized (lock) {
            if (error == Errors.NONE) {
                writing = false;
                startIfIdle();
            } else {
                onFailure.accept(error);
                dropped = next;
            }
        }
        current.complete(error);
        if (dropped != null) {
            dropped.complete(error);
        }
    }
}
