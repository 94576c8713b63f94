package io.millrace.insight.lag;

import io.millrace.insight.lag.BatchProbe.Batch;
import io.millrace.insight.lag.BatchProbe.Missing;
import java.util.OptionalLong;

/**
 * The state of the search for the first record that a group has not read in a partition. Consumers need not commit past transaction markers
 * and aborted records, so the search skips them.
 *
 * @param offset the lag counts from here
 * @param writtenMs timestamp of the record at that offset; negative while it is unknown
 */
record UnreadSearch(long offset, long writtenMs, Step step) {
    /** In a shorter batch, the time of the first record stands for all. That spares busy groups the read of whole batches. */
    private static final long SPAN_MS_MAX = 1_000;

    enum Step {
        READ_COMMITTED,
        /** The offset is not below the last stable offset. */
        READ_UNCOMMITTED,
        DOWNLOAD,
        /** The offset lies inside a batch whose records have very different times. */
        READ_RECORD,
        /** The read has failed, or the batch may still be aborted. */
        RETRY_LATER,
        FOUND
    }

    static UnreadSearch from(long offset) {
        return new UnreadSearch(offset, ConsumerLag.UNKNOWN, Step.READ_COMMITTED);
    }

    /**
     * Continues in a later computation.
     *
     * @param checksAgain reads a found batch again, because compaction may have removed its records
     */
    UnreadSearch resumed(boolean checksAgain) {
        if (step != Step.FOUND) {
            return from(offset);
        }
        return checksAgain ? next(Step.READ_COMMITTED) : this;
    }

    UnreadSearch after(BatchProbe probe) {
        return switch (probe) {
            case Batch batch when batch.isSkipped() -> from(Math.max(offset, batch.lastOffset()) + 1);
            case Batch batch
            when offset > batch.baseOffset()
                    && batch.spanMs() > SPAN_MS_MAX
                    && !(step == Step.READ_UNCOMMITTED && batch.isTransactional()) -> next(Step.READ_RECORD);
            case Batch batch ->
                new UnreadSearch(
                        Math.max(offset, batch.baseOffset()),
                        batch.writtenMs(),
                        step == Step.READ_UNCOMMITTED && batch.isTransactional() ? Step.RETRY_LATER : Step.FOUND);
            case Missing.NO_BATCH -> next(step == Step.READ_COMMITTED ? Step.READ_UNCOMMITTED : Step.RETRY_LATER);
            case Missing.REMOTE -> {
                if (writtenMs >= 0) {
                    yield next(Step.FOUND); // remote batches do not change
                }
                yield next(step == Step.DOWNLOAD ? Step.RETRY_LATER : Step.DOWNLOAD);
            }
            case Missing.FAILED -> next(Step.RETRY_LATER);
        };
    }

    /** @param timestampMs that of the record at the offset; empty if it could not be read */
    UnreadSearch afterRecord(OptionalLong timestampMs) {
        return timestampMs.isPresent()
                ? new UnreadSearch(offset, timestampMs.getAsLong(), Step.FOUND)
                : next(Step.RETRY_LATER);
    }

    private UnreadSearch next(Step next) {
        return new UnreadSearch(offset, writtenMs, next);
    }
}
