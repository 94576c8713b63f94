package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Removes members from a consumer group: because they leave, because of a timeout, or on request of an administrator.
 */
public final class MemberRemoval {
    private MemberRemoval() {}

    /** Removes the member. Its partitions go to other members in the next assignment. */
    static void remove(ConsumerGroupUpdate update, ConsumerMember member) {
        appendTombstones(update, member.memberId());
        Subscriptions.removeUnusedRegex(update, Subscriptions.regex(member.metadata()));
        TargetAssignments.updateGroupEpoch(update, true);
    }

    /** Deletes the records of a member, without any effect on the other members. */
    public static void appendTombstones(ConsumerGroupUpdate update, String memberId) {
        update.append(new ConsumerGroupRecord.CurrentAssignment(update.groupId(), memberId, null));
        update.append(new ConsumerGroupRecord.TargetAssignment(update.groupId(), memberId, null));
        update.append(new ConsumerGroupRecord.MemberMetadata(update.groupId(), memberId, null));
    }

    /**
     * Serves one member of a LeaveGroup request, which comes from the member itself or from an administrator.
     *
     * @param memberId may be empty for a static member, which is then identified by its instance ID
     */
    public static Errors leave(ConsumerGroupUpdate update, String memberId, @Nullable String instanceId) {
        String knownId = memberId.isEmpty() ? update.group().index().staticMember(instanceId) : memberId;
        if (knownId == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        RequestRejection rejection = MemberValidation.validateMember(update.group(), knownId, instanceId);
        if (rejection != null) {
            return rejection.error();
        }
        remove(update, update.member(knownId));
        return Errors.NONE;
    }
}
