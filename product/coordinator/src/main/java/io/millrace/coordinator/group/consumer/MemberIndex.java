package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.CurrentAssignmentValue;
import java.util.HashSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Indexes over the members of a group, so that the cost of one member's request does not grow with the group.
 * Immutable.
 *
 * @param staticMembers member ID by group instance ID
 * @param subscriberCounts number of members that subscribe to a topic by name, by topic name
 * @param owners member ID by partition, including partitions that the member has yet to revoke
 * @param classicMembers number of members that use the classic protocol
 */
public record MemberIndex(
        PMap<String, String> staticMembers,
        PMap<String, Integer> subscriberCounts,
        PMap<AssignedPartition, String> owners,
        int classicMembers) {
    static final MemberIndex EMPTY =
            new MemberIndex(HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty(), 0);

    MemberIndex with(ConsumerMember member) {
        String instanceId = member.metadata().instanceId();
        return new MemberIndex(
                instanceId == null ? staticMembers : staticMembers.plus(instanceId, member.memberId()),
                addToSubscriberCounts(member, 1),
                withAssignment(member.memberId(), CurrentAssignmentValue.NONE, member.assignment())
                        .owners(),
                classicMembers + (member.isClassic() ? 1 : 0));
    }

    MemberIndex without(ConsumerMember member) {
        String instanceId = member.metadata().instanceId();
        boolean hasInstanceId = instanceId != null && member.memberId().equals(staticMembers.get(instanceId));
        return new MemberIndex(
                hasInstanceId ? staticMembers.minus(instanceId) : staticMembers,
                addToSubscriberCounts(member, -1),
                withAssignment(member.memberId(), member.assignment(), CurrentAssignmentValue.NONE)
                        .owners(),
                classicMembers - (member.isClassic() ? 1 : 0));
    }

    private PMap<String, Integer> addToSubscriberCounts(ConsumerMember member, int difference) {
        PMap<String, Integer> counts = subscriberCounts;
        for (String topic : new HashSet<>(member.metadata().topics())) {
            int count = counts.getOrDefault(topic, 0) + difference;
            counts = count == 0 ? counts.minus(topic) : counts.plus(topic, count);
        }
        return counts;
    }

    /** Updates the owners after the assignment of a member has changed. */
    MemberIndex withAssignment(String memberId, CurrentAssignmentValue before, CurrentAssignmentValue after) {
        PMap<AssignedPartition, String> newOwners = owners;
        for (AssignedPartition partition : before.owned()) {
            if (!after.owns(partition) && memberId.equals(newOwners.get(partition))) {
                newOwners = newOwners.minus(partition);
            }
        }
        for (AssignedPartition partition : after.owned()) {
            if (!before.owns(partition)) {
                newOwners = newOwners.plus(partition, memberId);
            }
        }
        return new MemberIndex(staticMembers, subscriberCounts, newOwners, classicMembers);
    }

    public boolean isOwnedByAnother(AssignedPartition partition, String memberId) {
        String owner = owners.get(partition);
        return owner != null && !owner.equals(memberId);
    }

    /** The member ID of the static member with this instance ID; null if there is none. */
    public @Nullable String staticMember(@Nullable String instanceId) {
        return instanceId == null ? null : staticMembers.get(instanceId);
    }
}
