package io.millrace.coordinator.group.assign;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.Map;
import java.util.Set;

/** A server-side assignor (KIP-848). Deterministic: equal input gives an equal assignment. */
public interface Assignor {
    /** The name by which members and {@code group.consumer.assignors} select the assignor. */
    String name();

    /**
     * Assigns each partition of a subscribed topic to exactly one member that subscribes to the topic.
     *
     * @return the partitions of every member by member ID, including members without partitions
     */
    Map<String, Set<AssignedPartition>> assign(GroupSpec group);
}
