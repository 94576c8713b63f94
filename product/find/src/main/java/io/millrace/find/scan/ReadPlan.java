package io.millrace.find.scan;

import io.millrace.find.filter.BlockIndexer;
import java.util.NavigableSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Chooses the offsets of one partition that a step has to read. */
interface ReadPlan {
    /** Reads everything. */
    ReadPlan WHOLE = (offset, end) -> new Stretch(offset, end, false, null);

    /**
     * @param end exclusive
     * @param isSingle whether only the first record is wanted
     * @param indexer gets all records of the read
     */
    record Stretch(
            long start,
            long end,
            boolean isSingle,
            @Nullable BlockIndexer indexer) {}

    /** Returns the next offsets to read. No wanted record lies between the offset and their start, which can be the end. */
    Stretch from(long offset, long end);

    /** Reports that all records of these offsets have been read, from the start of the last stretch on. */
    default void finished(long startOffset, long endOffset, int logBytes) {}

    /** Reads only the records with these offsets. */
    static ReadPlan of(NavigableSet<Long> offsets) {
        return (offset, end) -> {
            long start = Math.min(end, Objects.requireNonNullElse(offsets.ceiling(offset), end));
            return new Stretch(start, end, true, null);
        };
    }
}
