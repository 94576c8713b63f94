package io.millrace.coordinator.group;

import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.streams.StreamsHeartbeat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Status;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A member of a streams group that runs exactly the tasks that the coordinator gives it. */
final class SimulatedStreamsMember {
    static final int REBALANCE_TIMEOUT_MS = 20_000;
    private static final GroupClient CLIENT = new GroupClient((short) 1, "client", "/host");

    private final SimulatedWorld world;
    private final GroupCoordinator groups;
    private final String memberId;
    private final String processId;
    private final @Nullable String instanceId;
    private int epoch;
    private Set<String> active = new TreeSet<>();
    private Set<String> standby = new TreeSet<>();
    private @Nullable StreamsHeartbeat last;

    SimulatedStreamsMember(
            SimulatedWorld world,
            GroupCoordinator groups,
            String memberId,
            String processId,
            @Nullable String instanceId) {
        this.world = world;
        this.groups = groups;
        this.memberId = memberId;
        this.processId = processId;
        this.instanceId = instanceId;
    }

    /** Reads topic {@code in}, and writes a repartition topic for a second subtopology with state. */
    static Topology wordCount() {
        return new Topology()
                .setEpoch(0)
                .setSubtopologies(List.of(
                        new Subtopology()
                                .setSubtopologyId("0")
                                .setSourceTopics(List.of("in"))
                                .setRepartitionSinkTopics(List.of("app-repartition")),
                        new Subtopology()
                                .setSubtopologyId("1")
                                .setRepartitionSourceTopics(List.of(topic("app-repartition")))
                                .setStateChangelogTopics(List.of(topic("app-changelog")))));
    }

    static StreamsGroupHeartbeatRequestData.TopicInfo topic(String name) {
        return new StreamsGroupHeartbeatRequestData.TopicInfo().setName(name);
    }

    StreamsGroupHeartbeatRequestData request(int memberEpoch) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId("app")
                .setMemberId(memberId)
                .setInstanceId(instanceId)
                .setMemberEpoch(memberEpoch);
    }

    SimulatedStreamsMember join() {
        return join(wordCount());
    }

    SimulatedStreamsMember join(Topology topology) {
        active.clear();
        standby.clear();
        return send(request(0)
                .setProcessId(processId)
                .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .setTopology(topology)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of()));
    }

    /** Reports all tasks that the member runs. */
    SimulatedStreamsMember heartbeat() {
        return send(request(epoch)
                .setActiveTasks(reported(active))
                .setStandbyTasks(reported(standby))
                .setWarmupTasks(List.of()));
    }

    /** Does not say which tasks the member runs, as while it still stops some of them. */
    SimulatedStreamsMember heartbeatWithoutTasks() {
        return send(request(epoch));
    }

    /** Sends a heartbeat whose response does not arrive. */
    void heartbeatWithoutResponse() {
        var _ = groups.streamsGroupHeartbeat(
                CLIENT,
                request(epoch)
                        .setActiveTasks(reported(active))
                        .setStandbyTasks(reported(standby))
                        .setWarmupTasks(List.of()));
        world.settle();
    }

    SimulatedStreamsMember leave(int memberEpoch) {
        return send(request(memberEpoch));
    }

    SimulatedStreamsMember send(StreamsGroupHeartbeatRequestData request) {
        var response = groups.streamsGroupHeartbeat(CLIENT, request);
        world.settle();
        last = response.join();
        StreamsGroupHeartbeatResponseData data = last.response();
        if (isFenced()) {
            active.clear();
            standby.clear();
        } else if (data.errorCode() == Errors.NONE.code()) {
            epoch = data.memberEpoch();
            if (data.activeTasks() != null) {
                active = names(data.activeTasks());
                standby = names(Objects.requireNonNull(data.standbyTasks()));
            }
        }
        return this;
    }

    private static Set<String> names(List<TaskIds> tasks) {
        Set<String> names = new TreeSet<>();
        tasks.forEach(ids -> ids.partitions().forEach(partition -> names.add(ids.subtopologyId() + "_" + partition)));
        return names;
    }

    private static List<StreamsGroupHeartbeatRequestData.TaskIds> reported(Set<String> tasks) {
        return tasks.stream()
                .map(name -> new StreamsGroupHeartbeatRequestData.TaskIds()
                        .setSubtopologyId(name.substring(0, 1))
                        .setPartitions(List.of(Integer.parseInt(name.substring(2)))))
                .toList();
    }

    StreamsHeartbeat last() {
        return Objects.requireNonNull(last);
    }

    /** Whether the member must rejoin, without tasks. */
    boolean isFenced() {
        return error() == Errors.FENCED_MEMBER_EPOCH || error() == Errors.UNKNOWN_MEMBER_ID;
    }

    Errors error() {
        return Errors.forCode(last().response().errorCode());
    }

    List<Byte> statuses() {
        return last().response().status().stream().map(Status::statusCode).toList();
    }

    String memberId() {
        return memberId;
    }

    int epoch() {
        return epoch;
    }

    /** Names such as {@code 1_0} for partition 0 of subtopology 1. */
    Set<String> active() {
        return active;
    }

    Set<String> standby() {
        return standby;
    }
}
