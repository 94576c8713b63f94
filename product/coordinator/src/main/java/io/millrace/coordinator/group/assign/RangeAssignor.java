package io.millrace.coordinator.group.assign;

import io.millrace.coordinator.group.assign.GroupSpec.MemberSpec;
import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Assigns ranges of consecutive partitions, topic by topic. If topics have the same subscribers and the same number of
 * partitions, each member gets the same partitions of all of them, so that it can join records with equal keys.
 */
final class RangeAssignor implements Assignor {
    @Override
    public String name() {
        return "range";
    }

    @Override
    public Map<String, Set<AssignedPartition>> assign(GroupSpec group) {
        Map<String, Set<AssignedPartition>> assignment = new TreeMap<>();
        Map<AssignedPartition, String> previousOwners = new HashMap<>();
        group.members().forEach((memberId, member) -> {
            assignment.put(memberId, new HashSet<>());
            member.assigned().forEach(partition -> previousOwners.put(partition, memberId));
        });
        coPartitionedTopics(group)
                .forEach((shape, topics) -> new RangeBlocks(group, shape, topics, previousOwners).assign(assignment));
        return assignment;
    }

    /**
     * What co-partitioned topics have in common.
     *
     * @param subscribers member IDs; static members first, sorted by instance ID, which stays the same when they return
     */
    record TopicShape(List<String> subscribers, int partitions) {}

    private static Map<TopicShape, List<Uuid>> coPartitionedTopics(GroupSpec group) {
        List<Map.Entry<String, MemberSpec>> members =
                new ArrayList<>(group.members().entrySet());
        members.sort(Comparator.comparing(RangeAssignor::sortKey));
        Map<Uuid, List<String>> subscribers = new TreeMap<>();
        members.forEach(member -> member.getValue().topics().stream()
                .filter(group.topics()::containsKey)
                .forEach(topicId -> subscribers
                        .computeIfAbsent(topicId, id -> new ArrayList<>())
                        .add(member.getKey())));
        Map<TopicShape, List<Uuid>> topicsByShape = new LinkedHashMap<>();
        subscribers.forEach((topicId, memberIds) -> {
            int partitions = Objects.requireNonNull(group.topics().get(topicId)).partitions();
            topicsByShape
                    .computeIfAbsent(new TopicShape(memberIds, partitions), shape -> new ArrayList<>())
                    .add(topicId);
        });
        return topicsByShape;
    }

    private static String sortKey(Map.Entry<String, MemberSpec> member) {
        String instanceId = member.getValue().instanceId();
        return instanceId == null ? "1" + member.getKey() : "0" + instanceId;
    }
}
