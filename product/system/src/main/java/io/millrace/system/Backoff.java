package io.millrace.system;

/**
 * A delay that doubles after each failure, up to a maximum. Pure: it has no jitter, so a simulation with a seed repeats itself. Kafka's
 * {@code ExponentialBackoff} is internal, and its floating-point arithmetic can end one millisecond below the maximum.
 */
public record Backoff(long firstMs, long maxMs) {
    /** Returns the delay after a failure that follows so many others. It never overflows. */
    public long delayMs(int earlierFailures) {
        return doubled(firstMs, Math.max(0, earlierFailures));
    }

    /** Returns the delay that follows another one, or the first delay for 0. */
    public long nextMs(long previousMs) {
        return previousMs == 0 ? delayMs(0) : doubled(previousMs, 1);
    }

    private long doubled(long ms, int times) {
        return ms == 0 || times < Long.numberOfLeadingZeros(ms) ? Math.min(maxMs, ms << times) : maxMs;
    }
}
