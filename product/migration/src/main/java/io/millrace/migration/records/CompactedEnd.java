package io.millrace.migration.records;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/**
 * Decides whether compaction has removed the last batches of a log, which older versions of Kafka and Redpanda do. A fetch
 * there returns nothing, but so does a fetch from slow storage. A search by time tells them apart: it fails instead of
 * returning less. Pure.
 */
final class CompactedEnd {
    /** The result of a search by time. */
    record Found(long offset, long timestamp) {}

    private CompactedEnd() {}

    /**
     * Returns true if no search finds a record from the offset on, and the log delivers the records that it has before.
     *
     * @param search finds the first record whose timestamp is not lower
     * @param delivers tells whether a fetch at an offset returns a batch
     */
    static boolean isGap(long offset, LongFunction<Optional<Found>> search, LongPredicate delivers) {
        OptionalLong newest = OptionalLong.empty();
        long low = 0;
        long high = Long.MAX_VALUE - 1;
        // A binary search for the highest timestamp, because only Kafka 3.0 and later can report it.
        for (long time = low; low <= high; time = low + (high - low) / 2) {
            Found found = search.apply(time).orElse(null);
            if (found == null) {
                high = time - 1;
            } else if (found.offset() >= offset) {
                return false;
            } else {
                newest = OptionalLong.of(found.offset());
                low = Math.clamp(found.timestamp(), time, high) + 1;
            }
        }
        return newest.isEmpty() || delivers.test(newest.getAsLong());
    }
}
