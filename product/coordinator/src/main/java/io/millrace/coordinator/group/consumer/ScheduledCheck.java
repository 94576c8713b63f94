package io.millrace.coordinator.group.consumer;

import java.util.List;

/** A check that a consumer, share or streams group runs at a scheduled time. */
public sealed interface ScheduledCheck {
    /** Removes the member if its session has expired. */
    record SessionTimeout(String memberId) implements ScheduledCheck {}

    /** Removes the member if it has not revoked partitions or tasks, or not rejoined, in time. */
    record RebalanceTimeout(String memberId) implements ScheduledCheck {}

    /** Computes the next assignment, now that the time to wait for it has passed. */
    record AssignmentDue() implements ScheduledCheck {}

    /** Compares all subscribed topics with the cluster, as the group may have missed changes. */
    record TopicRefresh() implements ScheduledCheck {}

    /** Looks at topics that were created, deleted or changed. */
    record TopicsChanged(List<String> topics) implements ScheduledCheck {
        /** Short, because a failed check is logged and there may be thousands of topics. */
        @Override
        public String toString() {
            return "TopicsChanged[" + topics.size() + " topics]";
        }
    }
}
