package io.millrace.cli.decode;

import io.millrace.cli.output.JsonText;
import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.ResolvedRegex;
import io.millrace.coordinator.group.record.CurrentAssignmentValue;
import io.millrace.coordinator.group.record.MemberMetadataValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decodes the records of consumer groups with the new protocol (KIP-848). */
final class ConsumerGroupRecords {
    private ConsumerGroupRecords() {}

    static Decoded decode(ConsumerGroupRecord record) {
        return switch (record) {
            case ConsumerGroupRecord.GroupEpoch(String group, GroupEpochValue value) ->
                Decoded.of(key("group epoch", group), value == null ? null : groupEpoch(value));
            case ConsumerGroupRecord.AssignmentEpoch(String group, AssignmentEpochValue value) ->
                Decoded.of(key("assignment epoch", group), value == null ? null : assignmentEpoch(value));
            case ConsumerGroupRecord.MemberMetadata(String group, String memberId, MemberMetadataValue value) ->
                Decoded.of(memberKey("member", group, memberId), value == null ? null : member(value));
            case ConsumerGroupRecord.TargetAssignment(String group, String memberId, var value) ->
                Decoded.of(
                        memberKey("target assignment", group, memberId),
                        value == null ? null : Map.of("partitions", indexesByTopic(value)));
            case ConsumerGroupRecord.CurrentAssignment(String group, String memberId, CurrentAssignmentValue value) ->
                Decoded.of(
                        memberKey("current assignment", group, memberId),
                        value == null ? null : currentAssignment(value));
            case ConsumerGroupRecord.RegularExpression(String group, String pattern, ResolvedRegex value) ->
                Decoded.of(
                        JsonText.object("type", "regular expression", "group", group, "expression", pattern),
                        value == null ? null : resolvedRegex(value));
        };
    }

    static Map<String, @Nullable Object> key(String type, String group) {
        return JsonText.object("type", type, "group", group);
    }

    static Map<String, @Nullable Object> memberKey(String type, String group, String memberId) {
        return JsonText.object("type", type, "group", group, "memberId", memberId);
    }

    static Map<String, @Nullable Object> groupEpoch(GroupEpochValue value) {
        return JsonText.object("epoch", value.epoch(), "metadataHash", value.metadataHash());
    }

    static Map<String, @Nullable Object> assignmentEpoch(AssignmentEpochValue value) {
        return JsonText.object("epoch", value.epoch(), "assignmentTimestamp", value.timestampMs());
    }

    private static Map<String, @Nullable Object> member(MemberMetadataValue value) {
        Map<String, @Nullable Object> fields = JsonText.object();
        GroupRecords.putIfPresent(fields, "groupInstanceId", value.instanceId());
        GroupRecords.putIfPresent(fields, "rackId", value.rackId());
        fields.put("clientId", value.clientId());
        fields.put("clientHost", value.clientHost());
        fields.put("subscribedTopicNames", value.topics());
        GroupRecords.putIfPresent(fields, "subscribedTopicRegex", value.regex());
        fields.put("rebalanceTimeoutMs", value.rebalanceTimeoutMs());
        GroupRecords.putIfPresent(fields, "serverAssignor", value.assignor());
        MemberMetadataValue.ClassicMetadata classic = value.classic();
        if (classic != null) {
            fields.put("sessionTimeoutMs", classic.sessionTimeoutMs());
            fields.put(
                    "classicProtocols",
                    classic.protocols().stream()
                            .map(MemberMetadataValue.ClassicProtocol::name)
                            .toList());
        }
        return fields;
    }

    private static Map<String, @Nullable Object> currentAssignment(CurrentAssignmentValue value) {
        return JsonText.object(
                "memberEpoch", value.memberEpoch(),
                "previousMemberEpoch", value.previousMemberEpoch(),
                "state", value.state().name(),
                "assignedPartitions", indexesByTopic(value.assigned().keySet()),
                "partitionsPendingRevocation",
                        indexesByTopic(value.pendingRevocation().keySet()));
    }

    private static Map<String, @Nullable Object> resolvedRegex(ResolvedRegex value) {
        return JsonText.object(
                "topics", value.topics(), "version", value.metadataVersion(), "timestamp", value.timestampMs());
    }

    /** The keys are topic ids. */
    static Map<String, List<Integer>> indexesByTopic(Collection<AssignedPartition> partitions) {
        Map<String, List<Integer>> byTopic = new TreeMap<>();
        partitions.stream()
                .sorted()
                .forEach(
                        partition -> byTopic.computeIfAbsent(partition.topicId().toString(), id -> new ArrayList<>())
                                .add(partition.index()));
        return byTopic;
    }
}
