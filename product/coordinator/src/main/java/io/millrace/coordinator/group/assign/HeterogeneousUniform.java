package io.millrace.coordinator.group.assign;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/**
 * The uniform assignment for members with different subscriptions. Unassigned partitions go to the subscriber with the
 * fewest partitions. Then partitions move, topic by topic, from members to subscribers that have at least two fewer,
 * until no such pair is left.
 */
final class HeterogeneousUniform {
    /**
     * Each round improves the balance. The limit bounds the time, because the shard handles no other request meanwhile.
     */
    private static final int MAX_ROUNDS = 16;

    private final GroupSpec group;
    private final AssignmentBuilder assignment;
    /** Member IDs by topic ID. */
    private final Map<Uuid, List<String>> subscribers = new TreeMap<>();

    HeterogeneousUniform(GroupSpec group) {
        this.group = group;
        this.assignment = new AssignmentBuilder(group);
        new TreeMap<>(group.members())
                .forEach((memberId, member) -> member.topics().stream()
                        .filter(group.topics()::containsKey)
                        .forEach(topicId -> subscribers
                                .computeIfAbsent(topicId, id -> new ArrayList<>())
                                .add(memberId)));
    }

    Map<String, Set<AssignedPartition>> assign() {
        assignUnassigned();
        boolean isMoved = true;
        for (int round = 0; isMoved && round < MAX_ROUNDS; round++) {
            isMoved = false;
            for (Uuid topicId : subscribers.keySet()) {
                isMoved |= balance(topicId);
            }
        }
        return assignment.result();
    }

    /**
     * Starts with the topics that have the fewest subscribers, because other topics can compensate for the imbalance
     * they cause.
     */
    private void assignUnassigned() {
        Map<Uuid, List<AssignedPartition>> unassigned = new TreeMap<>();
        assignment
                .unassigned(group)
                .forEach(partition -> unassigned
                        .computeIfAbsent(partition.topicId(), id -> new ArrayList<>())
                        .add(partition));
        List<Uuid> order = new ArrayList<>(unassigned.keySet());
        order.sort(
                Comparator.comparingInt((Uuid topicId) -> subscribers(topicId).size())
                        .thenComparing(Comparator.naturalOrder()));
        for (Uuid topicId : order) {
            SortedSet<String> byCount = sortByPartitionCount(subscribers(topicId));
            unassigned.getOrDefault(topicId, List.of()).forEach(partition -> assignToLeastLoaded(partition, byCount));
        }
    }

    private void assignToLeastLoaded(AssignedPartition partition, SortedSet<String> byCount) {
        String memberId = leastLoaded(partition, byCount);
        // The set is sorted by a count that the assignment changes, so the member leaves it meanwhile.
        byCount.remove(memberId);
        assignment.assign(partition, memberId);
        byCount.add(memberId);
    }

    /** Of the members with the fewest partitions, returns one in a rack of the partition, or else the first. */
    private String leastLoaded(AssignedPartition partition, SortedSet<String> byCount) {
        int fewest = assignment.count(byCount.first());
        for (String memberId : byCount) {
            if (assignment.count(memberId) > fewest) {
                break;
            }
            if (group.isInRack(memberId, partition)) {
                return memberId;
            }
        }
        return byCount.first();
    }

    private List<String> subscribers(Uuid topicId) {
        return subscribers.getOrDefault(topicId, List.of());
    }

    private SortedSet<String> sortByPartitionCount(List<String> memberIds) {
        TreeSet<String> sorted =
                new TreeSet<>(Comparator.comparingInt(assignment::count).thenComparing(Comparator.naturalOrder()));
        sorted.addAll(memberIds);
        return sorted;
    }

    /** Moves partitions of the topic to less loaded subscribers. Returns whether any partition moved. */
    private boolean balance(Uuid topicId) {
        TopicLayout topic = group.topics().get(topicId);
        if (topic == null || isBalanced(topic)) {
            return false;
        }
        SortedSet<String> byCount = sortByPartitionCount(subscribers(topicId));
        boolean isMoved = false;
        for (int index = topic.partitions() - 1; index >= 0; index--) {
            AssignedPartition partition = new AssignedPartition(topicId, index);
            String owner = assignment.owner(partition);
            if (assignment.count(owner) > assignment.count(byCount.first()) + 1) {
                byCount.remove(owner);
                assignToLeastLoaded(partition, byCount);
                byCount.add(owner);
                isMoved = true;
            }
        }
        return isMoved;
    }

    private boolean isBalanced(TopicLayout topic) {
        int fewest = subscribers(topic.id()).stream()
                .mapToInt(assignment::count)
                .min()
                .orElse(0);
        for (int index = 0; index < topic.partitions(); index++) {
            if (assignment.count(assignment.owner(new AssignedPartition(topic.id(), index))) > fewest + 1) {
                return false;
            }
        }
        return true;
    }
}
