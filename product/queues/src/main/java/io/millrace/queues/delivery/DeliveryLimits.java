package io.millrace.queues.delivery;

import io.millrace.coordinator.group.share.HttpMembers;

/**
 * Limits of a share group.
 *
 * @param deliveriesMax how often a record is delivered before it is archived
 * @param recordsMax how many records of a partition can be locked or ready for another delivery
 * @param lockMs how long a member has a record before others can get it
 */
public record DeliveryLimits(int deliveriesMax, int recordsMax, int lockMs, GivenUp givenUp, WaitPolicy waits) {
    /** Selects the records that stay unfinished after they are given up, until they have a dead letter. The others are dropped. */
    public enum GivenUp {
        DROPPED,
        /** For a group that has not set its dead-letter topic. Kafka's clients drop records, as they do in Kafka. */
        KEPT_FOR_HTTP_WORKERS,
        KEPT;

        boolean isKeptFor(String memberId) {
            return this == KEPT || (this == KEPT_FOR_HTTP_WORKERS && HttpMembers.contains(memberId));
        }
    }

    /** Limits of a group whose records never wait. */
    public DeliveryLimits(int deliveriesMax, int recordsMax, int lockMs, boolean hasDeadLetters) {
        this(deliveriesMax, recordsMax, lockMs, hasDeadLetters ? GivenUp.KEPT : GivenUp.DROPPED, WaitPolicy.NONE);
    }

    /** Whether a delivery is the last one, and has no other record. As in Kafka, a second delivery is never smaller. */
    public boolean comesAlone(int deliveryCount) {
        return deliveryCount >= deliveriesMax && deliveryCount > Selection.FULL_DELIVERIES_MIN;
    }
}
