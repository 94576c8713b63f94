package io.millrace.broker.quota;

/**
 * Measures the use of one quota. The level rises with each use and drains at the quota's rate. Above the capacity,
 * clients have to wait until it has drained. In the long run they get the quota, as with Kafka's window of samples.
 * Thread-safe.
 */
public final class LeakyBucket {
    private static final double NANOS_PER_SECOND = 1e9;

    private double level;
    private double drainRate;
    private long updatedNanos;
    private double waitNanosTotal;

    /** Adds a use that has taken place. Returns how long the client has to wait now, in ns. */
    public synchronized long add(double amount, double rate, double burstSeconds, long nowNanos) {
        drain(rate, nowNanos);
        level += amount;
        return waitNanos(rate * burstSeconds);
    }

    /** Adds a use unless the level is above the capacity. Then it returns the time until it no longer is, in ns. */
    synchronized long tryAdd(double amount, double rate, double capacity, long nowNanos) {
        drain(rate, nowNanos);
        long wait = waitNanos(capacity);
        if (wait == 0) {
            level += amount;
        }
        return wait;
    }

    private void drain(double rate, long nowNanos) {
        if (level > 0) {
            level = Math.max(0, level - (nowNanos - updatedNanos) * rate / NANOS_PER_SECOND);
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
    synchronized boolean isEmpty(long nowNanos) {
        return level <= (nowNanos - updatedNanos) * drainRate / NANOS_PER_SECOND;
    }

    /** All waits so far, in ms. */
    synchronized long waitMsTotal() {
        return (long) (waitNanosTotal / 1e6);
    }
}
