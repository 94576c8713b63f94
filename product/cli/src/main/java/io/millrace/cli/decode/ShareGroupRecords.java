package io.millrace.cli.decode;

import io.millrace.cli.output.JsonText;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;
import io.millrace.coordinator.group.record.ShareGroupRecord;
import io.millrace.coordinator.group.record.ShareMemberAssignment;
import io.millrace.coordinator.group.record.ShareMemberMetadata;
import io.millrace.coordinator.group.record.ShareStateTopic;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decodes the records of share groups (KIP-932). */
final class ShareGroupRecords {
    private ShareGroupRecords() {}

    static Decoded decode(ShareGroupRecord record) {
        return switch (record) {
            case ShareGroupRecord.GroupEpoch(String group, GroupEpochValue value) ->
                Decoded.of(
                        ConsumerGroupRecords.key("share group epoch", group),
                        value == null ? null : ConsumerGroupRecords.groupEpoch(value));
            case ShareGroupRecord.AssignmentEpoch(String group, AssignmentEpochValue value) ->
                Decoded.of(
                        ConsumerGroupRecords.key("share assignment epoch", group),
                        value == null ? null : ConsumerGroupRecords.assignmentEpoch(value));
            case ShareGroupRecord.MemberMetadata(String group, String memberId, ShareMemberMetadata value) ->
                Decoded.of(
                        ConsumerGroupRecords.memberKey("share member", group, memberId),
                        value == null ? null : member(value));
            case ShareGroupRecord.TargetAssignment(String group, String memberId, var value) ->
                Decoded.of(
                        ConsumerGroupRecords.memberKey("share target assignment", group, memberId),
                        value == null ? null : Map.of("partitions", ConsumerGroupRecords.indexesByTopic(value)));
            case ShareGroupRecord.CurrentAssignment(String group, String memberId, ShareMemberAssignment value) ->
                Decoded.of(
                        ConsumerGroupRecords.memberKey("share current assignment", group, memberId),
                        value == null ? null : assignment(value));
            case ShareGroupRecord.StatePartitions(String group, var value) ->
                Decoded.of(
                        ConsumerGroupRecords.key("share state partitions", group),
                        value == null ? null : Map.of("partitions", partitions(value)));
        };
    }

    private static Map<String, @Nullable Object> member(ShareMemberMetadata value) {
        Map<String, @Nullable Object> fields = JsonText.object();
        GroupRecords.putIfPresent(fields, "rackId", value.rackId());
        fields.put("clientId", value.clientId());
        fields.put("clientHost", value.clientHost());
        fields.put("subscribedTopicNames", value.topics());
        return fields;
    }

    private static Map<String, @Nullable Object> assignment(ShareMemberAssignment value) {
        return JsonText.object(
                "memberEpoch", value.epoch(),
                "previousMemberEpoch", value.previousEpoch(),
                "assignedPartitions", ConsumerGroupRecords.indexesByTopic(value.partitions()));
    }

    private static Map<String, List<Integer>> partitions(List<ShareStateTopic> topics) {
        Map<String, List<Integer>> byTopic = new TreeMap<>();
        topics.forEach(topic -> byTopic.put(topic.name(), topic.partitions()));
        return byTopic;
    }
}
