package io.millrace.coordinator.group.type;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.ConsumerGroupCheck;
import io.millrace.coordinator.group.GroupShardCommand.ConsumerHeartbeat;
import io.millrace.coordinator.group.GroupShardCommand.Heartbeat;
import io.millrace.coordinator.group.GroupShardCommand.Join;
import io.millrace.coordinator.group.GroupShardCommand.Leave;
import io.millrace.coordinator.group.GroupShardCommand.Sync;
import io.millrace.coordinator.group.classic.ClassicGroupResponses;
import io.millrace.coordinator.group.classic.LeaveGroup;
import io.millrace.coordinator.group.consumer.ConsumerGroupDescribe;
import io.millrace.coordinator.group.consumer.ConsumerGroupHeartbeat;
import io.millrace.coordinator.group.consumer.ConsumerGroupState;
import io.millrace.coordinator.group.consumer.ConsumerGroupTimers;
import io.millrace.coordinator.group.consumer.ConsumerGroupUpdate;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.consumer.MemberRemoval;
import io.millrace.coordinator.group.consumer.RequestRejection;
import io.millrace.coordinator.group.consumer.ScheduledCheck;
import io.millrace.coordinator.group.consumer.upgrade.ClassicProtocolMember;
import io.millrace.coordinator.group.consumer.upgrade.ClassicProtocolRequests;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupResults;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.state.GroupStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests and scheduled checks of consumer groups (KIP-848), including requests of members that use the
 * classic protocol. {@link ProtocolMigration} converts groups from one type to the other.
 */
public record ConsumerGroupHandler(GroupStore store, GroupContextSource contextSource, ProtocolMigration migration)
        implements GroupTypeHandler {
    private static final int JOIN = 0;

    private ConsumerGroupUpdate newUpdate(ConsumerGroupState group, Timestamps now) {
        return new ConsumerGroupUpdate(now, contextSource.current(), group);
    }

    /** Serves ConsumerGroupHeartbeat. A member that joins creates the group, or converts a classic group. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> heartbeat(ConsumerHeartbeat command, Timestamps now) {
        ConsumerGroupHeartbeatRequestData request = command.request();
        Group group = store.group(request.groupId());
        List<GroupShardChange> changes = new ArrayList<>();
        List<Reply<?>> replies = new ArrayList<>();
        ConsumerGroupUpdate update;
        if (group instanceof ConsumerGroup consumerGroup) {
            update = newUpdate(consumerGroup.state(), now);
        } else {
            boolean canJoin = group == null || group instanceof ClassicGroup;
            RequestRejection rejection = canJoin && request.memberEpoch() == JOIN
                    ? ProtocolMigration.validateUpgrade(
                            group, contextSource.current().config())
                    : notFound(request.groupId(), group, request.memberEpoch() > JOIN ? "Consumer group" : "Group");
            if (rejection != null && canJoin && request.memberEpoch() > JOIN) {
                rejection = rejection.withRejoin();
            }
            if (rejection != null) {
                return GroupResults.reply(command.replyHandle(), rejection.toHeartbeatResponse());
            }
            update = newUpdate(ConsumerGroupState.create(request.groupId()), now);
            ProtocolMigration.upgrade(group, update, changes, replies);
        }
        ConsumerGroupHeartbeatResponseData response = ConsumerGroupHeartbeat.heartbeat(
                update,
                request,
                command.client().clientId(),
                command.client().clientHost(),
                command.client().visibleTopics());
        if (response.errorCode() != Errors.NONE.code()) {
            return GroupResults.reply(command.replyHandle(), response);
        }
        replies.add(new Reply<>(command.replyHandle(), response));
        return result(update, now, changes, replies);
    }

    /** @param kind how Kafka's error message calls a group that does not exist */
    private static RequestRejection notFound(String groupId, @Nullable Group group, String kind) {
        String message =
                group == null ? kind + " " + groupId + " not found." : "Group " + groupId + " is not a consumer group.";
        return new RequestRejection(Errors.GROUP_ID_NOT_FOUND, message);
    }

    /** Serves ConsumerGroupDescribe for one group. */
    public DescribedGroup describe(String groupId) {
        Group group = store.group(groupId);
        if (group instanceof ConsumerGroup consumerGroup) {
            return ConsumerGroupDescribe.describe(consumerGroup.state(), contextSource.current());
        }
        RequestRejection rejection = notFound(groupId, group, "Group");
        return new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(rejection.error().code())
                .setErrorMessage(rejection.message());
    }

    /** Serves JoinGroup of a classic member. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> join(
            ConsumerGroup group, Join command, Timestamps now) {
        ConsumerGroupUpdate update = newUpdate(group.state(), now);
        ClassicProtocolMember member = ProtocolMigration.member(command);
        JoinGroupRequestData request = command.request();
        if (ClassicProtocolRequests.isFenced(update.group(), request.memberId(), request.groupInstanceId())) {
            return GroupResults.reply(
                    command.replyHandle(),
                    ClassicGroupResponses.joinError(member.memberId(), Errors.FENCED_INSTANCE_ID));
        }
        boolean requiresMemberId = request.memberId().isEmpty()
                && request.groupInstanceId() == null
                && JoinGroupRequest.requiresKnownMemberId(command.client().apiVersion());
        if (requiresMemberId
                && ClassicProtocolRequests.validateJoin(update, member, request.protocolType()) == Errors.NONE) {
            return GroupResults.reply(
                    command.replyHandle(),
                    ClassicGroupResponses.joinError(member.memberId(), Errors.MEMBER_ID_REQUIRED));
        }
        JoinGroupResponseData response = ClassicProtocolRequests.join(update, member, request.protocolType());
        return result(update, now, command.replyHandle(), response);
    }

    /** Serves SyncGroup of a classic member. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> sync(
            ConsumerGroup group, Sync command, Timestamps now) {
        ConsumerGroupUpdate update = newUpdate(group.state(), now);
        SyncGroupResponseData response = ClassicProtocolRequests.sync(update, command.request());
        return result(update, now, command.replyHandle(), response);
    }

    /** Serves Heartbeat of a classic member. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> heartbeat(
            ConsumerGroup group, Heartbeat command, Timestamps now) {
        ConsumerGroupUpdate update = newUpdate(group.state(), now);
        Errors error = ClassicProtocolRequests.heartbeat(update, command.request());
        return result(update, now, command.replyHandle(), ClassicGroupResponses.heartbeat(error));
    }

    /** Serves LeaveGroup, of classic members or of an administrator who removes members of either protocol. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> leave(
            ConsumerGroup group, Leave command, Timestamps now) {
        ConsumerGroupUpdate update = newUpdate(group.state(), now);
        LeaveGroupResponseData response = LeaveGroup.response(
                command, member -> MemberRemoval.leave(update, member.memberId(), member.groupInstanceId()));
        return result(update, now, command.replyHandle(), response);
    }

    /** Runs a scheduled check. Does nothing if the group was deleted or has another type now. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onCheck(ConsumerGroupCheck command, Timestamps now) {
        return store.group(command.groupId()) instanceof ConsumerGroup group
                ? update(group, now, update -> ConsumerGroupTimers.run(update, command.check()))
                : GroupResults.NONE;
    }

    private CoordinatorResult<GroupShardCommand, GroupShardChange> update(
            ConsumerGroup group, Timestamps now, Consumer<ConsumerGroupUpdate> action) {
        ConsumerGroupUpdate update = newUpdate(group.state(), now);
        action.accept(update);
        return update.isChanged() ? result(update, now, List.of(), List.of()) : GroupResults.NONE;
    }

    private <T> CoordinatorResult<GroupShardCommand, GroupShardChange> result(
            ConsumerGroupUpdate update, Timestamps now, ReplyHandle<T> replyHandle, T response) {
        return result(update, now, List.of(), List.of(new Reply<>(replyHandle, response)));
    }

    /**
     * The result of an update. Converts the group to a classic one if the update has removed its last member with the
     * consumer protocol.
     */
    private CoordinatorResult<GroupShardCommand, GroupShardChange> result(
            ConsumerGroupUpdate update,
            Timestamps now,
            List<GroupShardChange> previousChanges,
            List<Reply<?>> replies) {
        List<GroupShardChange> changes = new ArrayList<>(previousChanges);
        if (migration.mustDowngrade(update)) {
            return migration.downgrade(update, now, changes, replies);
        }
        changes.addAll(GroupResults.logged(update.records()));
        changes.add(new GroupShardChange.InMemory(new ConsumerGroup(update.group())));
        return new CoordinatorResult<>(changes, replies, timers(update.groupId(), update.timers()), false);
    }

    private static List<Timer<GroupShardCommand>> timers(String groupId, List<Timer<ScheduledCheck>> checks) {
        return checks.stream()
                .map(check ->
                        new Timer<GroupShardCommand>(check.atMs(), new ConsumerGroupCheck(groupId, check.command())))
                .toList();
    }

    /**
     * Schedules a check in each group that the change affects. The groups do not change here, because then the records
     * of all groups would be one result, and too many records for one group would fail all of them.
     */
    @Override
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onTopicsChanged(List<String> topics, Timestamps now) {
        ScheduledCheck check = new ScheduledCheck.TopicsChanged(topics);
        List<Timer<GroupShardCommand>> timers = new ArrayList<>();
        for (ConsumerGroup group : store.groups(ConsumerGroup.class)) {
            ConsumerGroupUpdate update = newUpdate(group.state(), now);
            ConsumerGroupTimers.run(update, check);
            if (update.isChanged()) {
                timers.add(new Timer<>(now.steadyMs(), new ConsumerGroupCheck(group.groupId(), check)));
            }
        }
        return new CoordinatorResult<>(List.of(), List.of(), timers, true);
    }

    @Override
    public CoordinatorResult<GroupShardCommand, GroupShardChange> onLoaded(Timestamps now) {
        return GroupResults.merge(store.groups(ConsumerGroup.class).stream()
                .map(group -> update(group, now, ConsumerGroupTimers::start))
                .toList());
    }

    @Override
    public List<Timer<GroupShardCommand>> timers() {
        return store.groups(ConsumerGroup.class).stream()
                .flatMap(group -> timers(group.groupId(), ConsumerGroupTimers.timers(group.state())).stream())
                .toList();
    }
}
