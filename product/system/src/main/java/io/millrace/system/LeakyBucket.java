package io.millrace.system;

/**
 * Limits a rate. The level rises with each use and drains at the rate. Above the capacity, which is a burst of some seconds, the user has to
 * wait until it has drained. A rate of {@link Long#MAX_VALUE} or more is no limit. The caller provides the time and waits. Thread-safe.
 */
public final class LeakyBucket {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NO_LIMIT = (double) Long.MAX_VALUE;

    private double level;
    private double drainRate;
    private long updatedNanos;
    private double waitNanosTotal;

    /** Adds a use that has taken place. Returns how long the user has to wait now, in ns. */
    public synchronized long add(double amount, double rate, double burstSeconds, long nowNanos) {
        drain(rate, nowNanos);
        level = rate >= NO_LIMIT ? 0 : level + amount;
        return waitNanos(rate * burstSeconds);
    }

    /** Like {@link #add}, but a new rate starts with an empty bucket. The burst of a high rate could take hours to drain at a low one. */
    public synchronized long pace(double amount, double rate, double burstSeconds, long nowNanos) {
        if (rate != drainRate) {
            level = 0;
        }
        return add(amount, rate, burstSeconds, nowNanos);
    }

    /** Adds a use unless the level is above the capacity. Then it returns the time until it no longer is, in ns. */
    public synchronized long tryAdd(double amount, double rate, double capacity, long nowNanos) {
        drain(rate, nowNanos);
        long wait = waitNanos(capacity);
        if (wait == 0) {
            level += amount;
        }
        return wait;
    }

    private void drain(double rate, long nowNanos) {
        if (level > 0) {
            level = Math.max(0, level - Math.max(0, nowNanos - updatedNanos) * rate / NANOS_PER_SECOND);
        }
        drainRate = rate;
        updatedNanos = nowNanos;
    }

    private long waitNanos(double capacity) {
        if (level <= capacity) {
            return 0;
        }
        double wait = Math.ceil((level - capacity) * NANOS_PER_SECOND / drainRate);
        waitNanosTotal += wait;
        return (long) wait;
    }

    /** Whether a new bucket would behave in the same way. */
    public synchronized boolean isEmpty(long nowNanos) {
        return level <= (nowNanos - updatedNanos) * drainRate / NANOS_PER_SECOND;
    }

    /** All waits so far, in ms. */
    public synchronized long waitMsTotal() {
        return (long) (waitNanosTotal / 1e6);
    }
}
