package io.millrace.storage.flush;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the large flushes of logs at durability=memory on another thread, so that acknowledgements at durability=disk do not wait for them. One
 * runs at a time. Used by the flusher thread, which must leave the running log alone.
 */
final class BackgroundFlushes {
    private final Executor executor;
    private final LongSupplier nowMs;
    private final Runnable onFinished;
    private final SequencedSet<LogFlush> waiting = new LinkedHashSet<>();
    private @Nullable SlicedFlush running;

    /** @param onFinished called on the executor's thread after each flush */
    BackgroundFlushes(Executor executor, LongSupplier nowMs, Runnable onFinished) {
        this.executor = executor;
        this.nowMs = nowMs;
        this.onFinished = onFinished;
    }

    /** Queues a flush. A log that waits already keeps its place. */
    void add(LogFlush log) {
        waiting.add(log);
    }

    /** Cancels a flush that has not started. */
    void remove(LogFlush log) {
        waiting.remove(log);
    }

    /** Cancels all flushes that have not started, and returns their logs. */
    List<LogFlush> removeAll() {
        List<LogFlush> logs = List.copyOf(waiting);
        waiting.clear();
        return logs;
    }

    /** Starts the oldest flush, unless one is running. */
    void startNext() {
        if (running != null || waiting.isEmpty()) {
            return;
        }
        var flush = new SlicedFlush(waiting.removeFirst(), nowMs);
        executor.execute(() -> {
            try {
                flush.run();
            } finally {
                onFinished.run();
            }
        });
        running = flush; // last, so that nothing waits for a thread that could not be started
    }

    /** True from the start of a log's flush until {@link #takeRunning}. */
    boolean isRunning(LogFlush log) {
        return running != null && running.log() == log;
    }

    void hurry() {
        if (running != null) {
            running.hurry();
        }
    }

    boolean hasFinished() {
        return running != null && running.isDone();
    }

    /** Returns the running flush, if any. The caller waits for its result. */
    @Nullable
    SlicedFlush takeRunning() {
        SlicedFlush taken = running;
        running = null;
        return taken;
    }
}
