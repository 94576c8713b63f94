package io.millrace.system;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Repeats a task that polls: at a short interval while something happens, and rarely otherwise. The timer rests only as long as the task allows,
 * and not in the first seconds after {@link #wake}, because one event is usually followed by others. Thread-safe.
 */
public final class RestingTimer {
    /** The timer keeps its short interval for this long after its start and after each {@link #wake}. */
    public static final Duration AWAKE = Duration.ofSeconds(5);

    /** The longest rest. It limits the delay of whatever the task polls without a wake-up. */
    public static final Duration REST_MAX = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final long intervalNanos;
    private final Task task;

    private long wokenNanos;
    private boolean isResting;

    /** A run that was scheduled with another number has been replaced by an earlier one. */
    private long nextRun;

    /** Runs tasks one at a time. */
    interface Scheduler {
        void schedule(Runnable task, long delayNanos);
    }

    public interface Task {
        /** Returns the nanoseconds for which nothing is due unless the timer is woken, or 0 to keep the short interval. */
        long run();
    }

    /** @param thread has one thread. Its shutdown ends the timer */
    public RestingTimer(ScheduledExecutorService thread, Duration interval, Task task) {
        this((run, delayNanos) -> scheduleUnlessShutDown(thread, run, delayNanos), System::nanoTime, interval, task);
    }

    RestingTimer(Scheduler scheduler, LongSupplier nanoTime, Duration interval, Task task) {
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.intervalNanos = interval.toNanos();
        this.task = task;
    }

    private static void scheduleUnlessShutDown(ScheduledExecutorService thread, Runnable run, long delayNanos) {
        try {
            var _ = thread.schedule(run, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            if (!thread.isShutdown()) {
                throw e;
            }
        }
    }

    /** To be called once. */
    public synchronized void start() {
        wokenNanos = nanoTime.getAsLong();
        schedule(0);
    }

    /** Runs the task now if the timer rests. Otherwise it runs within the short interval anyway. Does not block. */
    public synchronized void wake() {
        wokenNanos = nanoTime.getAsLong();
        if (isResting) {
            isResting = false;
            schedule(0);
        }
    }

    private void schedule(long delayNanos) {
        long run = ++nextRun;
        scheduler.schedule(() -> run(run), delayNanos);
    }

    private void run(long run) {
        if (begin(run)) {
            end(task.run());
        }
    }

    private synchronized boolean begin(long run) {
        boolean isCurrent = run == nextRun;
        isResting &= !isCurrent;
        return isCurrent;
    }

    private synchronized void end(long restNanos) {
        isResting = restNanos > intervalNanos && nanoTime.getAsLong() - wokenNanos >= AWAKE.toNanos();
        schedule(isResting ? Math.min(restNanos, REST_MAX.toNanos()) : intervalNanos);
    }
}
