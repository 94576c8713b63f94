package io.millrace.storage.producer;

/** The start or end of a transaction in a log, caused by an appended batch. */
public sealed interface TransactionChange {
    /** The batch has the first records of a transaction. */
    record Started(long firstOffset) implements TransactionChange {}

    /**
     * The batch is the marker of a transaction that has records in the log.
     *
     * @param lastOffset offset of the marker
     * @param lastStableOffset last stable offset after the marker, without regard to the high watermark
     */
    record Ended(long producerId, long firstOffset, long lastOffset, boolean committed, long lastStableOffset)
            implements TransactionChange {}
}
