package io.millrace.metadata.clock;

import io.millrace.system.BrokerClock;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time of day for everything that expires. It is the machine's, unless that differs from the time that the voters last agreed on,
 * continued with the monotonic clock. So a jump of the machine's clock has no effect, also before the next agreement. Where no
 * majority can confirm the time, a {@link JumpGuard} delays expiries, and they do not pass the clocks of the other voters. Safe for any
 * thread.
 */
public final class ClusterClock implements BrokerClock {
    /** Clocks that differ by no more than this agree. */
    public static final long TOLERANCE_MS = 30_000;

    private final LongSupplier machineMs;
    private final LongSupplier nanoTime;

    /** Null before the first agreement, and so on a stand-alone broker. */
    private volatile @Nullable Agreement last;

    /** The latest time that a majority has reached, as last reported without an agreement. */
    private volatile @Nullable Agreement reached;

    /** Guarded by this, like the fields after it. */
    private JumpGuard guard;

    private long jumpWaitMs;
    private boolean hasOtherClocks;

    private record Agreement(long timeMs, long nanos) {
        long continuedMs(long nowNanos) {
            return timeMs + TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos);
        }
    }

    public ClusterClock(LongSupplier machineMs, LongSupplier nanoTime) {
        this.machineMs = machineMs;
        this.nanoTime = nanoTime;
        this.guard = JumpGuard.at(machineMs.getAsLong(), TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong()));
    }

    /**
     * Sets how long expiries wait after a jump.
     *
     * @param hasOthers whether the cluster is large enough to outvote a clock. An agreed time then needs no wait
     */
    public synchronized void configure(long waitMs, boolean hasOthers) {
        jumpWaitMs = waitMs;
        hasOtherClocks = hasOthers;
    }

    /** Continues with the {@link #guard} of the last run. */
    public synchronized void resume(JumpGuard saved, boolean isSameBoot) {
        guard = saved.restarted(millis(), monotonicMs(), isSameBoot);
    }

    /** Returns the present state of the guard. */
    public synchronized JumpGuard guard() {
        guard = guard.advanced(limitedMs(), monotonicMs(), hasOtherClocks && last != null ? 0 : jumpWaitMs);
        return guard;
    }

    /** An earlier agreement counts for more than clocks that differ, because the slowest of them may be the wrong one. */
    private long limitedMs() {
        Agreement limit = last == null ? reached : null;
        return limit == null ? millis() : Math.min(millis(), limit.continuedMs(nanoTime.getAsLong()));
    }

    /** Unlike {@link #steadyMs}, it is the same in all processes of a machine. */
    private long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    public synchronized ClockStatus status() {
        JumpGuard now = guard();
        long unexplainedMs = millis() - now.trustedMs() - now.stoppedMs();
        return new ClockStatus(
                errorMs() + (unexplainedMs < JumpGuard.JUMP_MS_MIN ? 0 : unexplainedMs),
                now.awaitedMs() == 0 ? 0 : jumpWaitMs - now.waitedMs());
    }

    @Override
    public long expiryMs() {
        return guard().trustedMs();
    }

    @Override
    public long steadyMs() {
        return SYSTEM.steadyMs();
    }

    /** Takes in the time that the voters agree on now. */
    public void agreed(long timeMs) {
        last = new Agreement(timeMs, nanoTime.getAsLong());
    }

    /** Takes in the latest time that a majority has reached, while its clocks differ. Until an agreement, nothing expires after it. */
    public void disagreed(long reachedMs) {
        reached = new Agreement(reachedMs, nanoTime.getAsLong());
    }

    /** Whether this reading of the machine's clock continues a time on which several clocks have agreed. */
    public synchronized boolean isConfirmed(long nowMs) {
        return hasOtherClocks && last != null && errorOf(nowMs) == 0;
    }

    /** Whether the voters have agreed on a time since this broker started. */
    public boolean hasAgreed() {
        return last != null;
    }

    /** The time of the machine, whether it is right or not. */
    public long machineMs() {
        return machineMs.getAsLong();
    }

    /** How far the machine's clock is ahead of the agreed time; 0 within the tolerance. */
    public long errorMs() {
        return errorOf(machineMs());
    }

    private long errorOf(long nowMs) {
        Agreement agreement = last;
        if (agreement == null) {
            return 0;
        }
        long error = nowMs - agreement.continuedMs(nanoTime.getAsLong());
        return Math.abs(error) <= TOLERANCE_MS ? 0 : error;
    }

    @Override
    public long millis() {
        long nowMs = machineMs();
        return nowMs - errorOf(nowMs);
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }
}
