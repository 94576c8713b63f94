package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.consumer.RequestRejection;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Checks what does not depend on the state of the group in a StreamsGroupHeartbeat request. */
public final class HeartbeatRequestValidation {
    private static final int JOIN = 0;
    private static final int LEAVE = -1;

    private HeartbeatRequestValidation() {}

    /** Returns INVALID_REQUEST or STREAMS_INVALID_TOPOLOGY with a message, or null if the request is well-formed. */
    public static @Nullable RequestRejection validate(StreamsGroupHeartbeatRequestData request) {
        String error = validateFields(request);
        if (error != null) {
            return new RequestRejection(Errors.INVALID_REQUEST, error);
        }
        Topology topology = request.topology();
        String problem = topology == null ? null : TopologyRequest.problem(topology);
        return problem == null ? null : new RequestRejection(Errors.STREAMS_INVALID_TOPOLOGY, problem);
    }

    private static @Nullable String validateFields(StreamsGroupHeartbeatRequestData request) {
        Topology topology = request.topology();
        if (topology != null
                && topology.subtopologies().stream()
                        .anyMatch(subtopology -> !subtopology.sourceTopicRegex().isEmpty())) {
            return "Regular expressions for source topics are not supported yet. Name the topics, or use group.protocol=classic.";
        }
        if (request.memberId().isBlank()) {
            return "MemberId can't be empty.";
        }
        if (request.groupId().isBlank()) {
            return "GroupId can't be empty.";
        }
        if (isBlank(request.instanceId())) {
            return "InstanceId can't be empty.";
        }
        if (isBlank(request.rackId())) {
            return "RackId can't be empty.";
        }
        String error = switch (request.memberEpoch()) {
            case JOIN -> validateJoin(request);
            case StreamsMember.TEMPORARILY_LEFT -> request.instanceId() == null ? "InstanceId can't be null." : null;
            default ->
                request.memberEpoch() < LEAVE
                        ? "MemberEpoch is " + request.memberEpoch() + ", but must be greater than or equal to -2."
                        : null;
        };
        return error == null ? validateTasks(request) : error;
    }

    private static @Nullable String validateJoin(StreamsGroupHeartbeatRequestData request) {
        if (request.rebalanceTimeoutMs() == -1) {
            return "RebalanceTimeoutMs must be provided in first request.";
        }
        String tasks = isSetAndEmpty(request.activeTasks())
                ? isSetAndEmpty(request.standbyTasks())
                        ? isSetAndEmpty(request.warmupTasks()) ? null : "WarmupTasks"
                        : "StandbyTasks"
                : "ActiveTasks";
        if (tasks != null) {
            return tasks + " must be empty when (re-)joining.";
        }
        return request.topology() == null ? "Topology must be non-null when (re-)joining." : null;
    }

    private static boolean isSetAndEmpty(@Nullable List<?> tasks) {
        return tasks != null && tasks.isEmpty();
    }

    private static @Nullable String validateTasks(StreamsGroupHeartbeatRequestData request) {
        boolean isAnyNull =
                request.activeTasks() == null || request.standbyTasks() == null || request.warmupTasks() == null;
        boolean areAllNull =
                request.activeTasks() == null && request.standbyTasks() == null && request.warmupTasks() == null;
        if (isAnyNull && !areAllNull) {
            return "ActiveTasks, StandbyTasks and WarmupTasks must be set together.";
        }
        return request.memberEpoch() != JOIN && request.topology() != null
                ? "Topology can only be provided when (re-)joining."
                : null;
    }

    private static boolean isBlank(@Nullable String text) {
        return text != null && text.isBlank();
    }
}
