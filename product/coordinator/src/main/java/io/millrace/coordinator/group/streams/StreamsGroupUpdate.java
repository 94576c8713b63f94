package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.consumer.ClusterTopics;
import io.millrace.coordinator.group.consumer.GroupContext;
import io.millrace.coordinator.group.consumer.ScheduledCheck;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.StreamsGroupEpoch;
import io.millrace.coordinator.group.record.StreamsGroupRecord;
import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTasks;
import io.millrace.coordinator.group.record.StreamsTopology;
import io.millrace.coordinator.group.record.StreamsTopology.Subtopology;
import io.millrace.coordinator.group.streams.StreamsGroupState.Signals;
import io.millrace.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.jspecify.annotations.Nullable;

/**
 * Collects what one command changes in a streams group: the records to append and the checks to schedule.
 * {@link #group()} is the group as it will be after these records. Used within one call of {@code decide}.
 */
public final class StreamsGroupUpdate {
    private final Timestamps now;
    private final ClusterImage image;
    private final ClusterTopics topics;
    private final StreamsGroupConfig config;
    private final List<StreamsGroupRecord> records = new ArrayList<>();
    private final List<Timer<ScheduledCheck>> timers = new ArrayList<>();
    private StreamsGroupState group;
    private @Nullable TopologyCheck topologyCheck;

    public StreamsGroupUpdate(
            Timestamps now, GroupContext context, StreamsGroupConfig config, StreamsGroupState group) {
        this.now = now;
        this.image = context.image();
        this.topics = context.topics();
        this.config = config;
        this.group = group;
    }

    public StreamsGroupState group() {
        return group;
    }

    public List<StreamsGroupRecord> records() {
        return records;
    }

    public List<Timer<ScheduledCheck>> timers() {
        return timers;
    }

    StreamsGroupConfig config() {
        return config;
    }

    ClusterImage image() {
        return image;
    }

    StreamsMember member(String memberId) {
        return Objects.requireNonNull(group.members().get(memberId));
    }

    /** The number of partitions of a topic; 0 if it does not exist. */
    int partitions(String topic) {
        return image.topic(topic).map(existing -> existing.partitions().size()).orElse(0);
    }

    /** The topics of the group's topology, which must exist, compared with the cluster. */
    TopologyCheck topologyCheck() {
        if (topologyCheck == null) {
            topologyCheck = TopologyCheck.of(Objects.requireNonNull(group.topology()), this::partitions);
        }
        return topologyCheck;
    }

    void append(StreamsGroupRecord record) {
        records.add(record);
        group = group.replay(record);
    }

    void initialize(StreamsTopology topology) {
        append(new StreamsGroupRecord.Topology(group.groupId(), topology));
        topologyCheck = null;
    }

    void signal(Signals signals) {
        group = group.withSignals(signals);
    }

    /** Lets a group without members wait for more of them before its first assignment. */
    void delayFirstAssignment() {
        int delayMs = config.initialRebalanceDelayMs().of(image, group.groupId());
        Signals signals = group.signals();
        signal(new Signals(now.steadyMs() + delayMs, signals.endpointEpoch(), null));
    }

    void reportTaskOffsets(StreamsGroupHeartbeatRequestData request) {
        group = group.withMember(
                request.memberId(),
                member -> member.withTaskOffsets(member.taskOffsets().with(request, topologyCheck())));
    }

    void renewSession(String memberId) {
        long deadlineMs = now.steadyMs() + config.sessionTimeoutMs().of(image, group.groupId());
        group = group.withMember(memberId, member -> member.withSessionDeadline(deadlineMs));
        timers.add(new Timer<>(deadlineMs, new ScheduledCheck.SessionTimeout(memberId)));
    }

    void startRebalanceTimeout(String memberId) {
        long deadlineMs =
                now.steadyMs() + Math.max(0, member(memberId).metadata().rebalanceTimeoutMs());
        group = group.withMember(memberId, member -> member.withRebalanceDeadline(deadlineMs));
        timers.add(new Timer<>(deadlineMs, new ScheduledCheck.RebalanceTimeout(memberId)));
    }

    void cancelRebalanceTimeout(String memberId) {
        group = group.withMember(memberId, member -> member.withRebalanceDeadline(StreamsMember.NO_DEADLINE));
    }

    void remove(String memberId) {
        appendTombstones(memberId);
        refresh(true);
    }

    void appendTombstones(String memberId) {
        append(new StreamsGroupRecord.CurrentAssignment(group.groupId(), memberId, null));
        append(new StreamsGroupRecord.TargetAssignment(group.groupId(), memberId, null));
        append(new StreamsGroupRecord.MemberMetadata(group.groupId(), memberId, null));
    }

    /** Starts the sessions of all members, after the group was loaded from the log. */
    public void start() {
        for (StreamsMember member : List.copyOf(group.members().values())) {
            renewSession(member.memberId());
            if (!member.assignment().revoking().isEmpty()) {
                startRebalanceTimeout(member.memberId());
            }
        }
        timers.add(new Timer<>(now.steadyMs(), new ScheduledCheck.TopicRefresh()));
    }

    /** Runs a check whose time has come. The deadline may have been extended since the check was scheduled. */
    public void run(ScheduledCheck check) {
        switch (check) {
            case ScheduledCheck.SessionTimeout(String memberId) -> {
                StreamsMember member = group.members().get(memberId);
                if (member != null && member.sessionDeadlineMs() == StreamsMember.NO_DEADLINE) {
                    renewSession(memberId);
                } else if (member != null) {
                    removeAt(member.sessionDeadlineMs(), memberId, check);
                }
            }
            case ScheduledCheck.RebalanceTimeout(String memberId) -> {
                StreamsMember member = group.members().get(memberId);
                if (member != null && member.rebalanceDeadlineMs() != StreamsMember.NO_DEADLINE) {
                    removeAt(member.rebalanceDeadlineMs(), memberId, check);
                }
            }
            case ScheduledCheck.AssignmentDue _ -> assignIfDue();
            case ScheduledCheck.TopicRefresh _, ScheduledCheck.TopicsChanged _ -> refresh(false);
        }
    }

    private void removeAt(long deadlineMs, String memberId, ScheduledCheck check) {
        if (deadlineMs <= now.steadyMs()) {
            remove(memberId);
        } else {
            timers.add(new Timer<>(deadlineMs, check));
        }
    }

    /** All timers that the group needs. The runtime asks for them after it has reverted changes. */
    public static List<Timer<ScheduledCheck>> timers(StreamsGroupState group) {
        List<Timer<ScheduledCheck>> timers = new ArrayList<>();
        group.members().forEach((memberId, member) -> {
            boolean hasSession = member.sessionDeadlineMs() != StreamsMember.NO_DEADLINE;
            timers.add(new Timer<>(
                    hasSession ? member.sessionDeadlineMs() : 0, new ScheduledCheck.SessionTimeout(memberId)));
            if (member.rebalanceDeadlineMs() != StreamsMember.NO_DEADLINE) {
                timers.add(new Timer<>(member.rebalanceDeadlineMs(), new ScheduledCheck.RebalanceTimeout(memberId)));
            }
        });
        timers.add(new Timer<>(0, new ScheduledCheck.TopicRefresh()));
        return timers;
    }

    /** Increases the group epoch if members, topics or configuration have changed, and assigns if due. */
    void refresh(boolean isChanged) {
        StreamsTopology topology = group.topology();
        if (topology == null) {
            return;
        }
        StreamsGroupEpoch before = group.groupEpoch();
        StreamsGroupEpoch next = new StreamsGroupEpoch(
                before.epoch() + 1,
                topics.hash(topology.topics()),
                topologyCheck().isReady() ? topology.epoch() : StreamsGroupEpoch.NOT_VALID,
                config.assignmentConfigs(image, group.groupId()));
        boolean isSame = next.metadataHash() == before.metadataHash()
                && next.validatedTopologyEpoch() == before.validatedTopologyEpoch()
                && next.assignmentConfigs().equals(before.assignmentConfigs());
        if (isChanged || !isSame) {
            append(new StreamsGroupRecord.GroupEpoch(group.groupId(), next));
        }
        assignIfDue();
    }

    private void assignIfDue() {
        if (group.isAssigned()) {
            return;
        }
        if (group.isEmpty()) {
            appendAssignmentEpoch();
            return;
        }
        int intervalMs = config.assignmentIntervalMs().of(image, group.groupId());
        long elapsedMs = now.wallMs() - group.assignmentEpoch().timestampMs();
        // A negative time means that the wall clock was set back.
        long waitMs = elapsedMs < 0 ? 0 : intervalMs - elapsedMs;
        long dueMs = Math.max(now.steadyMs() + waitMs, group.signals().firstAssignmentMs());
        if (dueMs <= now.steadyMs()) {
            assign();
        } else {
            timers.add(new Timer<>(dueMs, new ScheduledCheck.AssignmentDue()));
        }
    }

    /** Appends the assignment epoch last. If the log gets only a part of the records, the group assigns again. */
    private void assign() {
        Set<StreamsTask> stateful = new HashSet<>();
        Set<StreamsTask> stateless = new HashSet<>();
        if (topologyCheck().isReady()) {
            for (Subtopology subtopology :
                    Objects.requireNonNull(group.topology()).subtopologies()) {
                int count = topologyCheck().tasks().getOrDefault(subtopology.id(), 0);
                for (int partition = 0; partition < count; partition++) {
                    (subtopology.isStateful() ? stateful : stateless).add(new StreamsTask(subtopology.id(), partition));
                }
            }
        }
        Map<String, StreamsTasks> targets = new StickyTaskAssignor(
                        group.members().values(),
                        group.targetAssignments(),
                        config.rackAwareTags(image, group.groupId()))
                .assign(stateful, stateless, config.standbyReplicas().of(image, group.groupId()));
        targets.forEach((memberId, target) -> {
            if (!target.equals(group.targetAssignments().get(memberId))) {
                append(new StreamsGroupRecord.TargetAssignment(group.groupId(), memberId, target));
            }
        });
        appendAssignmentEpoch();
    }

    private void appendAssignmentEpoch() {
        append(new StreamsGroupRecord.AssignmentEpoch(
                group.groupId(), new AssignmentEpochValue(group.groupEpoch().epoch(), now.wallMs())));
    }
}
