package io.millrace.coordinator.group.share;

/** A check that a share group runs at a scheduled time. */
public sealed interface ShareGroupCheck {
    /** Removes the member if its session has expired. */
    record SessionTimeout(String memberId) implements ShareGroupCheck {}

    /** Computes the next assignment, now that the minimum interval since the last one has passed. */
    record AssignmentDue() implements ShareGroupCheck {}

    /** Compares the subscribed topics with the cluster. */
    record TopicRefresh() implements ShareGroupCheck {}
}
