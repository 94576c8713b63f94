package io.millrace.storage.append;

import io.millrace.storage.log.LogState.Refusal;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * A task that uses a log's writer and returns a result.
 *
 * @param <T> the result
 */
public final class LogQuery<T> extends LogTask {
    private final Body<T> body;
    private final boolean evenPaused;
    private final CompletableFuture<T> done = new CompletableFuture<>();

    /**
     * The work of a query.
     *
     * @param <T> the result
     */
    public interface Body<T> {
        T with(LogWriter log) throws IOException;
    }

    /** @param evenPaused whether the query also runs while the log is paused */
    public LogQuery(LogWriter log, Body<T> body, boolean evenPaused) {
        super(log);
        this.body = body;
        this.evenPaused = evenPaused;
    }

    /** Completes on the appender thread. Fails if the log is paused or closed. */
    public CompletableFuture<T> done() {
        return done;
    }

    @Override
    void run() throws IOException {
        done.complete(body.with(log()));
    }

    @Override
    void runPaused() throws IOException {
        if (evenPaused) {
            run();
        } else {
            refuse(Refusal.PAUSED);
        }
    }

    @Override
    void refuse(Refusal why) {
        done.completeExceptionally(why.error().exception(why.message()));
    }
}
