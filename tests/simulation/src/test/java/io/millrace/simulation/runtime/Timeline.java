package io.millrace.simulation.runtime;

import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Simulated time with a queue of events, and the random numbers of a run. All events run in one thread, and the seed alone determines their
 * order.
 */
public final class Timeline {
    public static final long MICROS = 1_000;
    public static final long MILLIS = 1_000_000;
    public static final long SECONDS = 1_000_000_000;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Random random;
    private @Nullable Event current;
    private long nowNanos;
    private long lastOrder;
    private int eventCount;
    private long fingerprint;
    private String activeProcess = "";

    /** A scheduled task. */
    public static final class Event implements Comparable<Event> {
        private final long atNanos;
        private final long order;
        private final Runnable task;
        private boolean cancelled;

        private Event(long atNanos, long order, Runnable task) {
            this.atNanos = atNanos;
            this.order = order;
            this.task = task;
        }

        boolean isCancelled() {
            return cancelled;
        }

        public void cancel() {
            cancelled = true;
        }

        @Override
        public int compareTo(Event other) {
            return atNanos != other.atNanos ? Long.compare(atNanos, other.atNanos) : Long.compare(order, other.order);
        }
    }

    public Timeline(long seed) {
        random = new Random(seed);
    }

    public Random random() {
        return random;
    }

    public long nowNanos() {
        return nowNanos;
    }

    /** Name of the process that runs the current event, for the trace. */
    String activeProcess() {
        return activeProcess;
    }

    void setActiveProcess(String name) {
        activeProcess = name;
    }

    /** The event that is running. */
    Event current() {
        return Objects.requireNonNull(current);
    }

    /** Number of events so far. */
    public int eventCount() {
        return eventCount;
    }

    /** Hash of the times of all events. Runs with the same seed must have the same one. */
    public long fingerprint() {
        return fingerprint;
    }

    public Event after(long nanos, Runnable task) {
        Event event = new Event(nowNanos + Math.max(0, nanos), ++lastOrder, task);
        events.add(event);
        return event;
    }

    /** Runs the next event. There always is one, because some tasks repeat forever. */
    public void step() {
        Event next = events.remove();
        while (next.cancelled) {
            next = events.remove();
        }
        current = next;
        nowNanos = next.atNanos;
        eventCount++;
        fingerprint = 31 * fingerprint + nowNanos;
        next.task.run();
    }

    /** A random duration in this range. */
    public long between(long minNanos, long maxNanos) {
        return minNanos + (long) (random.nextDouble() * (maxNanos - minNanos));
    }

    /** A random duration that is mostly in this range, but one in 50 is up to a hundred times as long, as on real hosts and networks. */
    public long mostlyBetween(long minNanos, long maxNanos) {
        long usual = between(minNanos, maxNanos);
        return random.nextInt(50) == 0 ? usual * (1 + random.nextInt(100)) : usual;
    }

    /** True with a probability of 1/n. */
    public boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }
}
