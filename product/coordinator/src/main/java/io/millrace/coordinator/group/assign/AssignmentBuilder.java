package io.millrace.coordinator.group.assign;

import io.millrace.coordinator.group.assign.GroupSpec.MemberSpec;
import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/** An assignment under construction: the partitions of each member and the owner of each partition. */
final class AssignmentBuilder {
    private final Map<String, Set<AssignedPartition>> byMember = new TreeMap<>();
    private final Map<AssignedPartition, String> owners = new HashMap<>();

    /**
     * Starts with the previous assignment, without partitions that no longer exist or that their member no longer
     * subscribes to.
     */
    AssignmentBuilder(GroupSpec group) {
        new TreeMap<>(group.members()).forEach((memberId, member) -> {
            byMember.put(memberId, new HashSet<>());
            member.assigned().stream()
                    .filter(partition -> member.topics().contains(partition.topicId()) && group.exists(partition))
                    .forEach(partition -> assign(partition, memberId));
        });
    }

    Set<AssignedPartition> partitions(String memberId) {
        return byMember.getOrDefault(memberId, Set.of());
    }

    int count(String memberId) {
        return partitions(memberId).size();
    }

    /** Assigns the partition to this member instead of its current owner. */
    void assign(AssignedPartition partition, String memberId) {
        unassign(partition);
        owners.put(partition, memberId);
        byMember.computeIfAbsent(memberId, id -> new HashSet<>()).add(partition);
    }

    void unassign(AssignedPartition partition) {
        String owner = owners.remove(partition);
        if (owner != null) {
            partitions(owner).remove(partition);
        }
    }

    /** The member that has the partition; empty if there is none. */
    String owner(AssignedPartition partition) {
        return owners.getOrDefault(partition, "");
    }

    /** The partitions of subscribed topics that have no owner, sorted. */
    List<AssignedPartition> unassigned(GroupSpec group) {
        Set<Uuid> subscribed = new TreeSet<>();
        group.members().values().stream().map(MemberSpec::topics).distinct().forEach(subscribed::addAll);
        List<AssignedPartition> unassigned = new ArrayList<>();
        for (Uuid topicId : subscribed) {
            TopicLayout topic = group.topics().get(topicId);
            for (int index = 0; topic != null && index < topic.partitions(); index++) {
                AssignedPartition partition = new AssignedPartition(topicId, index);
                if (!owners.containsKey(partition)) {
                    unassigned.add(partition);
                }
            }
        }
        return unassigned;
    }

    Map<String, Set<AssignedPartition>> result() {
        return byMember;
    }
}
