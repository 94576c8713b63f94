package io.millrace.benchmarks.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** The threads of a load, and the bytes that they move. Closing waits for them, and throws the first failure. */
public final class LoadThreads implements AutoCloseable {
    private static final Duration NO_TIME_LIMIT = Duration.ofNanos(Long.MAX_VALUE);

    public interface Task {
        void run() throws Exception;
    }

    /** What the servers did in a period of time. */
    record Rates(double cpuSecondsPerGb, double mbPerSecond) {}

    private final List<CompletableFuture<Void>> tasks = new ArrayList<>();
    private final LongAdder bytes = new LongAdder();
    private volatile boolean running = true;

    public void start(Task task) {
        var done = new CompletableFuture<Void>();
        tasks.add(done);
        Thread.ofPlatform().daemon().start(() -> {
            try {
                task.run();
                done.complete(null);
            } catch (Exception | Error e) {
                running = false;
                done.completeExceptionally(e);
            }
        });
    }

    public boolean isRunning() {
        return running;
    }

    void moved(int count) {
        bytes.add(count);
    }

    public long movedBytes() {
        return bytes.sum();
    }

    /** Waits until the load has moved so many bytes, or has failed. */
    void awaitBytes(long count) {
        await(NO_TIME_LIMIT, count);
    }

    /** As {@link #awaitBytes}, but no longer than a period. */
    void await(Duration period, long count) {
        long start = System.nanoTime();
        while (running && bytes.sum() < count && System.nanoTime() - start < period.toNanos()) {
            LockSupport.parkNanos(10_000_000);
        }
    }

    Rates measure(ServerProcesses servers, Duration period) {
        return measure(servers, period, Long.MAX_VALUE);
    }

    /** @param bytesMax the measurement ends early when the load has moved so much since its start */
    Rates measure(ServerProcesses servers, Duration period, long bytesMax) {
        double cpu = servers.cpuSeconds();
        long before = bytes.sum();
        long start = System.nanoTime();
        await(period, bytesMax);
        awaitBytes(before + 1); // a rate needs at least one response
        long moved = bytes.sum() - before;
        return new Rates((servers.cpuSeconds() - cpu) * 1e9 / moved, moved * 1e3 / (System.nanoTime() - start));
    }

    @Override
    public void close() {
        running = false;
        tasks.forEach(CompletableFuture::join);
    }
}
