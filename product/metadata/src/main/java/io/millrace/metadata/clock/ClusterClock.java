package io.millrace.metadata.clock;

import io.millrace.system.BrokerClock;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time of day for everything that expires. It is the machine's, unless that differs from the time that the voters last agreed on,
 * continued with the monotonic clock. So a jump of the machine's clock has no effect, also before the next agreement. Where no
 * majority can confirm the time, a {@link JumpGuard} delays expiries, and they do not pass the clocks of the other voters. After a jump
 * back, stamps keep the earlier time for the same wait, because what gets an old stamp expires early. Safe for any thread.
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

    /** The time for stamps if the machine's clock jumps back. It is renewed until then, so its age is the time waited. */
    private volatile Agreement floor;

    private volatile long jumpWaitMs;

    /** Guarded by this, like the field after it. */
    private JumpGuard guard;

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
        this.floor = new Agreement(guard.trustedMs(), nanoTime.getAsLong());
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
        guard = saved.restarted(correctedMs(), monotonicMs(), isSameBoot);
        floor = new Agreement(guard.trustedMs(), nanoTime.getAsLong());
    }

    /** Returns the present state of the guard. */
    public synchronized JumpGuard guard() {
        guard = guard.advanced(limitedMs(), monotonicMs(), hasOtherClocks && last != null ? 0 : jumpWaitMs);
        long nanos = nanoTime.getAsLong();
        if (heldBy(guard.trustedMs()) == 0) {
            floor = new Agreement(guard.trustedMs(), nanos);
        } else if (heldBy(correctedMs()) == 0) {
            // The clock is back, and expiries still wait for it.
            floor = new Agreement(floor.continuedMs(nanos), nanos);
        }
        return guard;
    }

    /** How far stamps are ahead of the machine's clock after it has jumped back; 0 without such a wait. */
    public long heldMs() {
        return heldBy(correctedMs());
    }

    private long heldBy(long timeMs) {
        if (last != null) {
            return 0;
        }
        Agreement held = floor;
        long continuedMs = held.continuedMs(nanoTime.getAsLong());
        boolean isWaiting = continuedMs - held.timeMs() < jumpWaitMs && jumpWaitMs > 0;
        return isWaiting && continuedMs - timeMs >= JumpGuard.JUMP_MS_MIN ? continuedMs - timeMs : 0;
    }

    /** An earlier agreement counts for more than clocks that differ, because the slowest of them may be the wrong one. */
    private long limitedMs() {
        Agreement limit = last == null ? reached : null;
        return limit == null ? correctedMs() : Math.min(correctedMs(), limit.continuedMs(nanoTime.getAsLong()));
    }

    /** Unlike {@link #steadyMs}, it is the same in all processes of a machine. */
    private long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    public synchronized ClockStatus status() {
        JumpGuard now = guard();
        long heldMs = heldMs();
        if (heldMs > 0) {
            Agreement held = floor;
            return new ClockStatus(-heldMs, jumpWaitMs - (held.continuedMs(nanoTime.getAsLong()) - held.timeMs()));
        }
        long unexplainedMs = correctedMs() - now.trustedMs() - now.stoppedMs();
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

    @Override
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
        long nowMs = correctedMs();
        return nowMs + heldBy(nowMs);
    }

    /** The machine's time, or the agreed one if they differ. */
    private long correctedMs() {
        long nowMs = machineMs();
        return nowMs - errorOf(nowMs);
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }
}
