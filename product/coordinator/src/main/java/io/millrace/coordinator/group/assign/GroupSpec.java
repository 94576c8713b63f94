package io.millrace.coordinator.group.assign;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The input of an {@link Assignor}.
 *
 * @param members by member ID
 * @param topics by topic ID; at least all subscribed topics
 */
public record GroupSpec(Map<String, MemberSpec> members, Map<Uuid, TopicLayout> topics) {
    /**
     * The subscription of one member.
     *
     * @param instanceId group instance ID of a static member, which gets the same partitions when it returns under
     *     another member ID
     * @param topics IDs of the subscribed topics
     * @param assigned the previous target assignment; no two members have the same partition in it
     */
    public record MemberSpec(
            @Nullable String instanceId, @Nullable String rackId, Set<Uuid> topics, Set<AssignedPartition> assigned) {}

    /** Whether the partition has a replica in the member's rack. */
    boolean isInRack(String memberId, AssignedPartition partition) {
        MemberSpec member = members.get(memberId);
        TopicLayout topic = topics.get(partition.topicId());
        return member != null
                && topic != null
                && member.rackId() != null
                && topic.racks(partition.index()).contains(member.rackId());
    }

    boolean exists(AssignedPartition partition) {
        TopicLayout topic = topics.get(partition.topicId());
        return topic != null && partition.index() < topic.partitions();
    }

    /** Whether racks can influence the assignment: some brokers and some members have one. */
    boolean hasRacks() {
        return topics.values().stream().anyMatch(topic -> !topic.racks().isEmpty())
                && members.values().stream().anyMatch(member -> member.rackId() != null);
    }
}
