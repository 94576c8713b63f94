package io.millrace.coordinator.share.delivery;

/**
 * The delivery state of a record. States are types: only an acquired record has a member and a deadline.
 */
sealed interface Delivery {
    /** Waits for a member. */
    record Available(int count, InFlightBatch batch) implements Delivery {}

    /** Locked by a member until the deadline, in ms of a steady clock. */
    record Acquired(int count, InFlightBatch batch, String memberId, long deadlineMs) implements Delivery {}

    /** Given up. No member gets the record, and it has to be written to the dead-letter topic. */
    record Undeliverable(int count, boolean isRejected) implements Delivery {}

    /** Processed. */
    record Acknowledged() implements Delivery {}

    /** Rejected, delivered too often, or not a record at all. */
    record Archived() implements Delivery {}

    /** Whether nothing remains to be done for the record. */
    default boolean isFinished() {
        return this instanceof Acknowledged || this instanceof Archived;
    }
}
