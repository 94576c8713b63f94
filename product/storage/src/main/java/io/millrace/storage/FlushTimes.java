package io.millrace.storage;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** A histogram of the durations of one log directory's flush rounds. Safe for any thread. */
public final class FlushTimes {
    /** Upper bounds of the buckets in microseconds. A last bucket has no bound. */
    public static final List<Long> BUCKET_MICROS =
            List.of(250L, 1_000L, 2_500L, 10_000L, 25_000L, 100_000L, 250_000L, 1_000_000L, 10_000_000L);

    private final AtomicLongArray buckets = new AtomicLongArray(BUCKET_MICROS.size() + 1);
    private final AtomicLong totalNanos = new AtomicLong();

    public void add(long nanos) {
        int bucket = 0;
        while (bucket < BUCKET_MICROS.size() && nanos > BUCKET_MICROS.get(bucket) * 1_000) {
            bucket++;
        }
        buckets.incrementAndGet(bucket);
        totalNanos.addAndGet(nanos);
    }

    public List<Long> buckets() {
        return IntStream.range(0, buckets.length()).mapToObj(buckets::get).toList();
    }

    public long totalNanos() {
        return totalNanos.get();
    }
}
