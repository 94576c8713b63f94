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
    private final Purpose purpose;
    private final CompletableFuture<T> done = new CompletableFuture<>();

    /**
     * The work of a query.
     *
     * @param <T> the result
     */
    public interface Body<T> {
        T with(LogWriter log) throws IOException;
    }

    /** What a query does with the log. */
    public enum Purpose {
        USE,
        PAUSE,
        /** Also runs while the log is paused. */
        RESUME,
        /** Also runs while the log is paused. */
        RETIRE
    }

    public LogQuery(LogWriter log, Purpose purpose, Body<T> body) {
        super(log);
        this.body = body;
        this.purpose = purpose;
    }

    /** Completes on the appender thread. Fails if the log is paused or closed. */
    public CompletableFuture<T> done() {
        return done;
    }

    @Override
    boolean trims() {
        return purpose == Purpose.PAUSE || purpose == Purpose.RETIRE;
    }

    @Override
    void run() throws IOException {
        done.complete(body.with(log()));
    }

    @Override
    void runPaused() throws IOException {
        if (purpose == Purpose.RESUME || purpose == Purpose.RETIRE) {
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
