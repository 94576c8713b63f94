package io.millrace.coordinator.share.delivery;

/**
 * Limits of a share group.
 *
 * @param deliveriesMax how often a record is delivered before it is archived
 * @param recordsMax how many records of a partition can be locked or ready for another delivery
 * @param lockMs how long a member has a record before others can get it
 * @param hasDeadLetters whether records that are given up are written to a dead-letter topic before they are finished
 */
public record DeliveryLimits(int deliveriesMax, int recordsMax, int lockMs, boolean hasDeadLetters, WaitPolicy waits) {
    /** Limits of a group whose records never wait. */
    public DeliveryLimits(int deliveriesMax, int recordsMax, int lockMs, boolean hasDeadLetters) {
        this(deliveriesMax, recordsMax, lockMs, hasDeadLetters, WaitPolicy.NONE);
    }

    /** Whether a delivery is the last one, and has no other record. As in Kafka, a second delivery is never smaller. */
    public boolean comesAlone(int deliveryCount) {
        return deliveryCount >= deliveriesMax && deliveryCount > Selection.FULL_DELIVERIES_MIN;
    }
}
