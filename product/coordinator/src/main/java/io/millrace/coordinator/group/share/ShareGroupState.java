package io.millrace.coordinator.group.share;

import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;
import io.millrace.coordinator.group.record.ShareGroupRecord;
import io.millrace.coordinator.group.record.ShareStateTopic;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The state of a share group. Immutable. Only records change it, except for the members' deadlines.
 *
 * @param groupEpoch increases whenever the group needs a new assignment, with a hash of the subscribed topics
 * @param assignmentEpoch the group epoch of the current target assignment, with the time of that assignment
 * @param members by member ID
 * @param targetAssignments by member ID; a member that is missing here has no partitions
 * @param statePartitions the partitions that have delivery state
 */
public record ShareGroupState(
        String groupId,
        GroupEpochValue groupEpoch,
        AssignmentEpochValue assignmentEpoch,
        PMap<String, ShareMember> members,
        PMap<String, Set<AssignedPartition>> targetAssignments,
        List<ShareStateTopic> statePartitions) {
    /** As in Kafka, a new group has epoch 1 and an empty assignment for it. Its first member gets epoch 2. */
    private static final GroupEpochValue NO_EPOCH = new GroupEpochValue(1, 0);

    private static final AssignmentEpochValue NO_ASSIGNMENT = new AssignmentEpochValue(1, 0);

    public ShareGroupState {
        statePartitions = List.copyOf(statePartitions);
    }

    /** A group without records. */
    public static ShareGroupState create(String groupId) {
        return new ShareGroupState(
                groupId, NO_EPOCH, NO_ASSIGNMENT, HashTreePMap.empty(), HashTreePMap.empty(), List.of());
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }

    /** Kafka's name of the group state. */
    public String stateName() {
        return isEmpty() ? "Empty" : "Stable";
    }

    /** Whether the target assignment is for the current group epoch. */
    boolean isAssigned() {
        return assignmentEpoch.epoch() >= groupEpoch.epoch();
    }

    /** The topics that any member subscribes to. They need not exist. */
    public Set<String> subscribedTopics() {
        Set<String> topics = new HashSet<>();
        members.values().forEach(member -> topics.addAll(member.metadata().topics()));
        return topics;
    }

    Set<AssignedPartition> targetAssignment(String memberId) {
        return targetAssignments.getOrDefault(memberId, Set.of());
    }

    /** The record that changes which partitions have delivery state. */
    public ShareGroupRecord.StatePartitions changeStatePartitions(
            Collection<ShareStateTopic> added, Set<Uuid> removedTopics) {
        Map<Uuid, ShareStateTopic> all = new TreeMap<>();
        statePartitions.forEach(topic -> all.put(topic.id(), topic));
        for (ShareStateTopic topic : added) {
            Set<Integer> partitions = new TreeSet<>(topic.partitions());
            ShareStateTopic known = all.get(topic.id());
            if (known != null) {
                partitions.addAll(known.partitions());
            }
            all.put(topic.id(), new ShareStateTopic(topic.id(), topic.name(), List.copyOf(partitions)));
        }
        removedTopics.forEach(all::remove);
        return new ShareGroupRecord.StatePartitions(
                groupId,
                all.values().stream()
                        .sorted(Comparator.comparing(ShareStateTopic::name))
                        .toList());
    }

    /** The tombstones that delete the group from the log. It must not have members. */
    public List<ShareGroupRecord> tombstones() {
        return List.of(
                new ShareGroupRecord.StatePartitions(groupId, null),
                new ShareGroupRecord.AssignmentEpoch(groupId, null),
                new ShareGroupRecord.GroupEpoch(groupId, null));
    }

    /** Returns the group after one of its records. A tombstone for something that does not exist changes nothing. */
    public ShareGroupState replay(ShareGroupRecord record) {
        return switch (record) {
            case ShareGroupRecord.GroupEpoch epoch ->
                new ShareGroupState(
                        groupId,
                        Objects.requireNonNullElse(epoch.value(), NO_EPOCH),
                        assignmentEpoch,
                        members,
                        targetAssignments,
                        statePartitions);
            case ShareGroupRecord.AssignmentEpoch epoch ->
                new ShareGroupState(
                        groupId,
                        groupEpoch,
                        Objects.requireNonNullElse(epoch.value(), NO_ASSIGNMENT),
                        members,
                        targetAssignments,
                        statePartitions);
            case ShareGroupRecord.MemberMetadata(String _, String memberId, var value) ->
                value == null
                        ? withMembers(members.minus(memberId))
                        : withMember(memberId, member -> member.withMetadata(value));
            case ShareGroupRecord.CurrentAssignment(String _, String memberId, var value) ->
                value == null ? this : withMember(memberId, member -> member.withAssignment(value));
            case ShareGroupRecord.TargetAssignment(String _, String memberId, var value) ->
                new ShareGroupState(
                        groupId,
                        groupEpoch,
                        assignmentEpoch,
                        members,
                        value == null
                                ? targetAssignments.minus(memberId)
                                : targetAssignments.plus(memberId, Set.copyOf(value)),
                        statePartitions);
            case ShareGroupRecord.StatePartitions partitions ->
                new ShareGroupState(
                        groupId,
                        groupEpoch,
                        assignmentEpoch,
                        members,
                        targetAssignments,
                        Objects.requireNonNullElse(partitions.value(), List.of()));
        };
    }

    /** Changes a member. Creates it if it does not exist: after compaction, its assignment may precede its metadata. */
    private ShareGroupState withMember(String memberId, UnaryOperator<ShareMember> change) {
        ShareMember known = members.get(memberId);
        ShareMember before = known == null ? ShareMember.create(memberId) : known;
        return withMembers(members.plus(memberId, change.apply(before)));
    }

    /** Replaces the members, for example by one that differs only in its deadline. */
    ShareGroupState withMembers(PMap<String, ShareMember> next) {
        return new ShareGroupState(groupId, groupEpoch, assignmentEpoch, next, targetAssignments, statePartitions);
    }
}
