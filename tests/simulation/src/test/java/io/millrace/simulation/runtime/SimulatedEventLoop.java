package io.millrace.simulation.runtime;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A thread with timers on simulated time. It runs its tasks one after the other, in order, each after a short delay. */
public final class SimulatedEventLoop extends AbstractExecutorService implements ScheduledExecutorService {
    private static final long MAX_DELAY_NANOS = 20 * Timeline.MICROS;

    private final SimulatedProcess process;
    private long busyUntilNanos;

    public SimulatedEventLoop(SimulatedProcess process) {
        this.process = process;
    }

    @Override
    public void execute(Runnable task) {
        long now = process.timeline().nowNanos();
        busyUntilNanos = Math.max(busyUntilNanos, now + process.timeline().between(0, MAX_DELAY_NANOS));
        process.after(busyUntilNanos - now, task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return new Timer<Void>(unit.toNanos(delay)).start(() -> {
            task.run();
            return null;
        });
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return new Timer<V>(unit.toNanos(delay)).start(task);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long initialDelay, long period, TimeUnit unit) {
        return scheduleWithFixedDelay(task, initialDelay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long initialDelay, long delay, TimeUnit unit) {
        Timer<Void> timer = new Timer<>(unit.toNanos(initialDelay));
        timer.repeat(task, unit.toNanos(initialDelay), unit.toNanos(delay));
        return timer;
    }

    /** Uses the host's clock, which is not exact. */
    private final class Timer<V> extends CompletableFuture<V> implements ScheduledFuture<V> {
        private final long atNanos;
        private Timeline.@Nullable Event event;

        Timer(long delayNanos) {
            atNanos = process.clock().nanoTime() + delayNanos;
        }

        Timer<V> start(Callable<V> task) {
            long delayNanos = atNanos - process.clock().nanoTime();
            event = process.after(lateness() + process.clock().toSimulatedNanos(delayNanos), () -> {
                try {
                    complete(task.call());
                } catch (Exception e) {
                    completeExceptionally(e);
                }
            });
            return this;
        }

        /** Always above 0: otherwise a task that schedules itself without a delay would stop the simulated time. */
        private long lateness() {
            return process.timeline().between(Timeline.MICROS, MAX_DELAY_NANOS);
        }

        void repeat(Runnable task, long delayNanos, long periodNanos) {
            event = process.after(lateness() + process.clock().toSimulatedNanos(delayNanos), () -> {
                task.run();
                if (!isDone()) {
                    repeat(task, periodNanos, periodNanos);
                }
            });
        }

        @Override
        public boolean cancel(boolean mayInterrupt) {
            if (event != null) {
                event.cancel();
            }
            return super.cancel(mayInterrupt);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(atNanos - process.clock().nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }

    @Override
    public void shutdown() {
        // Ends with its process.
    }

    @Override
    public List<Runnable> shutdownNow() {
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return process.hasEnded();
    }

    @Override
    public boolean isTerminated() {
        return process.hasEnded();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return true;
    }
}
