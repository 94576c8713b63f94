package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Collects what one command changes in a consumer group: the records to append and the checks to schedule.
 * {@link #group()} is the group as it will be after these records. An update is used within one call of {@code decide}
 * and does not change the state of the shard.
 */
public final class ConsumerGroupUpdate {
    private final Timestamps now;
    private final GroupContext context;
    private final ClusterTopics topics;
    private final List<ConsumerGroupRecord> records = new ArrayList<>();
    private final List<Timer<ScheduledCheck>> timers = new ArrayList<>();
    private final int initialGroupEpoch;
    private ConsumerGroupState group;
    private boolean isChanged;

    public ConsumerGroupUpdate(Timestamps now, GroupContext context, ConsumerGroupState group) {
        this.now = now;
        this.context = context;
        this.topics = context.topics();
        this.group = group;
        this.initialGroupEpoch = group.epochs().groupEpoch();
    }

    /** The group with all changes of this update so far. */
    public ConsumerGroupState group() {
        return group;
    }

    public String groupId() {
        return group.groupId();
    }

    /** The member with this ID, which must exist. */
    public ConsumerMember member(String memberId) {
        return Objects.requireNonNull(group.members().get(memberId));
    }

    public List<ConsumerGroupRecord> records() {
        return records;
    }

    public List<Timer<ScheduledCheck>> timers() {
        return timers;
    }

    /** Whether the update has any effect, including checks that are only scheduled. */
    public boolean isChanged() {
        return isChanged;
    }

    /** Whether this update needed no new assignment, and each member owns exactly its target assignment. */
    public boolean isStable() {
        return group.epochs().groupEpoch() == initialGroupEpoch && group.isReconciled();
    }

    public int highestMemberEpoch() {
        return group.members().values().stream().mapToInt(ConsumerMember::epoch).reduce(0, Math::max);
    }

    /** Wall-clock time, for timestamps in records. */
    long wallMs() {
        return now.wallMs();
    }

    public GroupContext context() {
        return context;
    }

    public ClusterTopics topics() {
        return topics;
    }

    private void replaceGroup(ConsumerGroupState next) {
        group = next;
        isChanged = true;
    }

    /** Adds a record and applies it to {@link #group()}. */
    public void append(ConsumerGroupRecord record) {
        records.add(record);
        replaceGroup(group.replay(record));
    }

    /** Restarts the session timeout of a member. */
    public void renewSession(ConsumerMember member) {
        var classic = member.metadata().classic();
        int timeoutMs = classic == null ? context.sessionTimeoutMs(groupId()) : classic.sessionTimeoutMs();
        long deadlineMs = now.steadyMs() + timeoutMs;
        replaceGroup(group.withDeadlines(member.withSessionDeadline(deadlineMs)));
        schedule(deadlineMs, new ScheduledCheck.SessionTimeout(member.memberId()));
    }

    /** Starts the rebalance timeout of a member, within which it must revoke partitions or rejoin. */
    public void startRebalanceTimeout(ConsumerMember member) {
        long deadlineMs = now.steadyMs() + Math.max(0, member.metadata().rebalanceTimeoutMs());
        replaceGroup(group.withDeadlines(member.withRebalanceDeadline(deadlineMs)));
        schedule(deadlineMs, new ScheduledCheck.RebalanceTimeout(member.memberId()));
    }

    public void cancelRebalanceTimeout(ConsumerMember member) {
        if (member.rebalanceDeadlineMs() != ConsumerMember.NO_DEADLINE) {
            replaceGroup(group.withDeadlines(member.withRebalanceDeadline(ConsumerMember.NO_DEADLINE)));
        }
    }

    /** Returns whether the deadline has passed. If it was extended in the meantime, schedules the check again. */
    boolean isExpired(long deadlineMs, ScheduledCheck check) {
        boolean isExpired = deadlineMs <= now.steadyMs();
        if (!isExpired && deadlineMs != ConsumerMember.NO_DEADLINE) {
            schedule(deadlineMs, check);
        }
        return isExpired;
    }

    void scheduleIn(long delayMs, ScheduledCheck check) {
        schedule(now.steadyMs() + delayMs, check);
    }

    private void schedule(long atMs, ScheduledCheck check) {
        timers.add(new Timer<>(atMs, check));
        isChanged = true;
    }
}
