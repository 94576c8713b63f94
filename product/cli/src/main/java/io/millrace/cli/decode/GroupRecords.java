package io.millrace.cli.decode;

import io.millrace.cli.output.JsonText;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.GroupMetadataValue;
import io.millrace.coordinator.group.record.GroupMetadataValue.MemberMetadata;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.record.ShareGroupRecord;
import io.millrace.coordinator.group.record.StreamsGroupRecord;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/** Decodes the records of {@code __consumer_offsets}: committed offsets, and groups of all types. */
final class GroupRecords {
    private GroupRecords() {}

    static Decoded decode(Record record) {
        return GroupRecord.read(record.key(), record.value())
                .map(GroupRecords::decode)
                .orElseGet(() -> Decoded.raw(record, "unknown record type " + GroupRecord.type(record.key())));
    }

    private static Decoded decode(GroupRecord record) {
        return switch (record) {
            case GroupRecord.CommittedOffset(OffsetCommitKey key, OffsetCommitValue value) ->
                Decoded.of(offsetKey(key), value == null ? null : offset(value));
            case GroupRecord.GroupMetadata(var key, GroupMetadataValue value) ->
                Decoded.of(JsonText.object("type", "group", "group", key.group()), value == null ? null : group(value));
            case ConsumerGroupRecord consumerGroup -> ConsumerGroupRecords.decode(consumerGroup);
            case ShareGroupRecord shareGroup -> ShareGroupRecords.decode(shareGroup);
            case StreamsGroupRecord streamsGroup -> StreamsGroupRecords.decode(streamsGroup);
        };
    }

    private static Map<String, @Nullable Object> offsetKey(OffsetCommitKey key) {
        return JsonText.object(
                "type", "offset", "group", key.group(), "topic", key.topic(), "partition", key.partition());
    }

    private static Map<String, @Nullable Object> offset(OffsetCommitValue value) {
        Map<String, @Nullable Object> fields = JsonText.object(
                "offset", value.offset(),
                "leaderEpoch", value.leaderEpoch(),
                "metadata", value.metadata(),
                "commitTimestamp", value.commitTimestampMs());
        if (value.expireTimestampMs() != OffsetCommitValue.NONE) {
            fields.put("expireTimestamp", value.expireTimestampMs());
        }
        if (!value.topicId().equals(Uuid.ZERO_UUID)) {
            fields.put("topicId", value.topicId().toString());
        }
        return fields;
    }

    private static Map<String, @Nullable Object> group(GroupMetadataValue value) {
        Map<String, @Nullable Object> fields =
                JsonText.object("protocolType", value.protocolType(), "generation", value.generation());
        putIfPresent(fields, "protocol", value.protocol());
        putIfPresent(fields, "leader", value.leader());
        fields.put("stateTimestamp", value.stateTimestampMs());
        boolean isConsumerProtocol = value.protocolType().equals("consumer");
        fields.put(
                "members",
                value.members().stream()
                        .map(member -> member(member, isConsumerProtocol))
                        .toList());
        return fields;
    }

    private static Map<String, @Nullable Object> member(MemberMetadata member, boolean isConsumerProtocol) {
        Map<String, @Nullable Object> fields = JsonText.object("memberId", member.memberId());
        putIfPresent(fields, "groupInstanceId", member.groupInstanceId());
        fields.put("clientId", member.clientId());
        fields.put("clientHost", member.clientHost());
        fields.put("rebalanceTimeoutMs", member.rebalanceTimeoutMs());
        fields.put("sessionTimeoutMs", member.sessionTimeoutMs());
        byte[] subscription = member.subscription().bytes();
        byte[] assignment = member.assignment().bytes();
        fields.put(
                "subscription", isConsumerProtocol ? ConsumerProtocolFields.subscription(subscription) : subscription);
        fields.put("assignment", isConsumerProtocol ? ConsumerProtocolFields.assignment(assignment) : assignment);
        return fields;
    }

    static void putIfPresent(Map<String, @Nullable Object> fields, String name, @Nullable Object value) {
        if (value != null) {
            fields.put(name, value);
        }
    }
}
