package io.millrace.queues.delivery;

/**
 * Records that were given up and have to be written to the dead-letter topic.
 *
 * @param lastOffset included
 * @param isRejected whether a member rejected them; otherwise they were delivered too often
 */
public record DeadLetters(long firstOffset, long lastOffset, int deliveryCount, boolean isRejected) {}
