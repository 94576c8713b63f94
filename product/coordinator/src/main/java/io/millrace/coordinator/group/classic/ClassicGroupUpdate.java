package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.GroupShardChange;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects what one command changes in a classic group: the new state, records to append, replies and timers. An update
 * is used within one call of {@code decide} and does not change the state of the shard.
 */
public final class ClassicGroupUpdate {
    private final Timestamps now;
    private final List<GroupShardChange> changes = new ArrayList<>();
    private final List<Reply<?>> replies = new ArrayList<>();
    private final List<Timer<GroupShardCommand>> timers = new ArrayList<>();
    private ClassicGroup group;
    private boolean isChanged;

    public ClassicGroupUpdate(Timestamps now, ClassicGroup group) {
        this.now = now;
        this.group = group;
    }

    /** Steady-clock time, for deadlines. */
    long nowMs() {
        return now.steadyMs();
    }

    /** Wall-clock time, for timestamps in records. */
    public long wallMs() {
        return now.wallMs();
    }

    /** The group with all changes of this update so far. */
    public ClassicGroup group() {
        return group;
    }

    public void replaceGroup(ClassicGroup next) {
        group = next;
        isChanged = true;
    }

    /** Appends the current state of the group to the log. */
    public void appendGroup() {
        append(group.record());
    }

    public void append(GroupRecord record) {
        changes.add(new GroupShardChange.Logged(record));
    }

    public <T> void reply(ReplyHandle<T> replyHandle, T response) {
        replies.add(new Reply<>(replyHandle, response));
    }

    void schedule(long atMs, GroupShardCommand command) {
        timers.add(new Timer<>(atMs, command));
    }

    /** Restarts the session timeout of a member. Returns the member with its new deadline. */
    public ClassicGroupMember renewSession(ClassicGroupMember member) {
        return renewSession(member, member.sessionTimeoutMs());
    }

    ClassicGroupMember renewSession(ClassicGroupMember member, int timeoutMs) {
        long deadlineMs = nowMs() + timeoutMs;
        schedule(deadlineMs, new GroupShardCommand.SessionTimeout(group.groupId(), member.memberId()));
        return member.withSessionDeadline(deadlineMs);
    }

    public CoordinatorResult<GroupShardCommand, GroupShardChange> result() {
        if (isChanged) {
            changes.add(new GroupShardChange.InMemory(group));
        }
        return new CoordinatorResult<>(changes, replies, timers, true);
    }
}
