package io.millrace.queues.delivery;

/**
 * The delivery state of a record. States are types: only an acquired record has a member and a deadline.
 */
sealed interface Delivery {

    /** Waits for a member. */
    record Available(int count, InFlightBatch batch) implements Delivery {}

    /**
     * Waits for the end of its delay or back-off, which has started at a time of a steady clock.
     *
     * @param wasLocked whether the record was locked when the state was loaded. Its member may have it until the wait starts
     */
    record Waiting(int count, InFlightBatch batch, long sinceMs, boolean wasLocked) implements Delivery {}

    /** Waits for another record with the same key. */
    record Held(int count, InFlightBatch batch) implements Delivery {}

    /** Locked by a member until the deadline, in ms of a steady clock. */
    record Acquired(int count, InFlightBatch batch, String memberId, long deadlineMs) implements Delivery {}

    /** Given up. No member gets the record, and it has to be written to the dead-letter topic. */
    record Undeliverable(int count, boolean isRejected) implements Delivery {}

    /** Accepted, given up, or not a record at all. These share a state, so that any number of them between two others is one range. */
    record Finished() implements Delivery {}

    /** Whether a member has the record, or can still get it. */
    default boolean isPending() {
        return !(this instanceof Finished || this instanceof Undeliverable);
    }
}
