package io.millrace.queues.delivery;

/**
 * A record batch of the log, or a part of it if it has gaps.
 *
 * @param lastOffset included
 * @param isDeliverable false for transaction markers, aborted records and offsets without a record, which no member gets
 */
public record ReadBatch(long firstOffset, long lastOffset, boolean isDeliverable) {}
