package io.millrace.coordinator;

import io.millrace.system.BlockingPool;
import io.millrace.system.BrokerClock;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of all coordinators of a broker: a small pool for the shards, another to load them, and one timer thread. Threads are
 * started on demand, and idle ones of the pools end.
 */
public final class CoordinatorThreads implements AutoCloseable {
    private static final long IDLE_SECONDS = 10;
    private static final long LOADER_SHUTDOWN_SECONDS = 1;

    /** Each load has a buffer of some megabytes. */
    private static final int LOADS_MAX = 4;

    private final ThreadPoolExecutor workers;
    private final ExecutorService loader = new BlockingPool("coordinator-load", LOADS_MAX);
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("coordinator-timer").factory());

    private final BrokerClock clock;

    /** With the clock of the machine. */
    public CoordinatorThreads(int workers) {
        this(workers, BrokerClock.SYSTEM);
    }

    /** @param workers the most threads that execute commands */
    public CoordinatorThreads(int workers, BrokerClock clock) {
        this.clock = clock;
        this.workers = new ThreadPoolExecutor(
                workers,
                workers,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("coordinator-", 0).factory());
        this.workers.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
        // Closing drops the waiting timers. Work on other threads may still set further ones.
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** The environment of a coordinator with this log, these threads and their clocks. */
    public ShardEnvironment environment(ShardLog log) {
        return new ShardEnvironment(log, this::now, this::schedule, workers, loader);
    }

    private Timestamps now() {
        return new Timestamps(clock.millis(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), clock.expiryMs());
    }

    WakeTimer.Wake schedule(long delayMs, Runnable task) {
        ScheduledFuture<?> future = timer.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        return () -> future.cancel(false);
    }

    /** Stops all threads. Close the {@link ShardRuntime}s before, or their last replies are lost. */
    @Override
    public void close() {
        timer.shutdownNow();
        stopLoader();
        workers.close();
    }

    /** Interrupts loads only if they hang: an interrupted read would close the log's file. */
    private void stopLoader() {
        loader.shutdown();
        boolean stopped = false;
        try {
            stopped = loader.awaitTermination(LOADER_SHUTDOWN_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!stopped) {
            loader.shutdownNow();
        }
    }
}
