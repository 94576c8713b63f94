package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the member ID, group instance ID and member epoch of requests to a consumer group. Each check returns null if
 * it succeeds.
 */
public final class MemberValidation {
    private MemberValidation() {}

    /** Checks that a member may join: its instance ID must be free, and the group must not be full. */
    public static @Nullable RequestRejection validateJoin(
            ConsumerGroupUpdate update, String memberId, @Nullable String instanceId) {
        ConsumerGroupState group = update.group();
        String staticMember = group.index().staticMember(instanceId);
        if (staticMember != null) {
            ConsumerMember member = update.member(staticMember);
            // Classic members never announce that they leave temporarily, so they can always be replaced.
            return member.hasTemporarilyLeft() || member.isClassic()
                    ? null
                    : new RequestRejection(
                            Errors.UNRELEASED_INSTANCE_ID,
                            "Static member " + memberId + " with instance id " + instanceId
                                    + " cannot join the group because the instance id is owned by " + staticMember
                                    + " member.");
        }
        int maxSize = update.context().config().maxSize();
        return group.members().containsKey(memberId) || group.members().size() < maxSize
                ? null
                : new RequestRejection(
                        Errors.GROUP_MAX_SIZE_REACHED,
                        "The consumer group has reached its maximum capacity of " + maxSize + " members.");
    }

    /** Checks that the member exists and that no other member has replaced it under its instance ID (KIP-345). */
    public static @Nullable RequestRejection validateMember(
            ConsumerGroupState group, String memberId, @Nullable String instanceId) {
        if (instanceId != null) {
            String staticMember = group.index().staticMember(instanceId);
            if (staticMember == null) {
                return new RequestRejection(Errors.UNKNOWN_MEMBER_ID, "Instance id " + instanceId + " is unknown.");
            }
            if (!staticMember.equals(memberId)) {
                return new RequestRejection(
                        Errors.FENCED_INSTANCE_ID,
                        "Static member " + memberId + " with instance id " + instanceId + " was fenced by member "
                                + staticMember + ".");
            }
        }
        return group.members().containsKey(memberId)
                ? null
                : new RequestRejection(
                        Errors.UNKNOWN_MEMBER_ID,
                        "Member " + memberId + " is not a member of group " + group.groupId() + ".");
    }

    /**
     * Checks the member epoch of a heartbeat. The previous epoch is accepted too, because the response with the current
     * one may have been lost. The member must then report its partitions, and only such that are still assigned to it.
     *
     * @param owned the partitions that the member reports; null if the request does not list any
     */
    static @Nullable RequestRejection validateEpoch(
            ConsumerMember member, int epoch, @Nullable Set<AssignedPartition> owned) {
        boolean missedLastResponse = epoch == member.assignment().previousMemberEpoch()
                && owned != null
                && member.assignment().assigned().keySet().containsAll(owned);
        return epoch == member.epoch() || (epoch < member.epoch() && missedLastResponse)
                ? null
                : new RequestRejection(
                        Errors.FENCED_MEMBER_EPOCH,
                        "The consumer group member has a " + (epoch > member.epoch() ? "greater" : "smaller")
                                + " member epoch (" + epoch + ") than the one known by the group coordinator ("
                                + member.epoch() + "). The member must abandon all its partitions and rejoin.");
    }
}
