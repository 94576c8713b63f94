package io.millrace.quorum.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Keeps the requests of peers from a Ratis server that is closing, which would log them as errors. Safe for any thread. */
final class PeerRequestGate {
    private final CompletableFuture<Boolean> empty = new CompletableFuture<>();
    private int running;
    private boolean closed;

    /** Unless it fails, {@link #leave} has to follow. */
    synchronized void enter() throws IOException {
        if (closed) {
            throw new IOException("the peer is stopping");
        }
        running++;
    }

    synchronized void leave() {
        running--;
        completeIfEmpty();
    }

    /** Rejects further requests. Completes with whether the running ones have ended in time. */
    synchronized CompletableFuture<Boolean> close(Duration timeout) {
        closed = true;
        completeIfEmpty();
        return empty.completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void completeIfEmpty() {
        if (closed && running == 0) {
            empty.complete(true);
        }
    }
}
