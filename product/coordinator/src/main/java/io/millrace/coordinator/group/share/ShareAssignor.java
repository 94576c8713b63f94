package io.millrace.coordinator.group.share;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/**
 * Spreads the members of a share group over the partitions of their topics. Every partition has at least one member and
 * every member at least one partition, if its topics have any. Keeps as much of the previous assignment as the balance
 * allows. Deterministic.
 */
final class ShareAssignor {
    /** Kafka's name of its assignor for share groups. */
    static final String NAME = "simple";

    private final Map<String, Set<Uuid>> subscriptions;
    private final Map<Uuid, List<String>> subscribers = new HashMap<>();
    private final Map<Uuid, List<AssignedPartition>> partitions = new HashMap<>();
    private final Map<String, Set<AssignedPartition>> byMember = new TreeMap<>();
    private final Map<AssignedPartition, Set<String>> byPartition = new TreeMap<>();

    /**
     * @param subscriptions existing topics by member ID
     * @param partitionCounts by topic ID; has all subscribed topics
     * @param previous the previous assignment by member ID
     */
    ShareAssignor(
            Map<String, Set<Uuid>> subscriptions,
            Map<Uuid, Integer> partitionCounts,
            Map<String, Set<AssignedPartition>> previous) {
        this.subscriptions = new TreeMap<>(subscriptions);
        this.subscriptions.forEach((member, topics) -> {
            byMember.put(member, new HashSet<>());
            topics.forEach(topic ->
                    subscribers.computeIfAbsent(topic, id -> new ArrayList<>()).add(member));
        });
        subscribers.keySet().forEach(topic -> addPartitions(topic, partitionCounts.getOrDefault(topic, 0)));
        previous.forEach((member, assigned) -> assigned.stream()
                .filter(partition ->
                        subscriptions.getOrDefault(member, Set.of()).contains(partition.topicId()))
                .filter(byPartition::containsKey)
                .forEach(partition -> assign(member, partition)));
    }

    private void addPartitions(Uuid topic, int count) {
        List<AssignedPartition> all = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            AssignedPartition partition = new AssignedPartition(topic, index);
            all.add(partition);
            byPartition.put(partition, new TreeSet<>());
        }
        partitions.put(topic, all);
    }

    private void assign(String member, AssignedPartition partition) {
        partitionsOf(member).add(partition);
        membersOf(partition).add(member);
    }

    private void unassign(String member, AssignedPartition partition) {
        partitionsOf(member).remove(partition);
        membersOf(partition).remove(member);
    }

    private Set<AssignedPartition> partitionsOf(String member) {
        return byMember.getOrDefault(member, new HashSet<>());
    }

    private Set<String> membersOf(AssignedPartition partition) {
        return byPartition.getOrDefault(partition, new TreeSet<>());
    }

    /** Returns the partitions of each member. */
    Map<String, Set<AssignedPartition>> assign() {
        List<AssignedPartition> all = new ArrayList<>(byPartition.keySet());
        List<String> members = new ArrayList<>(byMember.keySet());
        for (AssignedPartition partition : all) {
            if (membersOf(partition).isEmpty()) {
                assign(leastLoaded(partition), partition);
            }
        }
        members.forEach(this::dropShared);
        all.forEach(this::moveToLeastLoaded);
        members.forEach(this::joinLeastShared);
        return byMember;
    }

    private String leastLoaded(AssignedPartition partition) {
        return subscribers.getOrDefault(partition.topicId(), List.of()).stream()
                .min(Comparator.comparingInt(member -> partitionsOf(member).size()))
                .orElseThrow();
    }

    /** Takes partitions from a member that has several, as long as others read them too. */
    private void dropShared(String member) {
        for (AssignedPartition partition : new TreeSet<>(partitionsOf(member))) {
            if (partitionsOf(member).size() > 1 && membersOf(partition).size() > 1) {
                unassign(member, partition);
            }
        }
    }

    private void moveToLeastLoaded(AssignedPartition partition) {
        if (membersOf(partition).size() != 1) {
            return;
        }
        String owner = membersOf(partition).iterator().next();
        String other = leastLoaded(partition);
        if (partitionsOf(other).size() + 1 < partitionsOf(owner).size()) {
            unassign(owner, partition);
            assign(other, partition);
        }
    }

    /** Gives a member its only partition: the one with the fewest members. */
    private void joinLeastShared(String member) {
        AssignedPartition best = null;
        for (Uuid topic : new TreeSet<>(subscriptions.getOrDefault(member, Set.of()))) {
            for (AssignedPartition partition : partitions.getOrDefault(topic, List.of())) {
                if (best == null
                        || membersOf(partition).size() < membersOf(best).size()) {
                    best = partition;
                }
            }
        }
        Set<AssignedPartition> own = partitionsOf(member);
        if (best == null || own.size() > 1) {
            return;
        }
        if (own.isEmpty()) {
            assign(member, best);
            return;
        }
        AssignedPartition current = own.iterator().next();
        if (membersOf(best).size() + 1 < membersOf(current).size()) {
            unassign(member, current);
            assign(member, best);
        }
    }
}
