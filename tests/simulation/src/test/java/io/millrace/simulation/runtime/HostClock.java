package io.millrace.simulation.runtime;

import java.util.concurrent.TimeUnit;

/**
 * The clocks of one host. The wall clock is off by some seconds, and both clocks run up to 1 % too fast or too slow.
 *
 * @param offsetMs error of the wall clock
 * @param rate seconds on this clock per simulated second
 */
public record HostClock(Timeline timeline, long offsetMs, double rate) {
    private static final long EPOCH_MS = 1_800_000_000_000L;

    public static HostClock random(Timeline timeline) {
        long offsetMs = timeline.random().nextLong(-5_000, 5_000);
        return new HostClock(timeline, offsetMs, 0.99 + timeline.random().nextDouble() / 50);
    }

    public long nanoTime() {
        return (long) (timeline.nowNanos() * rate);
    }

    public long nowMs() {
        return EPOCH_MS + offsetMs + TimeUnit.NANOSECONDS.toMillis(nanoTime());
    }

    /** Converts a duration on this clock to simulated time. */
    public long toSimulatedNanos(long nanos) {
        return (long) Math.ceil(nanos / rate);
    }
}
