package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.StreamsGroupEpoch;
import io.millrace.coordinator.group.record.StreamsGroupRecord;
import io.millrace.coordinator.group.record.StreamsTasks;
import io.millrace.coordinator.group.record.StreamsTopology;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The state of a streams group. Immutable. Only records change it, except for deadlines and {@link Signals}.
 *
 * @param assignmentEpoch the group epoch of the current target assignment, with the time of that assignment
 * @param topology null until the first member has joined
 * @param members by member ID
 * @param targetAssignments by member ID; a member that is missing here has no tasks
 */
public record StreamsGroupState(
        String groupId,
        StreamsGroupEpoch groupEpoch,
        AssignmentEpochValue assignmentEpoch,
        @Nullable StreamsTopology topology,
        PMap<String, StreamsMember> members,
        PMap<String, StreamsTasks> targetAssignments,
        Signals signals) {
    private static final AssignmentEpochValue NO_ASSIGNMENT = new AssignmentEpochValue(1, 0);

    /**
     * What members have to learn, but the log does not have. Lost when another broker becomes the coordinator.
     *
     * @param firstAssignmentMs steady-clock time until which a new group waits for more members
     * @param endpointEpoch increases whenever another member can answer interactive queries for a task
     * @param shutdownMember the member that has requested the shutdown of the application; null if none has
     */
    public record Signals(
            long firstAssignmentMs,
            int endpointEpoch,
            @Nullable String shutdownMember) {
        static final Signals NONE = new Signals(Long.MIN_VALUE, 0, null);
    }

    /** A group without records. */
    public static StreamsGroupState create(String groupId) {
        return new StreamsGroupState(
                groupId,
                StreamsGroupEpoch.NONE,
                NO_ASSIGNMENT,
                null,
                HashTreePMap.empty(),
                HashTreePMap.empty(),
                Signals.NONE);
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }

    /** Kafka's name of the group state. */
    public String stateName() {
        if (isEmpty()) {
            return "Empty";
        }
        if (topology == null || topology.epoch() != groupEpoch.validatedTopologyEpoch()) {
            return "NotReady";
        }
        if (!isAssigned()) {
            return "Assigning";
        }
        return members.values().stream().allMatch(member -> member.isReconciled(assignmentEpoch.epoch()))
                ? "Stable"
                : "Reconciling";
    }

    /** Whether the target assignment is for the current group epoch. */
    boolean isAssigned() {
        return assignmentEpoch.epoch() >= groupEpoch.epoch();
    }

    /** The topics whose records the application processes. */
    public Set<String> inputTopics() {
        return topology == null ? Set.of() : topology.inputs();
    }

    /** The topics that must exist, including those that the coordinator creates. */
    public Set<String> topics() {
        return topology == null ? Set.of() : topology.topics();
    }

    StreamsTasks targetAssignment(String memberId) {
        return targetAssignments.getOrDefault(memberId, StreamsTasks.NONE);
    }

    /** The member with this instance ID; null if there is none. */
    @Nullable
    StreamsMember staticMember(@Nullable String instanceId) {
        return instanceId == null
                ? null
                : members.values().stream()
                        .filter(member -> instanceId.equals(member.metadata().instanceId()))
                        .findAny()
                        .orElse(null);
    }

    /** The tombstones that delete the group from the log. It must not have members. */
    public List<StreamsGroupRecord> tombstones() {
        return List.of(
                new StreamsGroupRecord.AssignmentEpoch(groupId, null),
                new StreamsGroupRecord.Topology(groupId, null),
                new StreamsGroupRecord.GroupEpoch(groupId, null));
    }

    /** Returns the group after one of its records. A tombstone for something that does not exist changes nothing. */
    public StreamsGroupState replay(StreamsGroupRecord record) {
        return switch (record) {
            case StreamsGroupRecord.GroupEpoch epoch ->
                new StreamsGroupState(
                        groupId,
                        Objects.requireNonNullElse(epoch.value(), StreamsGroupEpoch.NONE),
                        assignmentEpoch,
                        topology,
                        members,
                        targetAssignments,
                        signals);
            case StreamsGroupRecord.AssignmentEpoch epoch ->
                new StreamsGroupState(
                        groupId,
                        groupEpoch,
                        Objects.requireNonNullElse(epoch.value(), NO_ASSIGNMENT),
                        topology,
                        members,
                        targetAssignments,
                        signals);
            case StreamsGroupRecord.Topology(String _, var value) ->
                new StreamsGroupState(groupId, groupEpoch, assignmentEpoch, value, members, targetAssignments, signals);
            case StreamsGroupRecord.MemberMetadata(String _, String memberId, var value) ->
                value == null
                        ? withMembers(members.minus(memberId))
                        : withMember(memberId, member -> member.withMetadata(value));
            case StreamsGroupRecord.CurrentAssignment(String _, String memberId, var value) ->
                value == null ? this : withMember(memberId, member -> member.withAssignment(value));
            case StreamsGroupRecord.TargetAssignment(String _, String memberId, var value) ->
                new StreamsGroupState(
                        groupId,
                        groupEpoch,
                        assignmentEpoch,
                        topology,
                        members,
                        value == null ? targetAssignments.minus(memberId) : targetAssignments.plus(memberId, value),
                        signals);
        };
    }

    /** Changes a member. Creates it if it does not exist: after compaction, its assignment may precede its metadata. */
    StreamsGroupState withMember(String memberId, UnaryOperator<StreamsMember> change) {
        StreamsMember known = members.get(memberId);
        StreamsMember before = known == null ? StreamsMember.create(memberId) : known;
        return withMembers(members.plus(memberId, change.apply(before)));
    }

    private StreamsGroupState withMembers(PMap<String, StreamsMember> next) {
        return new StreamsGroupState(groupId, groupEpoch, assignmentEpoch, topology, next, targetAssignments, signals);
    }

    StreamsGroupState withSignals(Signals next) {
        return new StreamsGroupState(groupId, groupEpoch, assignmentEpoch, topology, members, targetAssignments, next);
    }
}
