package io.millrace.simulation.runtime;

import java.util.HashSet;
import java.util.Set;

/** The network between all hosts. Each direction of a link can be cut, which loses its messages. */
public final class SimulatedNetwork {
    private static final long HEALTHY_MAX_DELAY_NANOS = 500 * Timeline.MICROS;

    private final Timeline timeline;
    private final Set<Link> cutLinks = new HashSet<>();
    private long maxDelayNanos = HEALTHY_MAX_DELAY_NANOS;

    /** One direction between two hosts. */
    public record Link(int from, int to) {}

    public SimulatedNetwork(Timeline timeline) {
        this.timeline = timeline;
    }

    public void cut(int from, int to) {
        cutLinks.add(new Link(from, to));
    }

    /** Repairs all links, and their speed. */
    public void repair() {
        cutLinks.clear();
        maxDelayNanos = HEALTHY_MAX_DELAY_NANOS;
    }

    public void repair(int from, int to) {
        cutLinks.remove(new Link(from, to));
    }

    /** Sets the delay that most messages do not exceed. */
    public void setMaxDelay(long nanos) {
        maxDelayNanos = nanos;
    }

    public boolean reaches(int from, int to) {
        return !cutLinks.contains(new Link(from, to));
    }

    public boolean connects(int one, int other) {
        return reaches(one, other) && reaches(other, one);
    }

    /** The random delay of one message. */
    public long delay() {
        return timeline.mostlyBetween(50 * Timeline.MICROS, maxDelayNanos);
    }

    /** Sends a message without a connection: it may be lost, or overtake others. */
    public void send(int from, int to, Runnable receive) {
        if (reaches(from, to)) {
            timeline.after(delay(), () -> {
                if (reaches(from, to)) {
                    receive.run();
                }
            });
        }
    }
}
