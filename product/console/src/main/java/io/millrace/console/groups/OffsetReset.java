package io.millrace.console.groups;

import io.millrace.broker.lag.CoordinatedGroups;
import io.millrace.broker.lag.GroupPosition;
import io.millrace.broker.lag.LeaderLogs.Range;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.console.view.ConsoleView.Groups;
import io.millrace.console.view.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Sets the committed offsets of a group in one topic, or the start offsets of a share group, or shows what would change. */
public record OffsetReset(ConsoleView view) {
    /** The last version with topic names. */
    private static final short OFFSETS_VERSION = 9;

    public JsonObject run(ConsoleRequest request) throws ConsoleException, IOException {
        String group = request.text("group");
        view.require(AclOperation.READ, ResourceType.GROUP, group);
        List<TopicPartition> partitions = ConsoleView.partitions(view.topic(request.text("topic"), AclOperation.READ));
        int only = request.intNumber("partition", -1);
        if (only >= partitions.size()) {
            throw new ConsoleException("The topic has no partition " + only);
        }
        partitions = only < 0 ? partitions : List.of(partitions.get(only));
        int coordinator = GroupCoordinators.find(view, group);
        Groups found = view.groups(group::equals);
        boolean isShare = found.listed().stream().anyMatch(Group::isShare);
        Map<TopicPartition, Long> before =
                isShare ? startOffsets(found.positions().getOrDefault(group, Map.of())) : committed(coordinator, group);
        Map<TopicPartition, Range> ranges = view.ranges(partitions);
        Map<TopicPartition, Long> targets = new TreeMap<>(Comparator.comparingInt(TopicPartition::partition));
        for (TopicPartition partition : partitions) {
            Range range = ranges.get(partition);
            if (range == null) {
                throw new ConsoleException("Partition " + partition + " is not available. Try again later");
            }
            targets.put(partition, target(request, partition, range, before.get(partition)));
        }
        boolean apply = request.flag("apply");
        if (apply && isShare) {
            new ShareOffsets(view, group).set(coordinator, request.text("topic"), targets);
        } else if (apply) {
            commit(coordinator, group, targets);
        }
        List<JsonObject> rows = new ArrayList<>();
        targets.forEach((partition, target) -> rows.add(new JsonObject()
                .put("partition", partition.partition())
                .put("before", before.get(partition))
                .put("after", target)
                .put(
                        "lag",
                        Math.max(
                                0,
                                ranges.getOrDefault(partition, new Range(0, 0)).end() - target))));
        return new JsonObject().put("applied", apply).put("partitions", rows);
    }

    private long target(ConsoleRequest request, TopicPartition partition, Range range, @Nullable Long before)
            throws ConsoleException, IOException {
        long wanted = switch (request.text("to")) {
            case "earliest" -> range.start();
            case "latest" -> range.end();
            case "offset" -> request.number("value", range.start());
            case "shift" -> (before == null ? range.end() : before) + request.number("value", 0);
            case "time" -> view.offsetAt(partition, request.number("value", 0));
            default -> throw new ConsoleException("Choose where the group continues");
        };
        return Math.clamp(wanted, range.start(), Math.max(range.start(), range.end()));
    }

    private static Map<TopicPartition, Long> startOffsets(Map<TopicPartition, GroupPosition> positions) {
        return positions.entrySet().stream()
                .filter(position -> position.getValue().hasOffset())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, position -> position.getValue().offset()));
    }

    static ConsoleException hasMembers(String group) {
        return new ConsoleException(
                "Group " + group + " has active members. Stop its consumers, then reset the offsets");
    }

    private Map<TopicPartition, Long> committed(int coordinator, String group) throws IOException {
        OffsetFetchResponseData response = view.send(
                coordinator,
                OFFSETS_VERSION,
                new OffsetFetchRequestData()
                        .setGroups(List.of(
                                new OffsetFetchRequestGroup().setGroupId(group).setTopics(null))),
                new OffsetFetchResponseData());
        return CoordinatedGroups.offsets(response.groups().getFirst());
    }

    private void commit(int coordinator, String group, Map<TopicPartition, Long> targets)
            throws ConsoleException, IOException {
        Map<String, OffsetCommitRequestTopic> topics = new HashMap<>();
        targets.forEach((partition, offset) -> topics.computeIfAbsent(
                        partition.topic(), name -> new OffsetCommitRequestTopic().setName(name))
                .partitions()
                .add(new OffsetCommitRequestPartition()
                        .setPartitionIndex(partition.partition())
                        .setCommittedOffset(offset)
                        .setCommittedMetadata("")));
        OffsetCommitResponseData response = view.send(
                coordinator,
                OFFSETS_VERSION,
                new OffsetCommitRequestData().setGroupId(group).setTopics(List.copyOf(topics.values())),
                new OffsetCommitResponseData());
        for (OffsetCommitResponseData.OffsetCommitResponseTopic topic : response.topics()) {
            for (OffsetCommitResponseData.OffsetCommitResponsePartition partition : topic.partitions()) {
                Errors error = Errors.forCode(partition.errorCode());
                if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.STALE_MEMBER_EPOCH) {
                    throw hasMembers(group);
                }
                ConsoleException.requireNoError(partition.errorCode(), error.message());
            }
        }
    }
}
