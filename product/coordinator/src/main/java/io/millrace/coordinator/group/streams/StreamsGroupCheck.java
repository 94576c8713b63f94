package io.millrace.coordinator.group.streams;

/** A check that a streams group runs at a scheduled time. */
public sealed interface StreamsGroupCheck {
    /** Removes the member if its session has expired. */
    record SessionTimeout(String memberId) implements StreamsGroupCheck {}

    /** Removes the member if it has not given up tasks in time. */
    record RebalanceTimeout(String memberId) implements StreamsGroupCheck {}

    /** Computes the next assignment, now that the time to wait for it has passed. */
    record AssignmentDue() implements StreamsGroupCheck {}

    /** Compares the topics of the application with the cluster. */
    record TopicRefresh() implements StreamsGroupCheck {}
}
