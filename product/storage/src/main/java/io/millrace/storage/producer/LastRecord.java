package io.millrace.storage.producer;

/**
 * The last record of a producer in a log. Compaction keeps it, because the producer's next sequence is derived from it.
 *
 * @param lastDataOffset offset of the last record, -1 if the log has only a marker of this producer epoch
 */
public record LastRecord(long lastDataOffset, short producerEpoch) {
    public static final long NO_DATA = -1;
}
