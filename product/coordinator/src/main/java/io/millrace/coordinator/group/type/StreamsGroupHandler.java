package io.millrace.coordinator.group.type;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.StreamsGroupCheckDue;
import io.millrace.coordinator.group.GroupShardCommand.StreamsHeartbeatRequest;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.consumer.RequestRejection;
import io.millrace.coordinator.group.consumer.ScheduledCheck;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupResults;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import io.millrace.coordinator.group.streams.StreamsGroupDescribe;
import io.millrace.coordinator.group.streams.StreamsGroupHeartbeat;
import io.millrace.coordinator.group.streams.StreamsGroupState;
import io.millrace.coordinator.group.streams.StreamsGroupUpdate;
import io.millrace.coordinator.group.streams.StreamsHeartbeat;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles requests and scheduled checks of streams groups (KIP-1071). */
public record StreamsGroupHandler(GroupStore store, GroupContextSource contextSource, StreamsGroupConfig config)
        implements GroupTypeHandler {
    private static final int JOIN = 0;

    /** Serves StreamsGroupHeartbeat. A member that joins creates the group, or converts a classic one without members. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> heartbeat(
            StreamsHeartbeatRequest command, Timestamps now) {
        String groupId = command.request().groupId();
        Group group = store.group(groupId);
        boolean isReplaceable = group == null || (group instanceof ClassicGroup && group.isEmpty());
        if (!(group instanceof StreamsGroup)
                && !(isReplaceable && command.request().memberEpoch() == JOIN)) {
            RequestRejection rejection = notFound(groupId, group);
            boolean rejoins = isReplaceable && command.request().memberEpoch() > JOIN;
            return GroupResults.reply(
                    command.replyHandle(), StreamsHeartbeat.rejected(rejoins ? rejection.withRejoin() : rejection));
        }
        StreamsGroupState state =
                group instanceof StreamsGroup streamsGroup ? streamsGroup.state() : StreamsGroupState.create(groupId);
        StreamsGroupUpdate update = newUpdate(state, now);
        GroupClient client = command.client();
        StreamsHeartbeat heartbeat = StreamsGroupHeartbeat.heartbeat(
                update,
                command.request(),
                new StreamsGroupHeartbeat.Client(client.apiVersion(), client.clientId(), client.clientHost()));
        if (!heartbeat.isSuccess()) {
            return GroupResults.reply(command.replyHandle(), heartbeat);
        }
        CoordinatorResult<GroupShardCommand, GroupShardChange> result =
                result(update, List.of(new Reply<>(command.replyHandle(), heartbeat)));
        return group instanceof ClassicGroup
                ? GroupResults.prepend(GroupResults.logged(group.tombstones()), result)
                : result;
    }

    private StreamsGroupUpdate newUpdate(StreamsGroupState group, Timestamps now) {
        return new StreamsGroupUpdate(now, contextSource.current(), config, group);
    }

    private static RequestRejection notFound(String groupId, @Nullable Group group) {
        return new RequestRejection(
                Errors.GROUP_ID_NOT_FOUND,
                group == null
                        ? "Streams group " + groupId + " not found."
                        : "Group " + groupId + " is not a streams group.");
    }

    /** Serves StreamsGroupDescribe for one group. */
    public DescribedGroup describe(String groupId) {
        Group group = store.group(groupId);
        if (group instanceof StreamsGroup streamsGroup) {
            return StreamsGroupDescribe.describe(
                    streamsGroup.state(), contextSource.image().get());
        }
        RequestRejection rejection = notFound(groupId, group);
        return new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(rejection.error().code())
                .setErrorMessage(rejection.message());
    }

    /** Runs a scheduled check. Does nothing if the group was deleted. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onCheck(
            StreamsGroupCheckDue command, Timestamps now) {
        return store.group(command.groupId()) instanceof StreamsGroup group
                ? update(group, now, update -> update.run(command.check()))
                : GroupResults.NONE;
    }

    private CoordinatorResult<GroupShardCommand, GroupShardChange> update(
            StreamsGroup group, Timestamps now, Consumer<StreamsGroupUpdate> action) {
        StreamsGroupUpdate update = newUpdate(group.state(), now);
        action.accept(update);
        return result(update, List.of());
    }

    private static CoordinatorResult<GroupShardCommand, GroupShardChange> result(
            StreamsGroupUpdate update, List<Reply<?>> replies) {
        List<GroupShardChange> changes = new ArrayList<>(GroupResults.logged(update.records()));
        changes.add(new GroupShardChange.InMemory(new StreamsGroup(update.group())));
        return new CoordinatorResult<>(changes, replies, timers(update.group().groupId(), update.timers()), false);
    }

    private static List<Timer<GroupShardCommand>> timers(String groupId, List<Timer<ScheduledCheck>> checks) {
        return checks.stream()
                .map(check ->
                        new Timer<GroupShardCommand>(check.atMs(), new StreamsGroupCheckDue(groupId, check.command())))
                .toList();
    }

    /** Schedules a check in each group that the change affects, so that a failed append concerns one group only. */
    @Override
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onTopicsChanged(List<String> topics, Timestamps now) {
        List<Timer<GroupShardCommand>> timers = new ArrayList<>();
        for (StreamsGroup group : store.groups(StreamsGroup.class)) {
            Set<String> used = group.state().topics();
            if (topics.stream().anyMatch(used::contains)) {
                timers.add(new Timer<>(
                        now.steadyMs(), new StreamsGroupCheckDue(group.groupId(), new ScheduledCheck.TopicRefresh())));
            }
        }
        return new CoordinatorResult<>(List.of(), List.of(), timers, true);
    }

    @Override
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onLoaded(Timestamps now) {
        return GroupResults.merge(store.groups(StreamsGroup.class).stream()
                .map(group -> update(group, now, StreamsGroupUpdate::start))
                .toList());
    }

    @Override
    public List<Timer<GroupShardCommand>> timers() {
        return store.groups(StreamsGroup.class).stream()
                .flatMap(group -> timers(group.groupId(), StreamsGroupUpdate.timers(group.state())).stream())
                .toList();
    }
}
