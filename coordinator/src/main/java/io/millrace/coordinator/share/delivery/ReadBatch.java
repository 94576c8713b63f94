package io.millrace.coordinator.share.delivery;

/**
 * A record batch of the log that a member can get.
 *
 * @param lastOffset included
 * @param isDeliverable false for transaction markers and aborted records, which no member gets
 */
public record ReadBatch(long firstOffset, long lastOffset, boolean isDeliverable) {}
