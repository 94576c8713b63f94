package io.millrace.coordinator.group.consumer.upgrade;

import io.millrace.coordinator.group.consumer.ClusterTopics;
import io.millrace.coordinator.group.consumer.ConsumerGroupState;
import io.millrace.coordinator.group.consumer.ConsumerGroupUpdate;
import io.millrace.coordinator.group.consumer.ConsumerMember;
import io.millrace.coordinator.group.consumer.MemberRemoval;
import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;
import io.millrace.coordinator.group.record.CurrentAssignmentValue;
import io.millrace.coordinator.group.record.MemberState;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the members of a classic group to those of a consumer group, and back. The members keep their partitions.
 * The generation of the classic group becomes the epoch of the consumer group.
 */
public final class GroupConversion {
    private static final String MALFORMED = "the embedded consumer protocol is malformed.";
    private static final String CUSTOM_ASSIGNOR = "an unsupported custom assignor is in use."
            + " Please refer to the documentation or switch to a default assignor before re-attempting the upgrade.";

    private GroupConversion() {}

    /**
     * Returns why these members cannot be in a consumer group, or null if they can. Their subscriptions and assignments
     * must be readable, and the assignments must not have user data of a custom assignor, which would be lost.
     */
    public static @Nullable String upgradeObstacle(Collection<ClassicProtocolMember> members) {
        for (ClassicProtocolMember member : members) {
            if (!ClassicSubscription.isValidAssignment(member.assignment())) {
                return MALFORMED;
            }
            if (ClassicSubscription.hasUserData(member.assignment())) {
                return CUSTOM_ASSIGNOR;
            }
            if (ClassicSubscription.read(member.classic()).isEmpty()) {
                return MALFORMED;
            }
        }
        return null;
    }

    /** Adds the members of a classic group to a new consumer group. */
    public static void upgrade(ConsumerGroupUpdate update, int generation, Collection<ClassicProtocolMember> members) {
        String groupId = update.groupId();
        int epoch = Math.max(1, generation);
        // If two members claim a partition, the leader's assignment takes precedence over what a member reported when
        // it joined.
        members.stream()
                .sorted(Comparator.comparing(GroupConversion::isJoining))
                .forEach(member -> upgrade(update, epoch, member));
        long hash = update.topics().hash(update.group().subscribedTopics());
        update.append(new ConsumerGroupRecord.GroupEpoch(groupId, new GroupEpochValue(epoch, hash)));
        update.append(new ConsumerGroupRecord.AssignmentEpoch(groupId, new AssignmentEpochValue(epoch, 0)));
    }

    /**
     * Whether the member has no assignment yet in the current rebalance. Then it owns the partitions that it reported
     * when it joined.
     */
    private static boolean isJoining(ClassicProtocolMember member) {
        return member.assignment().size() == 0;
    }

    private static void upgrade(ConsumerGroupUpdate update, int epoch, ClassicProtocolMember member) {
        String groupId = update.groupId();
        String memberId = member.memberId();
        ClassicSubscription subscription =
                ClassicSubscription.read(member.classic()).orElseThrow();
        Set<AssignedPartition> owned = isJoining(member)
                ? subscription.ownedPartitions(update.topics())
                : ClassicSubscription.assignedPartitions(member.assignment(), update.topics());
        Map<AssignedPartition, Integer> assigned = new HashMap<>();
        owned.stream()
                .filter(partition -> !update.group().index().isOwnedByAnother(partition, memberId))
                .forEach(partition -> assigned.put(partition, epoch));
        update.append(new ConsumerGroupRecord.MemberMetadata(groupId, memberId, member.metadata(subscription)));
        update.append(new ConsumerGroupRecord.TargetAssignment(groupId, memberId, assigned.keySet()));
        update.append(new ConsumerGroupRecord.CurrentAssignment(
                groupId, memberId, new CurrentAssignmentValue(epoch, epoch, MemberState.STABLE, assigned, Map.of())));
        update.renewSession(update.member(memberId));
    }

    /** Deletes a consumer group that has only classic members. Returns the members with their current assignments. */
    public static List<ClassicProtocolMember> downgrade(ConsumerGroupUpdate update) {
        ConsumerGroupState group = update.group();
        List<ClassicProtocolMember> members = group.members().values().stream()
                .map(member -> downgrade(member, update.topics()))
                .toList();
        members.forEach(member -> MemberRemoval.appendTombstones(update, member.memberId()));
        group.tombstones().forEach(update::append);
        return members;
    }

    private static ClassicProtocolMember downgrade(ConsumerMember member, ClusterTopics topics) {
        return new ClassicProtocolMember(
                member.memberId(),
                member.metadata().instanceId(),
                member.metadata().clientId(),
                member.metadata().clientHost(),
                member.metadata().rebalanceTimeoutMs(),
                Objects.requireNonNull(member.metadata().classic()),
                ClassicSubscription.currentAssignment(member, topics));
    }
}
