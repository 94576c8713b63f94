package io.millrace.metadata.controller;

import java.util.concurrent.TimeUnit;

/**
 * Paces the changes of leaders that the controller chooses to make, for preferred leaders and for balancing alike (decision 0068). Clients
 * notice each change, and a broker that has just started is slow. So the first step changes one leader, and each further one twice as many.
 * While producers wait much longer than usual, the steps shrink and pause longer, but they never stop.
 *
 * <p>Times are nanoseconds of a monotonic clock. Thread-safe.
 */
public final class LeaderRamp {
    /** A lower latency slows nothing down, however low the usual one is. */
    public static final long NOTICEABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final int MAX_STEP = 100;
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int PAUSES_PER_INTERVAL = 10;
    private static final int SLOW_LATENCY_FACTOR = 3;
    private static final int SLOW_PAUSES = 4;

    /** After so many pauses without a step, the next one starts a new ramp. */
    private static final int IDLE_PAUSES = 8;

    /** The usual latency moves by this part of the way to each reported one, so a lasting rise becomes usual. */
    private static final int REPORTS_PER_AVERAGE = 64;

    private final long pauseNanos;

    /** 0 before the first report. */
    private long usualLatencyNanos;

    /** 0 before the first step. */
    private int lastStep;

    private long lastStepTime;
    private boolean wasSlowSinceStep;

    /** @param intervalNanos between two checks for work. Steps pause for a tenth of it, and at most for a second */
    LeaderRamp(long intervalNanos) {
        pauseNanos = Math.min(MAX_PAUSE_NANOS, intervalNanos / PAUSES_PER_INTERVAL);
    }

    /** @param latencyNanos the recent mean of one broker's produce requests; 0 if it had none */
    synchronized void report(long latencyNanos) {
        if (latencyNanos <= 0) {
            return;
        }
        wasSlowSinceStep |= latencyNanos > Math.max(NOTICEABLE_NANOS, SLOW_LATENCY_FACTOR * usualLatencyNanos);
        // The first report may be that of a cold broker.
        usualLatencyNanos = usualLatencyNanos == 0
                ? Math.min(latencyNanos, NOTICEABLE_NANOS)
                : usualLatencyNanos + (latencyNanos - usualLatencyNanos) / REPORTS_PER_AVERAGE;
    }

    /** Returns the number of leaders that may change now; 0 during a pause. */
    synchronized int allowed(long now) {
        long elapsed = now - lastStepTime;
        if (lastStep == 0 || elapsed >= IDLE_PAUSES * pauseNanos) {
            return 1;
        }
        if (wasSlowSinceStep) {
            return elapsed < SLOW_PAUSES * pauseNanos ? 0 : Math.ceilDiv(lastStep, 2);
        }
        return elapsed < pauseNanos ? 0 : Math.min(2 * lastStep, MAX_STEP);
    }

    /** Records a step. One without any change does not count. */
    synchronized void changed(int leaders, long now) {
        if (leaders > 0) {
            lastStep = leaders;
            lastStepTime = now;
            wasSlowSinceStep = false;
        }
    }
}
