package io.millrace.coordinator.group.state;

import static io.millrace.protocol.state.HeapSizes.MAP_ENTRY;
import static io.millrace.protocol.state.HeapSizes.sum;

import io.millrace.coordinator.group.consumer.ConsumerGroupState;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.record.ShareGroupRecord;
import io.millrace.coordinator.group.record.StreamsGroupRecord;
import io.millrace.coordinator.group.record.StreamsTopology;
import io.millrace.coordinator.group.share.ShareGroupState;
import io.millrace.coordinator.group.streams.StreamsGroupState;
import io.millrace.protocol.state.HeapSizes;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap of groups and offsets in bytes. A record changes one part of a group, so only that part is measured
 * again, and the cost of a heartbeat does not grow with the group.
 */
final class GroupSizes {
    private static final int GROUP = 630;

    /** The maps and timers of a classic group with members. */
    private static final int CLASSIC_MEMBERS = 700;

    /** The entry, the partition, the value and the topic ID. */
    private static final int OFFSET = 160;

    private GroupSizes() {}

    static long ofOffset(String topic, @Nullable OffsetCommitValue value) {
        return OFFSET + HeapSizes.of(topic) + (value == null ? 0 : HeapSizes.of(value.metadata()));
    }

    /**
     * The size of a group after a change.
     *
     * @param record the change; null if it is only in memory
     */
    static long after(@Nullable Group before, long beforeBytes, Group after, @Nullable GroupRecord record) {
        return before == null || before.getClass() != after.getClass() || after instanceof ClassicGroup
                ? of(after)
                : beforeBytes - part(before, record) + part(after, record);
    }

    /** The ID is kept in the group, and in the keys of up to two maps. */
    static long of(Group group) {
        return GROUP
                + 3 * HeapSizes.of(group.groupId())
                + switch (group) {
                    case ClassicGroup classic -> ofClassic(classic);
                    case ConsumerGroup(ConsumerGroupState state) ->
                        sum(state.members().keySet(), id -> MemberSizes.of(state, id))
                                + sum(state.targetAssignments().keySet(), id -> MemberSizes.ofTarget(state, id))
                                + sum(state.resolvedRegexes().keySet(), regex -> ofRegex(state, regex));
                    case ShareGroup(ShareGroupState state) ->
                        sum(state.members().keySet(), id -> MemberSizes.of(state, id))
                                + sum(state.targetAssignments().keySet(), id -> MemberSizes.ofTarget(state, id))
                                + ofStatePartitions(state);
                    case StreamsGroup(StreamsGroupState state) ->
                        sum(state.members().keySet(), id -> MemberSizes.of(state, id))
                                + sum(state.targetAssignments().keySet(), id -> MemberSizes.ofTarget(state, id))
                                + ofTopology(state.topology());
                };
    }

    /** The timer of each member has its own copy of the group ID. */
    private static long ofClassic(ClassicGroup group) {
        ClassicGroupMembers members = group.members();
        return HeapSizes.of(group.protocolType())
                + HeapSizes.of(group.protocol())
                + (members.isEmpty() ? 0 : CLASSIC_MEMBERS)
                + members.heapBytes()
                + (members.size() + members.pendingMembers().size()) * HeapSizes.of(group.groupId());
    }

    private static long part(Group group, @Nullable GroupRecord record) {
        return switch (group) {
            case ClassicGroup classic -> ofClassic(classic);
            case ConsumerGroup(ConsumerGroupState state) -> part(state, record);
            case ShareGroup(ShareGroupState state) -> part(state, record);
            case StreamsGroup(StreamsGroupState state) -> part(state, record);
        };
    }

    private static long part(ConsumerGroupState state, @Nullable GroupRecord record) {
        return switch (record) {
            case ConsumerGroupRecord.MemberMetadata member -> MemberSizes.of(state, member.memberId());
            case ConsumerGroupRecord.CurrentAssignment member -> MemberSizes.of(state, member.memberId());
            case ConsumerGroupRecord.TargetAssignment target -> MemberSizes.ofTarget(state, target.memberId());
            case ConsumerGroupRecord.RegularExpression regex -> ofRegex(state, regex.regex());
            case null, default -> 0;
        };
    }

    private static long part(ShareGroupState state, @Nullable GroupRecord record) {
        return switch (record) {
            case ShareGroupRecord.MemberMetadata member -> MemberSizes.of(state, member.memberId());
            case ShareGroupRecord.CurrentAssignment member -> MemberSizes.of(state, member.memberId());
            case ShareGroupRecord.TargetAssignment target -> MemberSizes.ofTarget(state, target.memberId());
            case ShareGroupRecord.StatePartitions _ -> ofStatePartitions(state);
            case null, default -> 0;
        };
    }

    private static long part(StreamsGroupState state, @Nullable GroupRecord record) {
        return switch (record) {
            case StreamsGroupRecord.MemberMetadata member -> MemberSizes.of(state, member.memberId());
            case StreamsGroupRecord.CurrentAssignment member -> MemberSizes.of(state, member.memberId());
            case StreamsGroupRecord.TargetAssignment target -> MemberSizes.ofTarget(state, target.memberId());
            case StreamsGroupRecord.Topology _ -> ofTopology(state.topology());
            case null -> sum(state.members().values(), MemberSizes::ofTaskOffsets);
            default -> 0;
        };
    }

    private static long ofRegex(ConsumerGroupState state, String regex) {
        ConsumerGroupRecord.ResolvedRegex resolved = state.resolvedRegexes().get(regex);
        return resolved == null ? 0 : 2 * MAP_ENTRY + HeapSizes.of(regex) + HeapSizes.of(resolved.topics());
    }

    private static long ofStatePartitions(ShareGroupState state) {
        return sum(
                state.statePartitions(),
                topic -> MAP_ENTRY
                        + HeapSizes.of(topic.name())
                        + 20L * topic.partitions().size());
    }

    private static long ofTopology(@Nullable StreamsTopology topology) {
        return topology == null
                ? 0
                : sum(
                        topology.subtopologies(),
                        part -> 3 * MAP_ENTRY
                                + HeapSizes.of(part.id())
                                + HeapSizes.of(part.sourceTopics())
                                + HeapSizes.of(part.repartitionSinks())
                                + sum(part.repartitionSources(), GroupSizes::ofTopic)
                                + sum(part.changelogs(), GroupSizes::ofTopic)
                                + sum(part.copartitioned(), topics -> MAP_ENTRY + 8L * topics.size()));
    }

    private static long ofTopic(StreamsTopology.InternalTopic topic) {
        return MAP_ENTRY + HeapSizes.of(topic.name()) + HeapSizes.of(topic.configs());
    }
}
