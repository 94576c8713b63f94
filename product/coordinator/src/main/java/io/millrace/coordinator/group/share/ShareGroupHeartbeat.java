package io.millrace.coordinator.group.share;

import io.millrace.coordinator.group.consumer.RequestRejection;
import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.ShareGroupRecord;
import io.millrace.coordinator.group.record.ShareMemberAssignment;
import io.millrace.coordinator.group.record.ShareMemberMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Serves ShareGroupHeartbeat, version 1 (KIP-932). The member epoch of the request is 0 to join and -1 to leave. A
 * member moves to its target assignment at once, as others may read the same partitions.
 */
public final class ShareGroupHeartbeat {
    private static final int JOIN = 0;
    private static final int LEAVE = -1;

    private ShareGroupHeartbeat() {}

    /** Checks what does not depend on the state of the group. Returns null if the request is well-formed. */
    public static @Nullable RequestRejection validate(ShareGroupHeartbeatRequestData request) {
        String error = null;
        if (request.memberId().isBlank()) {
            error = "MemberId can't be empty.";
        } else if (request.groupId().isBlank()) {
            error = "GroupId can't be empty.";
        } else if (request.rackId() != null && request.rackId().isBlank()) {
            error = "RackId can't be empty.";
        } else if (request.memberEpoch() < LEAVE) {
            error = "MemberEpoch is invalid.";
        } else if (request.memberEpoch() == JOIN
                && (request.subscribedTopicNames() == null
                        || request.subscribedTopicNames().isEmpty())) {
            error = "SubscribedTopicNames must be set in first request.";
        }
        return error == null ? null : new RequestRejection(Errors.INVALID_REQUEST, error);
    }

    public static ShareGroupHeartbeatResponseData error(RequestRejection rejection) {
        return new ShareGroupHeartbeatResponseData()
                .setErrorCode(rejection.error().code())
                .setErrorMessage(rejection.message());
    }

    /** Expects a well-formed request, and a group that exists unless the member joins. */
    public static ShareGroupHeartbeatResponseData heartbeat(
            ShareGroupUpdate update, ShareGroupHeartbeatRequestData request, String clientId, String clientHost) {
        String memberId = request.memberId();
        ShareMember member = update.group().members().get(memberId);
        RequestRejection rejection = validateMember(update, request, member);
        if (rejection != null) {
            return error(rejection);
        }
        if (request.memberEpoch() == LEAVE) {
            update.remove(memberId);
            return new ShareGroupHeartbeatResponseData().setMemberId(memberId).setMemberEpoch(LEAVE);
        }
        ShareMember before = member == null ? ShareMember.create(memberId) : member;
        ShareMemberMetadata metadata = metadata(before.metadata(), request, clientId, clientHost);
        if (member == null || !metadata.equals(before.metadata())) {
            update.append(new ShareGroupRecord.MemberMetadata(request.groupId(), memberId, metadata));
        }
        if (member == null || !metadata.topics().equals(before.metadata().topics())) {
            update.refresh(true);
        }
        ShareMemberAssignment assignment = moveToTarget(update, memberId, before.assignment());
        update.renewSession(memberId);
        boolean isFullRequest = request.memberEpoch() == JOIN || request.subscribedTopicNames() != null;
        boolean isChanged = !assignment.partitions().equals(before.assignment().partitions());
        return new ShareGroupHeartbeatResponseData()
                .setMemberId(memberId)
                .setMemberEpoch(assignment.epoch())
                .setHeartbeatIntervalMs(update.heartbeatIntervalMs())
                .setAssignment(isFullRequest || isChanged ? assignment(assignment.partitions()) : null);
    }

    private static @Nullable RequestRejection validateMember(
            ShareGroupUpdate update, ShareGroupHeartbeatRequestData request, @Nullable ShareMember member) {
        if (member == null) {
            int maxSize = update.config().maxSize();
            if (request.memberEpoch() != JOIN) {
                return new RequestRejection(
                        Errors.UNKNOWN_MEMBER_ID,
                        "Member " + request.memberId() + " is not a member of group " + request.groupId() + ".");
            }
            return update.group().members().size() < maxSize
                    ? null
                    : new RequestRejection(
                            Errors.GROUP_MAX_SIZE_REACHED,
                            "The share group has reached its maximum capacity of " + maxSize + " members.");
        }
        int epoch = request.memberEpoch();
        ShareMemberAssignment assignment = member.assignment();
        return epoch <= JOIN || epoch == assignment.epoch() || epoch == assignment.previousEpoch()
                ? null
                : new RequestRejection(
                        Errors.FENCED_MEMBER_EPOCH,
                        "The share group member has a " + (epoch > assignment.epoch() ? "greater" : "smaller")
                                + " member epoch (" + epoch + ") than the one known by the group coordinator ("
                                + assignment.epoch()
                                + "). The member must abandon all its partitions and rejoin.");
    }

    /** Merges the fields of the request into the metadata. Members omit fields that have not changed. */
    private static ShareMemberMetadata metadata(
            ShareMemberMetadata before, ShareGroupHeartbeatRequestData request, String clientId, String clientHost) {
        List<String> topics = request.subscribedTopicNames();
        return new ShareMemberMetadata(
                request.rackId() == null ? before.rackId() : request.rackId(),
                clientId,
                clientHost,
                topics == null ? before.topics() : List.copyOf(new TreeSet<>(topics)));
    }

    private static ShareMemberAssignment moveToTarget(
            ShareGroupUpdate update, String memberId, ShareMemberAssignment before) {
        int epoch = update.group().assignmentEpoch().epoch();
        if (epoch == before.epoch()) {
            return before;
        }
        ShareMemberAssignment next =
                new ShareMemberAssignment(epoch, before.epoch(), update.group().targetAssignment(memberId));
        update.append(new ShareGroupRecord.CurrentAssignment(update.group().groupId(), memberId, next));
        return next;
    }

    private static Assignment assignment(Set<AssignedPartition> partitions) {
        List<TopicPartitions> topics = new ArrayList<>();
        AssignedPartition.byTopic(partitions)
                .forEach((topicId, indexes) ->
                        topics.add(new TopicPartitions().setTopicId(topicId).setPartitions(indexes)));
        return new Assignment().setTopicPartitions(topics);
    }
}
