package io.millrace.coordinator.group.assign;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The uniform assignment for members with equal subscriptions: the partition counts of two members differ by at most
 * one. Members that already have more partitions keep the additional one, so that as few partitions as possible move.
 */
final class HomogeneousUniform {
    private final GroupSpec group;
    private final AssignmentBuilder assignment;
    private final boolean hasRacks;
    /** How many partitions each member still needs; only members that need any. */
    private final Map<String, Integer> missing = new TreeMap<>();

    HomogeneousUniform(GroupSpec group) {
        this.group = group;
        this.assignment = new AssignmentBuilder(group);
        this.hasRacks = group.hasRacks();
    }

    Map<String, Set<AssignedPartition>> assign() {
        int members = group.members().size();
        if (members > 0) {
            int partitions = countPartitions();
            unassignSurplus(partitions / members, partitions % members);
            assignMissing(assignment.unassigned(group));
        }
        return assignment.result();
    }

    private int countPartitions() {
        return group.members().values().iterator().next().topics().stream()
                .map(group.topics()::get)
                .mapToInt(topic -> topic == null ? 0 : topic.partitions())
                .sum();
    }

    /**
     * Takes from each member what exceeds its quota, and fills {@link #missing}.
     *
     * @param membersWithOneMore how many members get one partition more than the minimum
     */
    private void unassignSurplus(int minimum, int membersWithOneMore) {
        List<String> byCount = new ArrayList<>(group.members().keySet());
        byCount.sort(Comparator.comparingInt((String memberId) -> -assignment.count(memberId))
                .thenComparing(Comparator.naturalOrder()));
        int left = membersWithOneMore;
        for (String memberId : byCount) {
            int quota = left > 0 ? minimum + 1 : minimum;
            left--;
            int surplus = assignment.count(memberId) - quota;
            if (surplus > 0) {
                unassign(memberId, surplus);
            }
            if (surplus < 0) {
                missing.put(memberId, -surplus);
            }
        }
    }

    /** Takes partitions without a replica in the member's rack first, then those with the highest index. */
    private void unassign(String memberId, int count) {
        Comparator<AssignedPartition> otherRacksFirst =
                Comparator.comparing(partition -> group.isInRack(memberId, partition));
        List<AssignedPartition> owned = new ArrayList<>(assignment.partitions(memberId));
        owned.sort(otherRacksFirst.thenComparing(Comparator.reverseOrder()));
        owned.subList(0, count).forEach(assignment::unassign);
    }

    private void assignMissing(List<AssignedPartition> unassigned) {
        List<AssignedPartition> rest = hasRacks ? assignWithinRacks(unassigned) : unassigned;
        Deque<String> members = new ArrayDeque<>(missing.keySet());
        for (AssignedPartition partition : rest) {
            String memberId = members.element();
            assign(partition, memberId);
            if (!missing.containsKey(memberId)) {
                members.remove();
            }
        }
    }

    /**
     * Assigns partitions to members in one of their racks. Returns the partitions for which there is no such member.
     */
    private List<AssignedPartition> assignWithinRacks(List<AssignedPartition> unassigned) {
        Map<String, Deque<String>> membersByRack = new HashMap<>();
        for (String memberId : missing.keySet()) {
            GroupSpec.MemberSpec member = group.members().get(memberId);
            if (member != null && member.rackId() != null) {
                membersByRack
                        .computeIfAbsent(member.rackId(), rack -> new ArrayDeque<>())
                        .add(memberId);
            }
        }
        List<AssignedPartition> rest = new ArrayList<>();
        for (AssignedPartition partition : unassigned) {
            Deque<String> members = membersInRack(partition, membersByRack);
            if (members.isEmpty()) {
                rest.add(partition);
                continue;
            }
            String memberId = members.remove();
            assign(partition, memberId);
            if (missing.containsKey(memberId)) {
                members.add(memberId);
            }
        }
        return rest;
    }

    /** The members of the first of the partition's racks that has any; empty if none has. */
    private Deque<String> membersInRack(AssignedPartition partition, Map<String, Deque<String>> membersByRack) {
        TopicLayout topic = group.topics().get(partition.topicId());
        if (topic == null) {
            return new ArrayDeque<>();
        }
        return topic.racks(partition.index()).stream()
                .sorted()
                .map(rack -> membersByRack.getOrDefault(rack, new ArrayDeque<>()))
                .filter(members -> !members.isEmpty())
                .findFirst()
                .orElseGet(ArrayDeque::new);
    }

    private void assign(AssignedPartition partition, String memberId) {
        assignment.assign(partition, memberId);
        missing.computeIfPresent(memberId, (id, count) -> count == 1 ? null : count - 1);
    }
}
