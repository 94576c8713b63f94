package io.millrace.storage.flush;

import io.millrace.storage.flush.LogFlush.Flushed;
import io.millrace.system.IoConsumer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Flushes several files in parallel. File systems commit parallel requests together, so many files take little longer than one. */
final class ParallelFlush<T> {
    static final int THREADS_MAX = 16;

    private final List<T> items;
    private final IoConsumer<T> flush;
    private final AtomicInteger next = new AtomicInteger();
    private final CountDownLatch done;
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    private ParallelFlush(List<T> items, IoConsumer<T> flush) {
        this.items = items;
        this.flush = flush;
        this.done = new CountDownLatch(items.size());
    }

    /** Flushes all logs, and returns the results in the same order. */
    static List<Flushed> flush(List<LogFlush> logs, Executor helpers) throws IOException {
        if (logs.size() == 1) {
            return List.of(logs.getFirst().flush());
        }
        Flushed[] results = new Flushed[logs.size()];
        forEach(
                IntStream.range(0, logs.size()).boxed().toList(),
                i -> results[i] = logs.get(i).flush(),
                THREADS_MAX,
                helpers);
        return List.of(results);
    }

    /** Flushes all items on at most so many threads, of which the caller's is one. */
    static <T> void forEach(List<T> items, IoConsumer<T> flush, int threads, Executor helpers) throws IOException {
        new ParallelFlush<>(items, flush).run(Math.min(threads, items.size()), helpers);
    }

    private void run(int threads, Executor helpers) throws IOException {
        for (int i = 1; i < threads; i++) {
            helpers.execute(this::flushSome);
        }
        flushSome();
        await(done); // counts items, not helpers: one that starts late finds nothing to do
        Exception failed = failure.get();
        if (failed instanceof IOException ofDisk) {
            throw ofDisk; // its message tells a full disk from a broken one
        }
        if (failed != null) {
            throw new IOException("a flush has failed", failed);
        }
    }

    private void flushSome() {
        int i;
        while ((i = next.getAndIncrement()) < items.size()) {
            try {
                if (failure.get() == null) {
                    flush.accept(items.get(i));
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
