package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.consumer.Reconciliation.ReportedPartitions;
import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.CurrentAssignmentValue;
import io.millrace.coordinator.group.record.MemberMetadataValue;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Serves ConsumerGroupHeartbeat, versions 0 and 1 (KIP-848, KIP-1082). The member epoch of the request says what the
 * member does:
 *
 * <pre>
 *  0   joins
 * >0   sends a heartbeat, with the fields that have changed
 * -1   leaves
 * -2   leaves temporarily; static members only
 * </pre>
 */
public final class ConsumerGroupHeartbeat {
    private static final int JOIN = 0;
    private static final int UNCHANGED = -1;

    private ConsumerGroupHeartbeat() {}

    /**
     * Expects a well-formed request, and a group that exists unless the member joins.
     *
     * @param visibleTopics the topics that the member may see
     */
    public static ConsumerGroupHeartbeatResponseData heartbeat(
            ConsumerGroupUpdate update,
            ConsumerGroupHeartbeatRequestData request,
            String clientId,
            String clientHost,
            Predicate<String> visibleTopics) {
        RequestRejection rejection = validate(update, request);
        if (rejection != null) {
            return rejection.toHeartbeatResponse();
        }
        Subscriptions.setVisibleTopics(update, request.subscribedTopicRegex(), visibleTopics);
        if (request.memberEpoch() < JOIN) {
            return leave(update, request);
        }
        String memberId = request.memberId();
        if (request.memberEpoch() == JOIN) {
            StaticMembers.replace(update, memberId, request.instanceId());
        }
        ConsumerMember known = update.group().members().get(memberId);
        MemberMetadataValue previousMetadata = known == null ? MemberMetadataValue.EMPTY : known.metadata();
        Set<AssignedPartition> previouslyAssigned =
                known == null ? Set.of() : known.assignment().assigned().keySet();
        boolean isSubscriptionChanged =
                Subscriptions.updateMember(update, memberId, metadata(previousMetadata, request, clientId, clientHost));
        TargetAssignments.onHeartbeat(update, isSubscriptionChanged);
        CurrentAssignmentValue assignment = Reconciliation.reconcile(
                update, memberId, new ReportedPartitions(ownedPartitions(request), request.memberEpoch() == JOIN));
        update.renewSession(update.member(memberId));
        if (Subscriptions.resolveNewRegex(update, memberId, previousMetadata)) {
            TargetAssignments.updateGroupEpoch(update, true);
        }
        boolean includesAssignment =
                isFullRequest(request) || !assignment.assigned().keySet().equals(previouslyAssigned);
        return new ConsumerGroupHeartbeatResponseData()
                .setMemberId(memberId)
                .setMemberEpoch(assignment.memberEpoch())
                .setHeartbeatIntervalMs(update.context().heartbeatIntervalMs(update.groupId()))
                .setAssignment(
                        includesAssignment ? assignment(assignment.assigned().keySet()) : null);
    }

    private static @Nullable RequestRejection validate(
            ConsumerGroupUpdate update, ConsumerGroupHeartbeatRequestData request) {
        RequestRejection rejection = validateMember(update, request);
        String regex = request.subscribedTopicRegex();
        if (rejection != null || regex == null || regex.isEmpty()) {
            return rejection;
        }
        return TopicRegex.error(regex)
                .map(error -> new RequestRejection(
                        Errors.INVALID_REGULAR_EXPRESSION,
                        "SubscribedTopicRegex `" + regex + "` is not a valid regular expression: " + error + "."))
                .orElse(null);
    }

    private static @Nullable RequestRejection validateMember(
            ConsumerGroupUpdate update, ConsumerGroupHeartbeatRequestData request) {
        if (request.memberEpoch() == JOIN) {
            return MemberValidation.validateJoin(update, request.memberId(), request.instanceId());
        }
        RequestRejection rejection =
                MemberValidation.validateMember(update.group(), request.memberId(), request.instanceId());
        return rejection == null && request.memberEpoch() > JOIN
                ? MemberValidation.validateEpoch(
                        update.member(request.memberId()), request.memberEpoch(), ownedPartitions(request))
                : rejection;
    }

    /** Merges the fields of the request into the metadata. Members omit fields that have not changed. */
    private static MemberMetadataValue metadata(
            MemberMetadataValue previous,
            ConsumerGroupHeartbeatRequestData request,
            String clientId,
            String clientHost) {
        List<String> topics = request.subscribedTopicNames();
        return new MemberMetadataValue(
                request.instanceId() == null ? previous.instanceId() : request.instanceId(),
                request.rackId() == null ? previous.rackId() : request.rackId(),
                clientId,
                clientHost,
                topics == null ? previous.topics() : List.copyOf(new TreeSet<>(topics)),
                request.subscribedTopicRegex() == null ? previous.regex() : request.subscribedTopicRegex(),
                request.rebalanceTimeoutMs() == UNCHANGED
                        ? previous.rebalanceTimeoutMs()
                        : request.rebalanceTimeoutMs(),
                request.serverAssignor() == null ? previous.assignor() : request.serverAssignor(),
                null);
    }

    /** The partitions that the member reports as owned; null if it does not report any change. */
    private static @Nullable Set<AssignedPartition> ownedPartitions(ConsumerGroupHeartbeatRequestData request) {
        List<ConsumerGroupHeartbeatRequestData.TopicPartitions> topics = request.topicPartitions();
        if (topics == null) {
            return null;
        }
        Set<AssignedPartition> owned = new HashSet<>();
        topics.forEach(topic ->
                topic.partitions().forEach(index -> owned.add(new AssignedPartition(topic.topicId(), index))));
        return owned;
    }

    /**
     * Whether the request has all fields. Members send such a request when they join, and after an error, when they may
     * have missed a response. The response then includes the assignment even if it has not changed.
     */
    private static boolean isFullRequest(ConsumerGroupHeartbeatRequestData request) {
        boolean hasSubscription = request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null;
        return request.memberEpoch() == JOIN
                || (request.rebalanceTimeoutMs() != UNCHANGED && hasSubscription && request.topicPartitions() != null);
    }

    private static Assignment assignment(Set<AssignedPartition> partitions) {
        return new Assignment()
                .setTopicPartitions(AssignedPartition.byTopic(partitions).entrySet().stream()
                        .map(topic ->
                                new TopicPartitions().setTopicId(topic.getKey()).setPartitions(topic.getValue()))
                        .toList());
    }

    private static ConsumerGroupHeartbeatResponseData leave(
            ConsumerGroupUpdate update, ConsumerGroupHeartbeatRequestData request) {
        ConsumerMember member = update.member(request.memberId());
        if (request.memberEpoch() == ConsumerMember.TEMPORARILY_LEFT) {
            StaticMembers.leaveTemporarily(update, member);
        } else {
            MemberRemoval.remove(update, member);
        }
        return new ConsumerGroupHeartbeatResponseData()
                .setMemberId(request.memberId())
                .setMemberEpoch(request.memberEpoch());
    }
}
