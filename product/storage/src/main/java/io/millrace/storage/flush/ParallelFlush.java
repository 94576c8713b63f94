package io.millrace.storage.flush;

import io.millrace.storage.flush.LogFlush.Flushed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Flushes several logs in parallel. File systems commit parallel requests together, so many files take little longer than one. */
final class ParallelFlush {
    private static final int MAX_PARALLEL = 16;

    private final List<LogFlush> logs;
    private final Flushed[] results;
    private final AtomicInteger next = new AtomicInteger();
    private final CountDownLatch done;
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    private ParallelFlush(List<LogFlush> logs) {
        this.logs = logs;
        this.results = new Flushed[logs.size()];
        this.done = new CountDownLatch(logs.size());
    }

    /** Flushes all logs, and returns the results in the same order. */
    static List<Flushed> flush(List<LogFlush> logs, Executor helpers) throws IOException {
        if (logs.size() == 1) {
            return List.of(logs.getFirst().flush());
        }
        return new ParallelFlush(logs).run(helpers);
    }

    private List<Flushed> run(Executor helpers) throws IOException {
        int helping = Math.min(MAX_PARALLEL, logs.size()) - 1;
        for (int i = 0; i < helping; i++) {
            helpers.execute(this::flushSome);
        }
        flushSome();
        await(done); // counts logs, not helpers: one that starts late finds nothing to do
        Exception failed = failure.get();
        if (failed != null) {
            throw new IOException("a flush has failed", failed);
        }
        return new ArrayList<>(List.of(results));
    }

    private void flushSome() {
        int i;
        while ((i = next.getAndIncrement()) < results.length) {
            try {
                if (failure.get() == null) {
                    results[i] = logs.get(i).flush();
                }
            } catch (IOException | RuntimeException e) {
                failure.compareAndSet(null, e);
            } finally {
                done.countDown();
            }
        }
    }

    private static void await(CountDownLatch done) {
        boolean interrupted = false;
        while (done.getCount() > 0) {
            try {
                done.await();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
