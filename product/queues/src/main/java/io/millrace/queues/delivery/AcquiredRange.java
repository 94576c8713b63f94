package io.millrace.queues.delivery;

/**
 * Records that a member has locked.
 *
 * @param lastOffset included
 * @param deliveryCount 1 for the first delivery
 */
public record AcquiredRange(long firstOffset, long lastOffset, int deliveryCount) {}
