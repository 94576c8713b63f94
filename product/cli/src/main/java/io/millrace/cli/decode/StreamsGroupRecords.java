package io.millrace.cli.decode;

import io.millrace.cli.output.JsonText;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.StreamsGroupEpoch;
import io.millrace.coordinator.group.record.StreamsGroupRecord;
import io.millrace.coordinator.group.record.StreamsMemberAssignment;
import io.millrace.coordinator.group.record.StreamsMemberMetadata;
import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTasks;
import io.millrace.coordinator.group.record.StreamsTopology;
import io.millrace.coordinator.group.record.StreamsTopology.InternalTopic;
import io.millrace.coordinator.group.record.StreamsTopology.Subtopology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Decodes the records of streams groups (KIP-1071). */
final class StreamsGroupRecords {
    private StreamsGroupRecords() {}

    static Decoded decode(StreamsGroupRecord record) {
        return switch (record) {
            case StreamsGroupRecord.GroupEpoch(String group, StreamsGroupEpoch value) ->
                Decoded.of(ConsumerGroupRecords.key("streams group epoch", group), value == null ? null : epoch(value));
            case StreamsGroupRecord.Topology(String group, StreamsTopology value) ->
                Decoded.of(ConsumerGroupRecords.key("streams topology", group), value == null ? null : topology(value));
            case StreamsGroupRecord.AssignmentEpoch(String group, AssignmentEpochValue value) ->
                Decoded.of(
                        ConsumerGroupRecords.key("streams assignment epoch", group),
                        value == null ? null : ConsumerGroupRecords.assignmentEpoch(value));
            case StreamsGroupRecord.MemberMetadata(String group, String memberId, StreamsMemberMetadata value) ->
                Decoded.of(
                        ConsumerGroupRecords.memberKey("streams member", group, memberId),
                        value == null ? null : member(value));
            case StreamsGroupRecord.TargetAssignment(String group, String memberId, StreamsTasks value) ->
                Decoded.of(
                        ConsumerGroupRecords.memberKey("streams target assignment", group, memberId),
                        value == null ? null : tasks(value));
            case StreamsGroupRecord.CurrentAssignment(String group, String memberId, StreamsMemberAssignment value) ->
                Decoded.of(
                        ConsumerGroupRecords.memberKey("streams current assignment", group, memberId),
                        value == null ? null : assignment(value));
        };
    }

    private static Map<String, @Nullable Object> epoch(StreamsGroupEpoch value) {
        return JsonText.object(
                "epoch", value.epoch(),
                "metadataHash", value.metadataHash(),
                "validatedTopologyEpoch", value.validatedTopologyEpoch(),
                "assignmentConfigs", value.assignmentConfigs());
    }

    private static Map<String, @Nullable Object> topology(StreamsTopology value) {
        return JsonText.object(
                "epoch",
                value.epoch(),
                "subtopologies",
                value.subtopologies().stream()
                        .map(StreamsGroupRecords::subtopology)
                        .toList());
    }

    private static Map<String, @Nullable Object> subtopology(Subtopology value) {
        return JsonText.object(
                "subtopologyId", value.id(),
                "sourceTopics", value.sourceTopics(),
                "repartitionSinkTopics", value.repartitionSinks(),
                "repartitionSourceTopics", names(value.repartitionSources()),
                "stateChangelogTopics", names(value.changelogs()));
    }

    private static List<String> names(List<InternalTopic> topics) {
        return topics.stream().map(InternalTopic::name).toList();
    }

    private static Map<String, @Nullable Object> member(StreamsMemberMetadata value) {
        Map<String, @Nullable Object> fields = JsonText.object();
        GroupRecords.putIfPresent(fields, "groupInstanceId", value.instanceId());
        GroupRecords.putIfPresent(fields, "rackId", value.rackId());
        fields.put("clientId", value.clientId());
        fields.put("clientHost", value.clientHost());
        fields.put("processId", value.processId());
        fields.put("topologyEpoch", value.topologyEpoch());
        fields.put("rebalanceTimeoutMs", value.rebalanceTimeoutMs());
        fields.put("clientTags", value.clientTags());
        return fields;
    }

    private static Map<String, @Nullable Object> assignment(StreamsMemberAssignment value) {
        return JsonText.object(
                "memberEpoch", value.epoch(),
                "previousMemberEpoch", value.previousEpoch(),
                "state", value.state().name(),
                "assignedTasks", tasks(value.assigned()),
                "tasksPendingRevocation", tasks(value.revoking()));
    }

    private static Map<String, @Nullable Object> tasks(StreamsTasks value) {
        return JsonText.object(
                "active", partitions(value.active()),
                "standby", partitions(value.standby()),
                "warmup", partitions(value.warmup()));
    }

    /** The keys are subtopology IDs. */
    private static Map<String, List<Integer>> partitions(Collection<StreamsTask> tasks) {
        Map<String, List<Integer>> bySubtopology = new TreeMap<>();
        new TreeSet<>(tasks)
                .forEach(task -> bySubtopology
                        .computeIfAbsent(task.subtopology(), _ -> new ArrayList<>())
                        .add(task.partition()));
        return bySubtopology;
    }
}
