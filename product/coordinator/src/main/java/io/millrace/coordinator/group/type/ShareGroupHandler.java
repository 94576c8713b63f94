package io.millrace.coordinator.group.type;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.ChangeSharePartitions;
import io.millrace.coordinator.group.GroupShardCommand.ShareGroupCheckDue;
import io.millrace.coordinator.group.GroupShardCommand.ShareHeartbeat;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.consumer.RequestRejection;
import io.millrace.coordinator.group.consumer.ScheduledCheck;
import io.millrace.coordinator.group.record.ShareGroupRecord;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.share.ShareGroupDescribe;
import io.millrace.coordinator.group.share.ShareGroupHeartbeat;
import io.millrace.coordinator.group.share.ShareGroupPartitions;
import io.millrace.coordinator.group.share.ShareGroupState;
import io.millrace.coordinator.group.share.ShareGroupUpdate;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupResults;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.coordinator.group.state.ShareGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles requests and scheduled checks of share groups (KIP-932). */
public final class ShareGroupHandler implements GroupTypeHandler {
    private static final int JOIN = 0;

    private final GroupStore store;
    private final GroupContextSource contextSource;
    private final ShareGroupConfig config;

    public ShareGroupHandler(GroupStore store, GroupContextSource contextSource, ShareGroupConfig config) {
        this.store = store;
        this.contextSource = contextSource;
        this.config = config;
    }

    /** Serves ShareGroupHeartbeat. A member that joins creates the group. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> heartbeat(ShareHeartbeat command, Timestamps now) {
        String groupId = command.request().groupId();
        Group group = store.group(groupId);
        if (!(group instanceof ShareGroup)
                && (group != null || command.request().memberEpoch() != JOIN)) {
            RequestRejection rejection = notFound(groupId, group);
            boolean rejoins = group == null && command.request().memberEpoch() > JOIN;
            return GroupResults.reply(
                    command.replyHandle(), ShareGroupHeartbeat.error(rejoins ? rejection.withRejoin() : rejection));
        }
        ShareGroupState state =
                group instanceof ShareGroup shareGroup ? shareGroup.state() : ShareGroupState.create(groupId);
        ShareGroupUpdate update = newUpdate(state, now);
        ShareGroupHeartbeatResponseData response = ShareGroupHeartbeat.heartbeat(
                update,
                command.request(),
                command.client().clientId(),
                command.client().clientHost());
        return response.errorCode() == Errors.NONE.code()
                ? result(update, List.of(new Reply<>(command.replyHandle(), response)))
                : GroupResults.reply(command.replyHandle(), response);
    }

    private ShareGroupUpdate newUpdate(ShareGroupState group, Timestamps now) {
        return new ShareGroupUpdate(now, contextSource.current(), config, group);
    }

    private static RequestRejection notFound(String groupId, @Nullable Group group) {
        return new RequestRejection(
                Errors.GROUP_ID_NOT_FOUND,
                group == null
                        ? "Share group " + groupId + " not found."
                        : "Group " + groupId + " is not a share group.");
    }

    /** Serves ShareGroupDescribe for one group. */
    public DescribedGroup describe(String groupId) {
        Group group = store.group(groupId);
        if (group instanceof ShareGroup shareGroup) {
            return ShareGroupDescribe.describe(
                    shareGroup.state(), contextSource.current().topics());
        }
        RequestRejection rejection = notFound(groupId, group);
        return new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(rejection.error().code())
                .setErrorMessage(rejection.message());
    }

    /** The partitions whose delivery state belongs to the group. */
    public ShareGroupPartitions partitions(String groupId) {
        return store.group(groupId) instanceof ShareGroup group
                ? new ShareGroupPartitions(
                        Errors.NONE, !group.isEmpty(), group.state().statePartitions())
                : ShareGroupPartitions.failed(Errors.GROUP_ID_NOT_FOUND);
    }

    /** Changes which partitions have delivery state, as long as nobody reads them. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> changePartitions(ChangeSharePartitions command) {
        String groupId = command.groupId();
        Group group = store.group(groupId);
        ShareGroupState state = null;
        if (group instanceof ShareGroup known) {
            state = known.state();
        } else if (group == null && !command.added().isEmpty()) {
            state = ShareGroupState.create(groupId);
        }
        if (state == null || (command.needsEmptyGroup() && !state.isEmpty())) {
            return GroupResults.reply(
                    command.replyHandle(),
                    ShareGroupPartitions.failed(state == null ? Errors.GROUP_ID_NOT_FOUND : Errors.NON_EMPTY_GROUP));
        }
        ShareGroupRecord.StatePartitions record = state.changeStatePartitions(command.added(), command.removedTopics());
        return GroupResults.atomic(
                GroupResults.logged(List.of(record)),
                command.replyHandle(),
                new ShareGroupPartitions(Errors.NONE, !state.isEmpty(), Objects.requireNonNull(record.value())));
    }

    /** Runs a scheduled check. Does nothing if the group was deleted. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onCheck(ShareGroupCheckDue command, Timestamps now) {
        return store.group(command.groupId()) instanceof ShareGroup group
                ? update(group, now, update -> update.run(command.check()))
                : GroupResults.NONE;
    }

    private CoordinatorResult<GroupShardCommand, GroupShardChange> update(
            ShareGroup group, Timestamps now, Consumer<ShareGroupUpdate> action) {
        ShareGroupUpdate update = newUpdate(group.state(), now);
        action.accept(update);
        return result(update, List.of());
    }

    private static CoordinatorResult<GroupShardCommand, GroupShardChange> result(
            ShareGroupUpdate update, List<Reply<?>> replies) {
        List<GroupShardChange> changes = new ArrayList<>(GroupResults.logged(update.records()));
        changes.add(new GroupShardChange.InMemory(new ShareGroup(update.group())));
        return new CoordinatorResult<>(changes, replies, timers(update.group().groupId(), update.timers()), false);
    }

    private static List<Timer<GroupShardCommand>> timers(String groupId, List<Timer<ScheduledCheck>> checks) {
        return checks.stream()
                .map(check ->
                        new Timer<GroupShardCommand>(check.atMs(), new ShareGroupCheckDue(groupId, check.command())))
                .toList();
    }

    /** Schedules a check in each group that the change affects, so that a failed append concerns one group only. */
    @Override
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onTopicsChanged(List<String> topics, Timestamps now) {
        List<Timer<GroupShardCommand>> timers = new ArrayList<>();
        for (ShareGroup group : store.groups(ShareGroup.class)) {
            if (topics.stream().anyMatch(group.subscription())) {
                timers.add(new Timer<>(
                        now.steadyMs(), new ShareGroupCheckDue(group.groupId(), new ScheduledCheck.TopicRefresh())));
            }
        }
        return new CoordinatorResult<>(List.of(), List.of(), timers, true);
    }

    @Override
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onLoaded(Timestamps now) {
        return GroupResults.merge(store.groups(ShareGroup.class).stream()
                .map(group -> update(group, now, ShareGroupUpdate::start))
                .toList());
    }

    @Override
    public List<Timer<GroupShardCommand>> timers() {
        return store.groups(ShareGroup.class).stream()
                .flatMap(group -> timers(group.groupId(), ShareGroupUpdate.timers(group.state())).stream())
                .toList();
    }
}
