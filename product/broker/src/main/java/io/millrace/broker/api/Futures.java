package io.millrace.broker.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Combines the futures of a request's parts, such as its topics. */
public final class Futures {
    private Futures() {}

    /** Completes when all futures are done. */
    public static CompletableFuture<Void> allOf(List<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
    }

    /** Completes with the results of all futures, in their order. */
    public static <T> CompletableFuture<List<T>> collect(List<CompletableFuture<T>> futures) {
        return allOf(futures)
                .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
    }
}
