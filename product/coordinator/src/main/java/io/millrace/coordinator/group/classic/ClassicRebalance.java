package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.Timer;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.JoinTimeout;
import io.millrace.coordinator.group.GroupShardCommand.SessionTimeout;
import io.millrace.coordinator.group.GroupShardCommand.SyncTimeout;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupMembers;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.ClassicGroupState.CompletingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.Empty;
import io.millrace.coordinator.group.state.ClassicGroupState.InitialDelay;
import io.millrace.coordinator.group.state.ClassicGroupState.PreparingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.Stable;
import io.millrace.coordinator.group.state.PendingSync;
import io.millrace.coordinator.record.ImmutableBytes;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * Moves a classic group from one generation to the next, and removes members that time out.
 *
 * <pre>
 * Empty, Stable, CompletingRebalance
 *   -> PreparingRebalance    a member joins, leaves or times out; the group waits for JoinGroup of all members
 * PreparingRebalance
 *   -> CompletingRebalance   all members have joined or the deadline has passed; the next generation starts
 *   -> Empty                 no member has joined
 * CompletingRebalance
 *   -> Stable                the leader has sent the assignment, see {@link SyncGroup}
 * </pre>
 */
public record ClassicRebalance(GroupConfig config) {

    /** Starts the join phase, or completes the current one if all members have joined. */
    void prepareOrComplete(ClassicGroupUpdate update) {
        if (update.group().canRebalance()) {
            prepare(update);
        } else {
            completeIfAllJoined(update);
        }
    }

    /** Starts the join phase. */
    public void prepare(ClassicGroupUpdate update) {
        if (update.group().state() instanceof CompletingRebalance) {
            cancelAssignments(update);
        }
        if (update.group().isEmpty()) {
            int delayMs = config.initialRebalanceDelayMs();
            int remainingMs = Math.max(update.group().members().rebalanceTimeoutMs() - delayMs, 0);
            startInitialDelay(update, new InitialDelay(delayMs, remainingMs, false));
        } else {
            waitForMembers(update);
            if (update.group().members().haveAllJoined()) {
                complete(update);
            }
        }
    }

    /** Tells the members that wait for an assignment to join again. */
    private static void cancelAssignments(ClassicGroupUpdate update) {
        update.replaceGroup(update.group().withMembers(update.group().members().map(member -> {
            ClassicGroupMember unassigned = member.withAssignment(ImmutableBytes.EMPTY);
            if (member.pendingSync() == null) {
                return unassigned;
            }
            update.reply(member.pendingSync(), ClassicGroupResponses.syncError(Errors.REBALANCE_IN_PROGRESS));
            return update.renewSession(unassigned.withPendingSync(null));
        })));
    }

    private static void startInitialDelay(ClassicGroupUpdate update, InitialDelay delay) {
        long deadlineMs = update.nowMs() + delay.delayMs();
        PreparingRebalance next = new PreparingRebalance(delay, deadlineMs);
        ClassicGroup group = update.group();
        update.replaceGroup(group.isEmpty() ? group.transitionTo(next, update.wallMs()) : group.withStateDetails(next));
        update.schedule(deadlineMs, new JoinTimeout(group.groupId()));
    }

    private static void waitForMembers(ClassicGroupUpdate update) {
        ClassicGroup group = update.group();
        long deadlineMs = update.nowMs() + group.members().rebalanceTimeoutMs();
        update.replaceGroup(group.transitionTo(new PreparingRebalance(null, deadlineMs), update.wallMs()));
        update.schedule(deadlineMs, new JoinTimeout(group.groupId()));
    }

    /** Completes the join phase if all members have joined. The initial delay always lasts until its deadline. */
    void completeIfAllJoined(ClassicGroupUpdate update) {
        if (update.group().state() instanceof PreparingRebalance preparing
                && preparing.initialDelay() == null
                && update.group().members().haveAllJoined()) {
            complete(update);
        }
    }

    /** Completes the join phase if its deadline has passed, or extends the initial delay. */
    public void onJoinTimeout(ClassicGroupUpdate update) {
        if (!(update.group().state() instanceof PreparingRebalance preparing)) {
            return;
        }
        InitialDelay delay = preparing.initialDelay();
        if (preparing.deadlineMs() > update.nowMs()) {
            update.schedule(
                    preparing.deadlineMs(), new JoinTimeout(update.group().groupId()));
        } else if (delay != null && delay.hasNewMember() && delay.remainingMs() > 0) {
            int delayMs = Math.min(config.initialRebalanceDelayMs(), delay.remainingMs());
            int remainingMs = Math.max(delay.remainingMs() - delay.delayMs(), 0);
            startInitialDelay(update, new InitialDelay(delayMs, remainingMs, false));
        } else {
            complete(update);
        }
    }

    /**
     * Ends the join phase. Removes members that have not joined, except static ones, as long as at least one member has
     * joined.
     */
    private void complete(ClassicGroupUpdate update) {
        for (ClassicGroupMember member : List.copyOf(update.group().members().all())) {
            if (!member.isJoining() && !member.isStatic()) {
                update.replaceGroup(update.group().remove(member));
            }
        }
        update.replaceGroup(update.group().electJoinedLeader());
        ClassicGroup group = update.group();
        if (group.members().isEmpty()) {
            update.replaceGroup(group.nextGeneration(new Empty(), update.wallMs()));
            update.appendGroup();
        } else if (!group.hasLeaderJoined()) {
            waitForMembers(update);
        } else {
            startGeneration(update);
        }
    }

    /** Answers the pending JoinGroup requests. The members then send SyncGroup. */
    private static void startGeneration(ClassicGroupUpdate update) {
        ClassicGroup group = update.group();
        long deadlineMs = update.nowMs() + group.members().rebalanceTimeoutMs();
        PendingSync pendingSync = PendingSync.of(group.members().byId().keySet(), deadlineMs);
        ClassicGroup next = group.nextGeneration(new CompletingRebalance(pendingSync), update.wallMs());
        update.replaceGroup(next.withMembers(next.members().map(member -> {
            if (member.pendingJoin() != null) {
                update.reply(member.pendingJoin(), ClassicGroupResponses.joined(next, member.memberId()));
            }
            return update.renewSession(member.withoutPendingJoin());
        })));
        update.schedule(deadlineMs, new SyncTimeout(group.groupId()));
    }

    /**
     * Rebalances after the leader's assignment was too large for the log. The members that wait for it get the same
     * error as the leader.
     *
     * @param generation generation of the assignment; nothing happens if the group has moved on
     */
    public void onAssignmentTooLarge(ClassicGroupUpdate update, int generation) {
        if (!(update.group().state() instanceof CompletingRebalance)
                || update.group().generation() != generation) {
            return;
        }
        update.replaceGroup(update.group().withMembers(update.group().members().map(member -> {
            if (member.pendingSync() == null) {
                return member;
            }
            update.reply(member.pendingSync(), ClassicGroupResponses.syncError(Errors.UNKNOWN_SERVER_ERROR));
            return update.renewSession(member.withPendingSync(null));
        })));
        prepare(update);
    }

    /** Removes members that have not sent SyncGroup in time, and rebalances. */
    public void onSyncTimeout(ClassicGroupUpdate update) {
        PendingSync pendingSync = update.group().pendingSync();
        if (pendingSync.memberIds().isEmpty()) {
            return;
        }
        if (pendingSync.deadlineMs() > update.nowMs()) {
            update.schedule(
                    pendingSync.deadlineMs(), new SyncTimeout(update.group().groupId()));
            return;
        }
        pendingSync.memberIds().forEach(memberId -> remove(update, memberId));
        prepare(update);
    }

    /** Removes a member, or a pending member ID, if its session has expired. */
    public void onSessionTimeout(ClassicGroupUpdate update, String memberId) {
        ClassicGroupMembers members = update.group().members();
        Long pendingDeadlineMs = members.pendingMembers().get(memberId);
        ClassicGroupMember member = members.get(memberId);
        if (pendingDeadlineMs != null) {
            expirePendingMember(update, memberId, pendingDeadlineMs);
        } else if (member != null && !member.isSessionSuspended()) {
            expireMember(update, member);
        }
    }

    private void expirePendingMember(ClassicGroupUpdate update, String memberId, long deadlineMs) {
        if (deadlineMs > update.nowMs()) {
            update.schedule(deadlineMs, new SessionTimeout(update.group().groupId(), memberId));
        } else {
            update.replaceGroup(
                    update.group().withMembers(update.group().members().withoutPending(memberId)));
            completeIfAllJoined(update);
        }
    }

    private void expireMember(ClassicGroupUpdate update, ClassicGroupMember member) {
        if (member.sessionDeadlineMs() > update.nowMs()) {
            update.schedule(
                    member.sessionDeadlineMs(),
                    new SessionTimeout(update.group().groupId(), member.memberId()));
            return;
        }
        remove(update, member.memberId());
        ClassicGroupState state = update.group().state();
        if (state instanceof Stable || state instanceof CompletingRebalance) {
            prepareOrComplete(update);
        } else if (state instanceof PreparingRebalance
                && update.group().members().haveAllJoined()) {
            complete(update);
        }
    }

    /** Removes a member. Its pending requests get UNKNOWN_MEMBER_ID, so that the client joins again as a new member. */
    static void remove(ClassicGroupUpdate update, String memberId) {
        ClassicGroupMember member = update.group().members().get(memberId);
        if (member == null) {
            return;
        }
        if (member.pendingJoin() != null) {
            update.reply(
                    member.pendingJoin(),
                    ClassicGroupResponses.joinError(ClassicGroupResponses.NO_MEMBER_ID, Errors.UNKNOWN_MEMBER_ID));
        }
        if (member.pendingSync() != null) {
            update.reply(member.pendingSync(), ClassicGroupResponses.syncError(Errors.UNKNOWN_MEMBER_ID));
        }
        update.replaceGroup(update.group().withoutPendingSync(memberId).remove(member));
    }

    /**
     * Starts the sessions of a group that was loaded from the log. Also starts a rebalance if the group has no leader,
     * because it was a consumer group before, or if it is larger than {@code group.max.size}.
     */
    public void onLoaded(ClassicGroupUpdate update) {
        update.replaceGroup(update.group().withMembers(update.group().members().map(update::renewSession)));
        ClassicGroup group = update.group();
        boolean hasNoLeader = !group.members().isEmpty() && group.leader() == null;
        if (hasNoLeader || group.members().size() > config.maxSize()) {
            prepareOrComplete(update);
        }
    }

    /** All timers that the current state of the group needs. */
    public static List<Timer<GroupShardCommand>> timers(ClassicGroup group) {
        List<Timer<GroupShardCommand>> timers = new ArrayList<>();
        String groupId = group.groupId();
        group.members()
                .all()
                .forEach(member -> timers.add(
                        new Timer<>(member.sessionDeadlineMs(), new SessionTimeout(groupId, member.memberId()))));
        group.members()
                .pendingMembers()
                .forEach((memberId, deadlineMs) ->
                        timers.add(new Timer<>(deadlineMs, new SessionTimeout(groupId, memberId))));
        if (group.state() instanceof PreparingRebalance preparing) {
            timers.add(new Timer<>(preparing.deadlineMs(), new JoinTimeout(groupId)));
        }
        if (!group.pendingSync().memberIds().isEmpty()) {
            timers.add(new Timer<>(group.pendingSync().deadlineMs(), new SyncTimeout(groupId)));
        }
        return timers;
    }
}
