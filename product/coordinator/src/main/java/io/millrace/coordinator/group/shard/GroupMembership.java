package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.GroupCheck;
import io.millrace.coordinator.group.GroupShardCommand.JoinTimeout;
import io.millrace.coordinator.group.GroupShardCommand.SessionTimeout;
import io.millrace.coordinator.group.GroupShardCommand.SyncTimeout;
import io.millrace.coordinator.group.consumer.ScheduledCheck;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.StreamsGroup;

/** Looks up members in groups of any type. */
final class GroupMembership {
    private GroupMembership() {}

    static boolean isMember(Group group, String memberId) {
        return switch (group) {
            case ClassicGroup classic -> classic.members().has(memberId);
            case ConsumerGroup consumer -> consumer.state().members().containsKey(memberId);
            case ShareGroup share -> share.state().members().containsKey(memberId);
            case StreamsGroup streams -> streams.state().members().containsKey(memberId);
        };
    }

    /** Whether the member or the group of a timer is gone. */
    static boolean isObsolete(GroupStore store, GroupShardCommand timer) {
        return switch (timer) {
            case SessionTimeout(String group, String member) -> isGone(store, group, member);
            case GroupCheck due
            when due.check() instanceof ScheduledCheck.SessionTimeout(String member) ->
                isGone(store, due.groupId(), member);
            case GroupCheck due
            when due.check() instanceof ScheduledCheck.RebalanceTimeout(String member) ->
                isGone(store, due.groupId(), member);
            case JoinTimeout(String group) -> store.group(group) == null;
            case SyncTimeout(String group) -> store.group(group) == null;
            default -> false;
        };
    }

    private static boolean isGone(GroupStore store, String groupId, String memberId) {
        Group group = store.group(groupId);
        return group == null
                || !(isMember(group, memberId)
                        || (group instanceof ClassicGroup classic
                                && classic.members().isPending(memberId)));
    }
}
