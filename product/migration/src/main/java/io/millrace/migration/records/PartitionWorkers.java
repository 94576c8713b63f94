package io.millrace.migration.records;

import io.millrace.client.LargeBatchPermits;
import io.millrace.migration.TransferListener;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

/** Works on several partitions at a time, and shows the progress with rate and time left. One thread runs the work; any may stop it. */
public final class PartitionWorkers {
    private static final int THREADS = 8;
    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final TransferListener listener;
    private volatile boolean stopped;

    public PartitionWorkers(TransferListener listener) {
        this.listener = listener;
    }

    /** Makes present and later work end with a {@link CancellationException}. */
    public void stop() {
        stopped = true;
    }

    /**
     * Runs the task for each range. The first failure ends all tasks.
     *
     * @param activity begins the lines of progress
     */
    public void run(String activity, List<PartitionRange> ranges, BiConsumer<PartitionRange, BatchProgress> task) {
        long total = ranges.stream().mapToLong(PartitionRange::offsets).sum();
        var done = new BatchCounts();
        BatchProgress progress = (offsets, batches) -> {
            done.advanced(offsets, batches);
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException();
            }
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            var results = new ExecutorCompletionService<PartitionRange>(threads);
            for (PartitionRange range : ranges) {
                var _ = results.submit(() -> LargeBatchPermits.run(() -> task.accept(range, progress)), range);
            }
            try {
                awaitAll(results, ranges.size(), nanos -> activity + ": " + done.progress(total, nanos));
            } finally {
                threads.shutdownNow();
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new KafkaException(e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private void awaitAll(ExecutorCompletionService<PartitionRange> results, int count, LongFunction<String> progress)
            throws InterruptedException, ExecutionException {
        long startNanos = System.nanoTime();
        long shownNanos = startNanos;
        int remaining = count;
        while (remaining > 0) {
            if (stopped) {
                throw new CancellationException();
            }
            Future<PartitionRange> result = results.poll(200, TimeUnit.MILLISECONDS);
            if (result != null) {
                result.get();
                remaining--;
            }
            if (System.nanoTime() - shownNanos >= PROGRESS_INTERVAL_NANOS) {
                shownNanos = System.nanoTime();
                listener.progress(progress.apply(shownNanos - startNanos));
            }
        }
    }
}
