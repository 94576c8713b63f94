package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.Collection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Checks whether a member of a consumer group may commit or fetch offsets. */
public final class OffsetValidation {
    private OffsetValidation() {}

    /**
     * The member that an offset request names.
     *
     * @param memberId empty if the request names none
     * @param epoch member epoch, for classic members the generation; negative if the request names no member
     */
    public record Requester(String memberId, @Nullable String instanceId, int epoch) {}

    /**
     * Checks an offset commit. A request with an earlier member epoch is accepted for partitions that the member has
     * owned since that epoch, because no other member can have consumed them in the meantime (KIP-1251).
     *
     * @return NONE, UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID; for a wrong epoch STALE_MEMBER_EPOCH, or
     *     ILLEGAL_GENERATION for classic members
     */
    public static Errors validateCommit(
            ConsumerGroupState group,
            Requester requester,
            Collection<TopicPartition> partitions,
            GroupContext context) {
        if (requester.epoch() < 0 && group.isEmpty()) {
            return Errors.NONE;
        }
        RequestRejection rejection =
                MemberValidation.validateMember(group, requester.memberId(), requester.instanceId());
        ConsumerMember member = group.members().get(requester.memberId());
        if (rejection != null || member == null) {
            return rejection == null ? Errors.UNKNOWN_MEMBER_ID : rejection.error();
        }
        int epoch = requester.epoch();
        boolean isValid = epoch == member.epoch()
                || (epoch >= 0 && epoch < member.epoch() && ownsSince(member, epoch, partitions, context.topics()));
        return isValid ? Errors.NONE : wrongEpoch(member);
    }

    private static boolean ownsSince(
            ConsumerMember member, int epoch, Collection<TopicPartition> partitions, ClusterTopics topics) {
        return partitions.stream()
                .allMatch(partition -> topics.partition(partition.topic(), partition.partition())
                        .filter(assigned -> assignmentEpoch(member, assigned) <= epoch)
                        .isPresent());
    }

    /** The member epoch at which the member got the partition; the maximum integer if it does not own it. */
    private static int assignmentEpoch(ConsumerMember member, AssignedPartition partition) {
        return member.assignment()
                .assigned()
                .getOrDefault(
                        partition, member.assignment().pendingRevocation().getOrDefault(partition, Integer.MAX_VALUE));
    }

    /** Checks an offset fetch. A request that names no member is always accepted. */
    public static Errors validateFetch(ConsumerGroupState group, Requester requester) {
        if (requester.memberId().isEmpty() && requester.epoch() < 0) {
            return Errors.NONE;
        }
        ConsumerMember member = group.members().get(requester.memberId());
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return requester.epoch() == member.epoch() ? Errors.NONE : wrongEpoch(member);
    }

    private static Errors wrongEpoch(ConsumerMember member) {
        return member.isClassic() ? Errors.ILLEGAL_GENERATION : Errors.STALE_MEMBER_EPOCH;
    }
}
