package io.millrace.coordinator.group.share;

import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.consumer.ClusterTopics;
import io.millrace.coordinator.group.consumer.GroupContext;
import io.millrace.coordinator.group.consumer.ScheduledCheck;
import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;
import io.millrace.coordinator.group.record.ShareGroupRecord;
import io.millrace.coordinator.group.record.ShareStateTopic;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * Collects what one command changes in a share group: the records to append and the checks to schedule.
 * {@link #group()} is the group as it will be after these records. Used within one call of {@code decide}.
 */
public final class ShareGroupUpdate {
    private final Timestamps now;
    private final ClusterImage image;
    private final ClusterTopics topics;
    private final ShareGroupConfig config;
    private final List<ShareGroupRecord> records = new ArrayList<>();
    private final List<Timer<ScheduledCheck>> timers = new ArrayList<>();
    private ShareGroupState group;

    public ShareGroupUpdate(Timestamps now, GroupContext context, ShareGroupConfig config, ShareGroupState group) {
        this.now = now;
        this.image = context.image();
        this.topics = context.topics();
        this.config = config;
        this.group = group;
    }

    public ShareGroupState group() {
        return group;
    }

    public List<ShareGroupRecord> records() {
        return records;
    }

    public List<Timer<ScheduledCheck>> timers() {
        return timers;
    }

    ShareGroupConfig config() {
        return config;
    }

    void append(ShareGroupRecord record) {
        records.add(record);
        group = group.replay(record);
    }

    /** How long the member should wait before its next heartbeat: shorter while an assignment is due. */
    int heartbeatIntervalMs() {
        int intervalMs = config.heartbeatIntervalMs().of(image, group.groupId());
        return group.isAssigned()
                ? intervalMs
                : Math.min(intervalMs, config.assignmentIntervalMs().of(image, group.groupId()) + 1);
    }

    void renewSession(String memberId) {
        ShareMember member = Objects.requireNonNull(group.members().get(memberId));
        long deadlineMs = now.steadyMs() + config.sessionTimeoutMs().of(image, group.groupId());
        group = group.withMembers(group.members().plus(memberId, member.withSessionDeadline(deadlineMs)));
        timers.add(new Timer<>(deadlineMs, new ScheduledCheck.SessionTimeout(memberId)));
    }

    void remove(String memberId) {
        append(new ShareGroupRecord.CurrentAssignment(group.groupId(), memberId, null));
        append(new ShareGroupRecord.TargetAssignment(group.groupId(), memberId, null));
        append(new ShareGroupRecord.MemberMetadata(group.groupId(), memberId, null));
        refresh(true);
    }

    /** Starts the sessions of all members, after the group was loaded from the log. */
    public void start() {
        List.copyOf(group.members().keySet()).forEach(this::renewSession);
        timers.add(new Timer<>(now.steadyMs(), new ScheduledCheck.TopicRefresh()));
    }

    /** Runs a check whose time has come. The deadline may have been extended since the check was scheduled. */
    public void run(ScheduledCheck check) {
        switch (check) {
            case ScheduledCheck.SessionTimeout(String memberId) -> {
                ShareMember member = group.members().get(memberId);
                if (member != null && member.sessionDeadlineMs() == ShareMember.NO_DEADLINE) {
                    renewSession(memberId);
                } else if (member != null && member.sessionDeadlineMs() <= now.steadyMs()) {
                    remove(memberId);
                } else if (member != null) {
                    timers.add(new Timer<>(member.sessionDeadlineMs(), check));
                }
            }
            case ScheduledCheck.RebalanceTimeout _ -> {} // members of share groups revoke nothing
            case ScheduledCheck.AssignmentDue _ -> assignIfDue();
            case ScheduledCheck.TopicRefresh _, ScheduledCheck.TopicsChanged _ -> refresh(false);
        }
    }

    /** All timers that the group needs. The runtime asks for them after it has reverted changes. */
    public static List<Timer<ScheduledCheck>> timers(ShareGroupState group) {
        List<Timer<ScheduledCheck>> timers = new ArrayList<>();
        group.members().forEach((memberId, member) -> {
            boolean hasSession = member.sessionDeadlineMs() != ShareMember.NO_DEADLINE;
            timers.add(new Timer<>(
                    hasSession ? member.sessionDeadlineMs() : 0, new ScheduledCheck.SessionTimeout(memberId)));
        });
        timers.add(new Timer<>(0, new ScheduledCheck.TopicRefresh()));
        return timers;
    }

    /** Increases the group epoch if members, subscriptions or subscribed topics have changed, and assigns if due. */
    void refresh(boolean isChanged) {
        long hash = topics.hash(group.subscribedTopics());
        GroupEpochValue epoch = group.groupEpoch();
        if (isChanged || hash != epoch.metadataHash()) {
            append(new ShareGroupRecord.GroupEpoch(group.groupId(), new GroupEpochValue(epoch.epoch() + 1, hash)));
        }
        assignIfDue();
    }

    private void assignIfDue() {
        if (group.isAssigned()) {
            return;
        }
        int intervalMs = config.assignmentIntervalMs().of(image, group.groupId());
        long elapsedMs = now.wallMs() - group.assignmentEpoch().timestampMs();
        // A negative time means that the wall clock was set back.
        if (elapsedMs >= intervalMs || elapsedMs < 0 || group.isEmpty()) {
            assign();
        } else {
            timers.add(new Timer<>(now.steadyMs() + intervalMs - elapsedMs, new ScheduledCheck.AssignmentDue()));
        }
    }

    /** Appends the assignment epoch last. If the log gets only a part of the records, the group assigns again. */
    private void assign() {
        Map<String, Set<Uuid>> subscriptions = new HashMap<>();
        Map<Uuid, Integer> partitionCounts = new HashMap<>();
        group.members().forEach((memberId, member) -> {
            Set<Uuid> subscribed = new HashSet<>();
            for (String name : member.metadata().topics()) {
                TopicImage topic = image.topics().get(name);
                if (topic != null) {
                    subscribed.add(topic.id());
                    partitionCounts.put(topic.id(), topic.partitions().size());
                }
            }
            subscriptions.put(memberId, subscribed);
        });
        targets(subscriptions, partitionCounts).forEach((memberId, target) -> {
            if (!target.equals(group.targetAssignment(memberId))) {
                append(new ShareGroupRecord.TargetAssignment(group.groupId(), memberId, target));
            }
        });
        addStatePartitions(partitionCounts);
        append(new ShareGroupRecord.AssignmentEpoch(
                group.groupId(), new AssignmentEpochValue(group.groupEpoch().epoch(), now.wallMs())));
    }

    private Map<String, Set<AssignedPartition>> targets(
            Map<String, Set<Uuid>> subscriptions, Map<Uuid, Integer> partitionCounts) {
        Map<String, Set<Uuid>> clients = new HashMap<>(subscriptions);
        Map<String, Set<AssignedPartition>> targets = new TreeMap<>();
        subscriptions.forEach((memberId, subscribed) -> {
            if (HttpMembers.contains(memberId)) {
                clients.remove(memberId);
                targets.putAll(new ShareAssignor(Map.of(memberId, subscribed), partitionCounts, Map.of()).assign());
            }
        });
        targets.putAll(new ShareAssignor(clients, partitionCounts, group.targetAssignments()).assign());
        return targets;
    }

    /** Remembers all partitions that the group has ever read, so that their delivery state can be deleted with it. */
    private void addStatePartitions(Map<Uuid, Integer> partitionCounts) {
        Map<Uuid, ShareStateTopic> all = new HashMap<>();
        group.statePartitions().stream()
                .filter(topic -> image.existsOrCanReturn(topic.id()))
                .forEach(topic -> all.put(topic.id(), topic));
        partitionCounts.forEach((id, count) -> {
            String name = topics.name(id);
            if (name != null) {
                all.put(
                        id,
                        new ShareStateTopic(
                                id, name, IntStream.range(0, count).boxed().toList()));
            }
        });
        List<ShareStateTopic> sorted = all.values().stream()
                .sorted(Comparator.comparing(ShareStateTopic::name))
                .toList();
        if (!sorted.equals(group.statePartitions())) {
            append(new ShareGroupRecord.StatePartitions(group.groupId(), sorted));
        }
    }
}
