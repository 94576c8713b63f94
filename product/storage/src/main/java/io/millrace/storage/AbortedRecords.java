package io.millrace.storage;

/**
 * A producer's records of an aborted transaction, which consumers with {@code read_committed} skip.
 *
 * @param firstOffset offset of the transaction's first record in this log
 * @param lastOffset offset of its marker
 * @param lastStableOffset the log's last stable offset behind the marker
 */
public record AbortedRecords(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}
