package io.millrace.coordinator;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/**
 * Identifies a request that has no response yet. A shard can keep the handle, for a member that waits for its group say, and name it in the
 * {@link Reply} to a later command. Only the runtime completes it. Compared by identity.
 */
public final class ReplyHandle<T> {
    private final CompletableFuture<T> future = new CompletableFuture<>();
    private final Function<Errors, T> onError;

    /** @param onError creates the response for an error */
    public ReplyHandle(Function<Errors, T> onError) {
        this.onError = onError;
    }

    CompletableFuture<T> future() {
        return future;
    }

    void complete(T response) {
        future.complete(response);
    }

    void fail(Errors error) {
        future.complete(onError.apply(error));
    }

    boolean isDone() {
        return future.isDone();
    }
}
