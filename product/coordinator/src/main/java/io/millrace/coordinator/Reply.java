package io.millrace.coordinator;

import java.util.function.Consumer;

/** The response to one request. The runtime delivers it when all earlier changes of the shard are committed. */
public record Reply<T>(ReplyHandle<T> handle, T response) {
    /**
     * Notifies a listener when all earlier changes of the shard are committed. If their append fails, the listener is not called. It runs
     * on a coordinator thread and must not block.
     */
    public static <T> Reply<T> notification(Consumer<? super T> listener, T value) {
        ReplyHandle<T> handle = new ReplyHandle<>(error -> value);
        var _ = handle.future().thenAccept(listener);
        return new Reply<>(handle, value);
    }

    void deliver() {
        handle.complete(response);
    }
}
