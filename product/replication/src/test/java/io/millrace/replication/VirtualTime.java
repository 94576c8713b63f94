package io.millrace.replication;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Scheduler with a clock of its own: {@link #run} advances the time and runs the tasks that are due, on the calling
 * thread.
 */
public final class VirtualTime extends AbstractExecutorService implements ScheduledExecutorService {
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::number));
    private long nowNanos;
    private long number;

    private final class Event extends CompletableFuture<Object> implements ScheduledFuture<Object> {
        private final Runnable task;
        private final long atNanos;
        private final long number;

        Event(Runnable task, long atNanos, long number) {
            this.task = task;
            this.atNanos = atNanos;
            this.number = number;
        }

        long atNanos() {
            return atNanos;
        }

        long number() {
            return number;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(atNanos - nowNanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }

    public long nowNanos() {
        return nowNanos;
    }

    /** Advances the time. */
    public void run(long durationMs) {
        long until = nowNanos + TimeUnit.MILLISECONDS.toNanos(durationMs);
        while (!events.isEmpty() && events.peek().atNanos <= until) {
            Event next = events.remove();
            nowNanos = next.atNanos;
            if (!next.isCancelled()) {
                next.task.run();
            }
        }
        nowNanos = until;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        Event event = new Event(task, nowNanos + unit.toNanos(delay), number++);
        events.add(event);
        return event;
    }

    @Override
    public void execute(Runnable task) {
        var _ = schedule(task, 0, TimeUnit.NANOSECONDS);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long initial, long period, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long initial, long delay, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void shutdown() {
        events.clear();
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        return new ArrayList<>();
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return true;
    }
}
