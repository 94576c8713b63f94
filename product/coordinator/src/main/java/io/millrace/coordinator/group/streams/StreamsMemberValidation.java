package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.consumer.RequestRejection;
import io.millrace.coordinator.group.record.StreamsMemberAssignment;
import io.millrace.coordinator.group.record.StreamsTasks;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Checks whether a heartbeat comes from a member of the group that knows its current epoch. */
final class StreamsMemberValidation {
    private static final int JOIN = 0;

    private StreamsMemberValidation() {}

    /** Returns null if the request is valid. */
    static @Nullable RequestRejection validate(StreamsGroupUpdate update, StreamsGroupHeartbeatRequestData request) {
        StreamsGroupState group = update.group();
        StreamsMember owner = group.staticMember(request.instanceId());
        if (request.memberEpoch() == JOIN) {
            return validateJoin(update, request, owner);
        }
        if (request.instanceId() != null && owner == null) {
            return new RequestRejection(
                    Errors.UNKNOWN_MEMBER_ID, "Instance id " + request.instanceId() + " is unknown.");
        }
        if (owner != null && !owner.memberId().equals(request.memberId())) {
            return new RequestRejection(
                    Errors.FENCED_INSTANCE_ID,
                    "Static member " + request.memberId() + " with instance id " + request.instanceId()
                            + " was fenced by member " + owner.memberId() + ".");
        }
        StreamsMember member = group.members().get(request.memberId());
        if (member == null) {
            return new RequestRejection(
                    Errors.UNKNOWN_MEMBER_ID,
                    "Member " + request.memberId() + " is not a member of group " + group.groupId() + ".");
        }
        return request.memberEpoch() < JOIN || isCurrent(member, request)
                ? null
                : new RequestRejection(
                        Errors.FENCED_MEMBER_EPOCH,
                        "The streams group member has a "
                                + (request.memberEpoch() > member.epoch() ? "greater" : "smaller")
                                + " member epoch (" + request.memberEpoch()
                                + ") than the one known by the group coordinator (" + member.epoch()
                                + "). The member must abandon all its partitions and rejoin.");
    }

    private static @Nullable RequestRejection validateJoin(
            StreamsGroupUpdate update, StreamsGroupHeartbeatRequestData request, @Nullable StreamsMember owner) {
        if (owner != null) {
            return owner.epoch() == StreamsMember.TEMPORARILY_LEFT
                            || owner.memberId().equals(request.memberId())
                    ? null
                    : new RequestRejection(
                            Errors.UNRELEASED_INSTANCE_ID,
                            "Static member " + request.memberId() + " with instance id " + request.instanceId()
                                    + " cannot join the group because the instance id is owned by a member.");
        }
        int maxSize = update.config().maxSize();
        Map<String, StreamsMember> members = update.group().members();
        return members.containsKey(request.memberId()) || members.size() < maxSize
                ? null
                : new RequestRejection(
                        Errors.GROUP_MAX_SIZE_REACHED,
                        "The streams group has reached its maximum capacity of " + maxSize + " members.");
    }

    /**
     * Accepts the previous epoch of a member that has no other tasks than now, because it may have missed the response
     * with the current one.
     */
    private static boolean isCurrent(StreamsMember member, StreamsGroupHeartbeatRequestData request) {
        StreamsMemberAssignment assignment = member.assignment();
        ReportedTasks reported = ReportedTasks.of(request);
        return request.memberEpoch() == assignment.epoch()
                || (request.memberEpoch() == assignment.previousEpoch()
                        && reported.isKnown()
                        && assignment.assigned().containsAll(reported.tasks()));
    }

    /** Checks that the topology has the tasks that the member reports. */
    static @Nullable RequestRejection validateTasks(TopologyCheck topology, StreamsTasks tasks) {
        return Stream.of(tasks.active(), tasks.standby(), tasks.warmup())
                .flatMap(role -> role.stream())
                .filter(task -> !topology.contains(task))
                .findFirst()
                .map(task -> new RequestRejection(
                        Errors.INVALID_REQUEST,
                        "Task " + task.partition() + " for subtopology " + task.subtopology()
                                + " is invalid. Number of tasks for this subtopology: "
                                + topology.tasks().getOrDefault(task.subtopology(), 0)))
                .orElse(null);
    }
}
