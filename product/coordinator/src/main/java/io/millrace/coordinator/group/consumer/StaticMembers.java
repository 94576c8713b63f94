package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.CurrentAssignmentValue;
import io.millrace.coordinator.group.record.MemberState;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets static members (KIP-345) leave temporarily and return under another member ID without losing their partitions.
 */
public final class StaticMembers {
    private StaticMembers() {}

    /** Keeps the partitions of a static member until its session expires. */
    static void leaveTemporarily(ConsumerGroupUpdate update, ConsumerMember member) {
        CurrentAssignmentValue kept = new CurrentAssignmentValue(
                ConsumerMember.TEMPORARILY_LEFT,
                member.epoch(),
                MemberState.STABLE,
                member.assignment().assigned(),
                Map.of());
        update.append(new ConsumerGroupRecord.CurrentAssignment(update.groupId(), member.memberId(), kept));
        update.renewSession(member.withAssignment(kept).withRebalanceDeadline(ConsumerMember.NO_DEADLINE));
    }

    /**
     * Gives the metadata and partitions of a static member to the member that now joins with its instance ID. Does
     * nothing if the instance ID is null or not in use.
     */
    public static void replace(ConsumerGroupUpdate update, String memberId, @Nullable String instanceId) {
        String previousId = update.group().index().staticMember(instanceId);
        if (previousId == null) {
            return;
        }
        ConsumerMember previous = update.member(previousId);
        Set<AssignedPartition> target = update.group().targetAssignment(previousId);
        if (!previousId.equals(memberId)) {
            MemberRemoval.appendTombstones(update, previousId);
            update.append(new ConsumerGroupRecord.MemberMetadata(update.groupId(), memberId, previous.metadata()));
            update.append(new ConsumerGroupRecord.TargetAssignment(update.groupId(), memberId, target));
        }
        CurrentAssignmentValue assignment = new CurrentAssignmentValue(
                0, 0, MemberState.STABLE, previous.assignment().assigned(), Map.of());
        update.append(new ConsumerGroupRecord.CurrentAssignment(update.groupId(), memberId, assignment));
    }
}
