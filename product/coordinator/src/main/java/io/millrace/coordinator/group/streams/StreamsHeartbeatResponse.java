package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.MemberState;
import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTasks;
import io.millrace.coordinator.group.record.StreamsTopology;
import io.millrace.coordinator.group.streams.StreamsGroupState.Signals;
import io.millrace.coordinator.group.streams.TopologyCheck.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/** Tells a member its tasks, and what keeps the application from running. */
final class StreamsHeartbeatResponse {
    /** Version 0 clients do not know the status for missing client tags. */
    private static final int FIRST_VERSION_WITH_TAG_STATUS = 1;

    /** The interval in which members ask again while they wait for tasks. */
    private static final int WAITING_INTERVAL_MS = 1_000;

    private StreamsHeartbeatResponse() {}

    /** @param includesTasks whether the member may not know its tasks */
    static StreamsHeartbeat of(
            StreamsGroupUpdate update, StreamsGroupHeartbeatRequestData request, short version, boolean includesTasks) {
        StreamsGroupConfig config = update.config();
        StreamsGroupState group = update.group();
        StreamsMember member = update.member(request.memberId());
        int intervalMs = config.heartbeatIntervalMs().of(update.image(), group.groupId());
        StreamsGroupHeartbeatResponseData response = new StreamsGroupHeartbeatResponseData()
                .setMemberId(member.memberId())
                .setMemberEpoch(member.epoch())
                .setHeartbeatIntervalMs(
                        isWaiting(update, member) ? Math.min(intervalMs, WAITING_INTERVAL_MS) : intervalMs)
                .setTaskOffsetIntervalMs(config.taskOffsetIntervalMs().of(update.image(), group.groupId()))
                .setAcceptableRecoveryLag(config.acceptableRecoveryLag(update.image(), group.groupId()))
                .setStatus(statuses(update, member, version))
                .setEndpointInformationEpoch(group.signals().endpointEpoch());
        if (includesTasks) {
            StreamsTasks tasks = member.assignment().assigned();
            response.setActiveTasks(taskIds(tasks.active()))
                    .setStandbyTasks(taskIds(tasks.standby()))
                    .setWarmupTasks(taskIds(tasks.warmup()));
        }
        if (request.endpointInformationEpoch() != group.signals().endpointEpoch()) {
            response.setPartitionsByUserEndpoint(UserEndpoints.of(update));
        }
        return new StreamsHeartbeat(response, update.topologyCheck().missing());
    }

    private static boolean isWaiting(StreamsGroupUpdate update, StreamsMember member) {
        return !update.group().isAssigned()
                || !update.topologyCheck().missing().isEmpty()
                || member.assignment().state() == MemberState.UNRELEASED_PARTITIONS;
    }

    private static List<StreamsGroupHeartbeatResponseData.Status> statuses(
            StreamsGroupUpdate update, StreamsMember member, short version) {
        List<StreamsGroupHeartbeatResponseData.Status> statuses = new ArrayList<>();
        StreamsGroupState group = update.group();
        StreamsTopology topology = Objects.requireNonNull(group.topology());
        if (member.metadata().topologyEpoch() < topology.epoch()) {
            statuses.add(status(
                    Status.STALE_TOPOLOGY,
                    "The member has topology epoch " + member.metadata().topologyEpoch() + ", but the group has "
                            + topology.epoch() + "."));
        }
        if (!group.isAssigned()) {
            statuses.add(status(
                    Status.ASSIGNMENT_DELAYED,
                    "The next assignment waits for streams.initial.rebalance.delay.ms or"
                            + " streams.assignment.interval.ms."));
        }
        Problem problem = update.topologyCheck().problem();
        if (problem != null) {
            statuses.add(status(problem.status(), problem.detail()));
        }
        Signals signals = group.signals();
        if (signals.shutdownMember() != null) {
            statuses.add(status(
                    Status.SHUTDOWN_APPLICATION,
                    "Member " + signals.shutdownMember() + " has requested the shutdown of the application."));
        }
        if (version >= FIRST_VERSION_WITH_TAG_STATUS) {
            addMissingTags(update, member, statuses);
        }
        return statuses;
    }

    private static void addMissingTags(
            StreamsGroupUpdate update, StreamsMember member, List<StreamsGroupHeartbeatResponseData.Status> statuses) {
        List<String> missing = update
                .config()
                .rackAwareTags(update.image(), update.group().groupId())
                .stream()
                .filter(tag -> !member.metadata().clientTags().containsKey(tag))
                .toList();
        if (!missing.isEmpty()) {
            statuses.add(status(
                    Status.MISSING_CLIENT_TAGS,
                    "The member lacks client tags that the group spreads standby tasks by: "
                            + String.join(", ", missing) + ". Set client.tag.NAME in its configuration."));
        }
    }

    private static StreamsGroupHeartbeatResponseData.Status status(Status status, String detail) {
        return new StreamsGroupHeartbeatResponseData.Status()
                .setStatusCode(status.code())
                .setStatusDetail(detail);
    }

    private static List<TaskIds> taskIds(Set<StreamsTask> tasks) {
        return StreamsTask.bySubtopology(tasks).entrySet().stream()
                .map(entry -> new TaskIds().setSubtopologyId(entry.getKey()).setPartitions(entry.getValue()))
                .toList();
    }
}
