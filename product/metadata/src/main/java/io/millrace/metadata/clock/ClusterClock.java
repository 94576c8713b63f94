package io.millrace.metadata.clock;

import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time of day for everything that expires. It is the machine's, unless that differs from the time that the voters last agreed on,
 * continued with the monotonic clock. So a jump of the machine's clock has no effect, also before the next agreement. Safe for any
 * thread.
 */
public final class ClusterClock implements InstantSource {
    /** Clocks that differ by no more than this agree. */
    public static final long TOLERANCE_MS = 30_000;

    private final LongSupplier machineMs;
    private final LongSupplier nanoTime;

    /** Null before the first agreement, and so on a stand-alone broker. */
    private volatile @Nullable Agreement last;

    private record Agreement(long timeMs, long nanos) {}

    public ClusterClock(LongSupplier machineMs, LongSupplier nanoTime) {
        this.machineMs = machineMs;
        this.nanoTime = nanoTime;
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
