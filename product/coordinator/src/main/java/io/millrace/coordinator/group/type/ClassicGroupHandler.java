package io.millrace.coordinator.group.type;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.AssignmentTooLarge;
import io.millrace.coordinator.group.GroupShardCommand.Heartbeat;
import io.millrace.coordinator.group.GroupShardCommand.Join;
import io.millrace.coordinator.group.GroupShardCommand.JoinTimeout;
import io.millrace.coordinator.group.GroupShardCommand.Leave;
import io.millrace.coordinator.group.GroupShardCommand.SessionTimeout;
import io.millrace.coordinator.group.GroupShardCommand.Sync;
import io.millrace.coordinator.group.GroupShardCommand.SyncTimeout;
import io.millrace.coordinator.group.classic.ClassicGroupResponses;
import io.millrace.coordinator.group.classic.ClassicGroupUpdate;
import io.millrace.coordinator.group.classic.ClassicRebalance;
import io.millrace.coordinator.group.classic.GroupHeartbeat;
import io.millrace.coordinator.group.classic.JoinGroup;
import io.millrace.coordinator.group.classic.LeaveGroup;
import io.millrace.coordinator.group.classic.SyncGroup;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupResults;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.state.GroupStore;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles requests and timeouts of classic groups, and requests of classic members for groups that do not exist. */
public final class ClassicGroupHandler implements GroupTypeHandler {
    private final GroupStore store;
    private final ClassicRebalance rebalance;
    private final JoinGroup joinGroup;
    private final LeaveGroup leaveGroup;

    public ClassicGroupHandler(GroupStore store, GroupConfig config, ClassicRebalance rebalance) {
        this.store = store;
        this.rebalance = rebalance;
        this.joinGroup = new JoinGroup(config, rebalance);
        this.leaveGroup = new LeaveGroup(rebalance);
    }

    /** Creates the group if it is null. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> join(
            @Nullable ClassicGroup group, Join command, Timestamps now) {
        ClassicGroup current = Objects.requireNonNullElseGet(
                group, () -> ClassicGroup.create(command.request().groupId(), now.wallMs()));
        ClassicGroupUpdate update = new ClassicGroupUpdate(now, current);
        joinGroup.join(update, command, group == null);
        return update.result();
    }

    /** Replaces an empty group of another type by a classic group, unless the request fails. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> joinEmptyGroup(
            Group group, Join command, Timestamps now) {
        CoordinatorResult<GroupShardCommand, GroupShardChange> result = join(null, command, now);
        return result.changes().isEmpty()
                ? result
                : GroupResults.prepend(GroupResults.logged(group.tombstones()), result);
    }

    public CoordinatorResult<GroupShardCommand, GroupShardChange> sync(
            @Nullable ClassicGroup group, Sync command, Timestamps now) {
        return group == null
                ? GroupResults.reply(command.replyHandle(), ClassicGroupResponses.syncError(Errors.UNKNOWN_MEMBER_ID))
                : update(group, now, update -> SyncGroup.sync(update, command));
    }

    public CoordinatorResult<GroupShardCommand, GroupShardChange> heartbeat(
            @Nullable ClassicGroup group, Heartbeat command, Timestamps now) {
        return group == null
                ? GroupResults.reply(command.replyHandle(), ClassicGroupResponses.heartbeat(Errors.UNKNOWN_MEMBER_ID))
                : update(group, now, update -> GroupHeartbeat.heartbeat(update, command));
    }

    public CoordinatorResult<GroupShardCommand, GroupShardChange> leave(
            @Nullable ClassicGroup group, Leave command, Timestamps now) {
        return group == null
                ? GroupResults.reply(
                        command.replyHandle(), LeaveGroup.response(command, member -> Errors.UNKNOWN_MEMBER_ID))
                : update(group, now, update -> leaveGroup.leave(update, command));
    }

    public CoordinatorResult<GroupShardCommand, GroupShardChange> onSessionTimeout(
            SessionTimeout timeout, Timestamps now) {
        return update(timeout.groupId(), now, update -> rebalance.onSessionTimeout(update, timeout.memberId()));
    }

    public CoordinatorResult<GroupShardCommand, GroupShardChange> onJoinTimeout(JoinTimeout timeout, Timestamps now) {
        return update(timeout.groupId(), now, rebalance::onJoinTimeout);
    }

    public CoordinatorResult<GroupShardCommand, GroupShardChange> onSyncTimeout(SyncTimeout timeout, Timestamps now) {
        return update(timeout.groupId(), now, rebalance::onSyncTimeout);
    }

    public CoordinatorResult<GroupShardCommand, GroupShardChange> onAssignmentTooLarge(
            AssignmentTooLarge event, Timestamps now) {
        return update(event.groupId(), now, update -> rebalance.onAssignmentTooLarge(update, event.generation()));
    }

    /** Does nothing if the group was deleted or has another type now. */
    private CoordinatorResult<GroupShardCommand, GroupShardChange> update(
            String groupId, Timestamps now, Consumer<ClassicGroupUpdate> action) {
        return store.group(groupId) instanceof ClassicGroup group ? update(group, now, action) : GroupResults.NONE;
    }

    private static CoordinatorResult<GroupShardCommand, GroupShardChange> update(
            ClassicGroup group, Timestamps now, Consumer<ClassicGroupUpdate> action) {
        ClassicGroupUpdate update = new ClassicGroupUpdate(now, group);
        action.accept(update);
        return update.result();
    }

    @Override
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onLoaded(Timestamps now) {
        return GroupResults.merge(store.groups(ClassicGroup.class).stream()
                .map(group -> update(group, now, rebalance::onLoaded))
                .toList());
    }

    /** Classic groups need not react, because their members watch the topics. */
    @Override
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onTopicsChanged(List<String> topics, Timestamps now) {
        return GroupResults.NONE;
    }

    @Override
    public List<Timer<GroupShardCommand>> timers() {
        return store.groups(ClassicGroup.class).stream()
                .flatMap(group -> ClassicRebalance.timers(group).stream())
                .toList();
    }
}
