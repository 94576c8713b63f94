package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.CurrentAssignmentValue;
import io.millrace.coordinator.group.record.MemberState;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Moves a member of a consumer group towards its target assignment:
 *
 * <pre>
 * owns partitions outside of the target   keeps its epoch until it reports their revocation: UNREVOKED_PARTITIONS
 * otherwise                               moves to the assignment epoch and gets all target partitions that are free
 *   got all of them                       STABLE
 *   others are still owned                UNRELEASED_PARTITIONS
 * </pre>
 *
 * So a partition gets a new owner only after the previous one has revoked it.
 */
public final class Reconciliation {
    private Reconciliation() {}

    /**
     * The partitions that a member reports as owned.
     *
     * @param owned null if the request does not say
     * @param isJoining whether the member joins: then it owns nothing else, and does not expect a response with more
     */
    public record ReportedPartitions(@Nullable Set<AssignedPartition> owned, boolean isJoining) {
        public static final ReportedPartitions NONE = new ReportedPartitions(null, false);

        boolean hasRevoked(Set<AssignedPartition> partitions) {
            return owned != null && Collections.disjoint(owned, partitions);
        }
    }

    /**
     * Computes the next assignment of a member, appends it if it has changed, and starts or cancels the rebalance
     * timeout.
     */
    public static CurrentAssignmentValue reconcile(
            ConsumerGroupUpdate update, String memberId, ReportedPartitions reported) {
        ConsumerMember member = update.member(memberId);
        CurrentAssignmentValue next = next(update.group(), update.topics(), member, reported);
        if (!next.equals(member.assignment())) {
            update.append(new ConsumerGroupRecord.CurrentAssignment(update.groupId(), memberId, next));
            if (next.state() == MemberState.UNREVOKED_PARTITIONS) {
                update.startRebalanceTimeout(update.member(memberId));
            } else {
                update.cancelRebalanceTimeout(update.member(memberId));
            }
        }
        return next;
    }

    /** Returns the next assignment of a member, or the current one if nothing changes. */
    public static CurrentAssignmentValue next(
            ConsumerGroupState group, ClusterTopics topics, ConsumerMember member, ReportedPartitions reported) {
        CurrentAssignmentValue current = member.assignment();
        if (current.state() == MemberState.UNREVOKED_PARTITIONS
                && !reported.hasRevoked(current.pendingRevocation().keySet())) {
            return current;
        }
        if (member.isReconciled(group.epochs().assignmentEpoch())
                && group.epochs().isAssigned()) {
            return current;
        }
        Set<AssignedPartition> target = target(group, topics, member);
        Map<AssignedPartition, Integer> kept = new HashMap<>();
        Map<AssignedPartition, Integer> surplus = new HashMap<>();
        current.assigned()
                .forEach((partition, epoch) -> (target.contains(partition) ? kept : surplus).put(partition, epoch));
        boolean mustRevoke = !surplus.isEmpty() && !(reported.isJoining() && reported.hasRevoked(surplus.keySet()));
        return mustRevoke
                ? new CurrentAssignmentValue(
                        current.memberEpoch(),
                        current.previousMemberEpoch(),
                        MemberState.UNREVOKED_PARTITIONS,
                        kept,
                        surplus)
                : advance(group, member, kept, target);
    }

    /**
     * The member's target assignment. While a new assignment is due, without topics that the member no longer
     * subscribes to.
     */
    private static Set<AssignedPartition> target(
            ConsumerGroupState group, ClusterTopics topics, ConsumerMember member) {
        Set<AssignedPartition> target = group.targetAssignment(member.memberId());
        if (group.epochs().isAssigned()) {
            return target;
        }
        Set<Uuid> subscribed = group.subscribedTopics(member).stream()
                .map(topics::id)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        return target.stream()
                .filter(partition -> subscribed.contains(partition.topicId()))
                .collect(Collectors.toSet());
    }

    /** Moves the member to the assignment epoch, with all partitions of the target that are free. */
    private static CurrentAssignmentValue advance(
            ConsumerGroupState group,
            ConsumerMember member,
            Map<AssignedPartition, Integer> kept,
            Set<AssignedPartition> target) {
        int epoch = group.epochs().assignmentEpoch();
        Map<AssignedPartition, Integer> assigned = new HashMap<>(kept);
        for (AssignedPartition partition : target) {
            if (!group.index().isOwnedByAnother(partition, member.memberId())) {
                assigned.putIfAbsent(partition, epoch);
            }
        }
        CurrentAssignmentValue current = member.assignment();
        return new CurrentAssignmentValue(
                epoch,
                epoch == current.memberEpoch() ? current.previousMemberEpoch() : current.memberEpoch(),
                assigned.size() == target.size() ? MemberState.STABLE : MemberState.UNRELEASED_PARTITIONS,
                assigned,
                Map.of());
    }
}
