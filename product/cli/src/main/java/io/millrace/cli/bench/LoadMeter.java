package io.millrace.cli.bench;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Counts records of the measured time, their bytes and the time that each of them took. {@link #record} is safe for any thread. The
 * other methods are synchronized.
 */
final class LoadMeter {
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(30);
    private static final int DIGITS = 3;

    private final long fromNanos;
    private final long untilNanos;
    private final Recorder recorder = new Recorder(MAX_NANOS, DIGITS);
    private final Histogram total = new Histogram(MAX_NANOS, DIGITS);
    private final LongAdder bytes = new LongAdder();
    private final LongAccumulator firstDoneNanos = new LongAccumulator(Math::min, Long.MAX_VALUE);
    private final LongAccumulator lastDoneNanos = new LongAccumulator(Math::max, 0);
    private Histogram latest = recorder.getIntervalHistogram();

    /** Counts only records that were due from one time to another. */
    LoadMeter(long fromNanos, long untilNanos) {
        this.fromNanos = fromNanos;
        this.untilNanos = untilNanos;
    }

    void record(int size, long dueNanos, long nowNanos) {
        if (dueNanos - fromNanos >= 0 && dueNanos - untilNanos < 0) {
            recorder.recordValue(Math.clamp(nowNanos - dueNanos, 0, MAX_NANOS));
            bytes.add(size);
            firstDoneNanos.accumulate(nowNanos - fromNanos);
            lastDoneNanos.accumulate(nowNanos - fromNanos);
        }
    }

    /** Returns what was counted since the last call. Valid until the next one. */
    synchronized Histogram next() {
        latest = recorder.getIntervalHistogram(latest);
        total.add(latest);
        return latest;
    }

    /** Returns everything counted so far. The time is longer than planned if the cluster has not kept up with the rate. */
    synchronized LoadSummary summary() {
        next();
        long nanos = Math.max(untilNanos - fromNanos, lastDoneNanos.get() - firstDoneNanos.get());
        return new LoadSummary(total.getTotalCount(), bytes.sum(), nanos / 1e9, LatencyPercentiles.of(total));
    }
}
