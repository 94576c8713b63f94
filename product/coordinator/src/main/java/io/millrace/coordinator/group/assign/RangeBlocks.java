package io.millrace.coordinator.group.assign;

import io.millrace.coordinator.group.assign.GroupSpec.MemberSpec;
import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/**
 * Divides co-partitioned topics into ranges and assigns each range to one member: to the member that had most of its
 * partitions before, else to a member in the rack with most of its replicas, else to the next member in order.
 */
final class RangeBlocks {
    private final GroupSpec group;
    private final List<Uuid> topics;
    private final Map<AssignedPartition, String> previousOwners;
    /** Members that have no range yet, in order. */
    private final Set<String> unassignedMembers;
    /** Ranges that have no member yet. */
    private final List<Range> ranges = new ArrayList<>();

    /** The partitions {@code from} (inclusive) to {@code to} (exclusive) of each of the topics. */
    private record Range(int from, int to) {}

    RangeBlocks(
            GroupSpec group,
            RangeAssignor.TopicShape shape,
            List<Uuid> topics,
            Map<AssignedPartition, String> previousOwners) {
        this.group = group;
        this.topics = topics;
        this.previousOwners = previousOwners;
        this.unassignedMembers = new LinkedHashSet<>(shape.subscribers());
        divide(shape.partitions(), shape.subscribers().size());
    }

    private void divide(int partitions, int members) {
        int from = 0;
        for (int i = 0; i < members && from < partitions; i++) {
            int to = from + partitions / members + (i < partitions % members ? 1 : 0);
            ranges.add(new Range(from, to));
            from = to;
        }
    }

    void assign(Map<String, Set<AssignedPartition>> assignment) {
        assign(assignment, this::previousOwner);
        if (group.hasRacks()) {
            Map<String, Set<String>> membersByRack = membersByRack();
            assign(assignment, range -> memberInRack(range, membersByRack));
        }
        assign(assignment, range -> unassignedMembers.iterator().next());
    }

    /** Assigns each range to the member that the choice returns, unless that member has a range already. */
    private void assign(Map<String, Set<AssignedPartition>> assignment, Function<Range, String> choice) {
        ranges.removeIf(range -> {
            String memberId = choice.apply(range);
            boolean isAssigned = unassignedMembers.remove(memberId);
            if (isAssigned) {
                assignment.computeIfAbsent(memberId, id -> new HashSet<>()).addAll(partitions(range));
            }
            return isAssigned;
        });
    }

    private List<AssignedPartition> partitions(Range range) {
        List<AssignedPartition> partitions = new ArrayList<>();
        for (Uuid topicId : topics) {
            for (int index = range.from(); index < range.to(); index++) {
                partitions.add(new AssignedPartition(topicId, index));
            }
        }
        return partitions;
    }

    /** The member without a range that had most of the range's partitions before; empty if there is none. */
    private String previousOwner(Range range) {
        Map<String, Integer> counts = new TreeMap<>();
        for (AssignedPartition partition : partitions(range)) {
            String owner = previousOwners.get(partition);
            if (owner != null && unassignedMembers.contains(owner)) {
                counts.merge(owner, 1, Integer::sum);
            }
        }
        return mostFrequent(counts);
    }

    private Map<String, Set<String>> membersByRack() {
        Map<String, Set<String>> membersByRack = new HashMap<>();
        for (String memberId : unassignedMembers) {
            MemberSpec member = group.members().get(memberId);
            if (member != null && member.rackId() != null) {
                membersByRack
                        .computeIfAbsent(member.rackId(), rack -> new LinkedHashSet<>())
                        .add(memberId);
            }
        }
        return membersByRack;
    }

    /**
     * Removes and returns a member of the rack that has replicas of most of the range's partitions; empty if there is
     * none.
     */
    private String memberInRack(Range range, Map<String, Set<String>> membersByRack) {
        Map<String, Integer> counts = new TreeMap<>();
        for (AssignedPartition partition : partitions(range)) {
            for (String rack : racks(partition)) {
                if (!membersByRack.getOrDefault(rack, Set.of()).isEmpty()) {
                    counts.merge(rack, 1, Integer::sum);
                }
            }
        }
        Set<String> members = membersByRack.getOrDefault(mostFrequent(counts), Set.of());
        if (members.isEmpty()) {
            return "";
        }
        String memberId = members.iterator().next();
        members.remove(memberId);
        return memberId;
    }

    private Set<String> racks(AssignedPartition partition) {
        TopicLayout topic = group.topics().get(partition.topicId());
        return topic == null ? Set.of() : topic.racks(partition.index());
    }

    /** The name with the highest count, the first in order if there are several; empty if there are no counts. */
    private static String mostFrequent(Map<String, Integer> counts) {
        String best = "";
        for (Map.Entry<String, Integer> entry : counts.entrySet()) {
            if (entry.getValue() > counts.getOrDefault(best, 0)) {
                best = entry.getKey();
            }
        }
        return best;
    }
}
