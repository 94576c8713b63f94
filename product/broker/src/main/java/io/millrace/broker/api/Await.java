package io.millrace.broker.api;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocks until a response arrives, for a limited time. */
public final class Await {
    private static final long SECONDS_MAX = 10;

    private Await() {}

    /** @throws IOException if the future fails or does not complete in time. The message is meant for the operator */
    public static <T> T response(CompletableFuture<T> future) throws IOException {
        try {
            return future.get(SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(cause.getMessage() == null ? cause.toString() : cause.getMessage(), cause);
        } catch (TimeoutException e) {
            throw new IOException("No response within " + SECONDS_MAX + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("The broker is shutting down", e);
        }
    }
}
