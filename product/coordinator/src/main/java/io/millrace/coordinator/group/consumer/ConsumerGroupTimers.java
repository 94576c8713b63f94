package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.Timer;
import io.millrace.coordinator.group.record.MemberState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Runs the scheduled checks of a consumer group: timeouts, due assignments and topic changes. */
public final class ConsumerGroupTimers {
    private static final long TOPIC_REFRESH_DELAY_MS = 100;

    private ConsumerGroupTimers() {}

    /** Runs a check whose time has come. The deadline may have been extended since the check was scheduled. */
    public static void run(ConsumerGroupUpdate update, ScheduledCheck check) {
        switch (check) {
            case ScheduledCheck.SessionTimeout(String memberId) -> {
                ConsumerMember member = update.group().members().get(memberId);
                if (member != null && member.sessionDeadlineMs() == ConsumerMember.NO_DEADLINE) {
                    update.renewSession(member);
                } else if (member != null && update.isExpired(member.sessionDeadlineMs(), check)) {
                    MemberRemoval.remove(update, member);
                }
            }
            case ScheduledCheck.RebalanceTimeout(String memberId) -> {
                ConsumerMember member = update.group().members().get(memberId);
                if (member != null && update.isExpired(member.rebalanceDeadlineMs(), check)) {
                    MemberRemoval.remove(update, member);
                }
            }
            case ScheduledCheck.AssignmentDue due -> TargetAssignments.assignIfDue(update);
            case ScheduledCheck.TopicRefresh refresh -> refreshTopics(update);
            case ScheduledCheck.TopicsChanged(List<String> topics) -> topicsChanged(update, topics);
        }
    }

    private static void refreshTopics(ConsumerGroupUpdate update) {
        Subscriptions.resolveAllRegexes(update);
        TargetAssignments.updateGroupEpoch(update, false);
    }

    /**
     * Starts the sessions of all members after the group was loaded from the log.
     *
     * <p>Topics may have changed while no broker led the shard. The group checks them after a delay, because the check
     * can write records: if the log loses them, the shard is loaded again, and without the delay it would do so in a
     * tight loop.
     */
    public static void start(ConsumerGroupUpdate update) {
        update.group().members().values().forEach(member -> {
            update.renewSession(member);
            if (member.assignment().state() == MemberState.UNREVOKED_PARTITIONS) {
                update.startRebalanceTimeout(update.member(member.memberId()));
            }
        });
        update.scheduleIn(TOPIC_REFRESH_DELAY_MS, new ScheduledCheck.TopicRefresh());
    }

    private static void topicsChanged(ConsumerGroupUpdate update, Collection<String> topics) {
        Subscriptions.resolveRegexes(update, topics);
        boolean isRegexChanged = !update.records().isEmpty();
        if (isRegexChanged || topics.stream().anyMatch(update.group().subscribedTopics()::contains)) {
            TargetAssignments.updateGroupEpoch(update, false);
        }
    }

    /**
     * All timers that the group needs. The runtime asks for them after it has reverted changes. That may have reverted
     * the start of sessions and a refresh of topics, so these checks run immediately.
     */
    public static List<Timer<ScheduledCheck>> timers(ConsumerGroupState group) {
        List<Timer<ScheduledCheck>> timers = new ArrayList<>();
        group.members().forEach((memberId, member) -> {
            boolean hasSession = member.sessionDeadlineMs() != ConsumerMember.NO_DEADLINE;
            timers.add(new Timer<>(
                    hasSession ? member.sessionDeadlineMs() : 0, new ScheduledCheck.SessionTimeout(memberId)));
            if (member.rebalanceDeadlineMs() != ConsumerMember.NO_DEADLINE) {
                timers.add(new Timer<>(member.rebalanceDeadlineMs(), new ScheduledCheck.RebalanceTimeout(memberId)));
            }
        });
        timers.add(new Timer<>(0, new ScheduledCheck.TopicRefresh()));
        return timers;
    }
}
