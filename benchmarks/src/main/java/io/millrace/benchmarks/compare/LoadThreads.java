package io.millrace.benchmarks.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** The threads of a load, and the bytes that they move. Closing waits for them, and throws the first failure. */
final class LoadThreads implements AutoCloseable {
    interface Task {
        void run() throws Exception;
    }

    /** What the servers did in a period of time. */
    record Rates(double cpuSecondsPerGb, double mbPerSecond) {}

    private final List<CompletableFuture<Void>> tasks = new ArrayList<>();
    private final LongAdder bytes = new LongAdder();
    private volatile boolean running = true;

    void start(Task task) {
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

    boolean isRunning() {
        return running;
    }

    void moved(int count) {
        bytes.add(count);
    }

    /** Waits until the load has moved so many bytes, or has failed. */
    void awaitBytes(long count) {
        while (running && bytes.sum() < count) {
            LockSupport.parkNanos(5_000_000);
        }
    }

    Rates measure(ServerProcesses servers, Duration period) throws InterruptedException {
        double cpu = servers.cpuSeconds();
        long before = bytes.sum();
        long start = System.nanoTime();
        Thread.sleep(period);
        long moved = bytes.sum() - before;
        return new Rates((servers.cpuSeconds() - cpu) * 1e9 / moved, moved * 1e3 / (System.nanoTime() - start));
    }

    @Override
    public void close() {
        running = false;
        tasks.forEach(CompletableFuture::join);
    }
}
