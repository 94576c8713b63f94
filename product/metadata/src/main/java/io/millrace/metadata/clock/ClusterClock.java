package io.millrace.metadata.clock;

import io.millrace.system.BrokerClock;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time of day for everything that expires. It is the machine's, unless that differs from the time that the voters last agreed on,
 * continued with the monotonic clock. So a jump of the machine's clock has no effect, also before the next agreement. Where no
 * majority can confirm the time, a {@link JumpGuard} delays expiries. Safe for any thread.
 */
public final class ClusterClock implements BrokerClock {
    /** Clocks that differ by no more than this agree. */
    public static final long TOLERANCE_MS = 30_000;

    private final LongSupplier machineMs;
    private final LongSupplier nanoTime;

    /** Null before the first agreement, and so on a stand-alone broker. */
    private volatile @Nullable Agreement last;

    /** Guarded by this, like the fields after it. */
    private JumpGuard guard;

    private long jumpWaitMs;
    private boolean hasOtherClocks;

    private record Agreement(long timeMs, long nanos) {}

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
        guard = guard.advanced(millis(), monotonicMs(), hasOtherClocks && last != null ? 0 : jumpWaitMs);
        return guard;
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
        long error = nowMs - agreement.timeMs - TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - agreement.nanos);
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
