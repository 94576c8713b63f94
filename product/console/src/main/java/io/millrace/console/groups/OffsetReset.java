package io.millrace.console.groups;

import io.millrace.console.view.Basis;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.console.view.ConsoleView.Groups;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.lag.GroupPosition;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.insight.lag.OffsetWriter;
import io.millrace.insight.lag.StartPoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/** Sets the committed offsets of a group in some topics, or the start offsets of a share group, or shows what would change. */
public record OffsetReset(ConsoleView view) {

    public JsonObject run(ConsoleRequest request) throws ConsoleException, IOException {
        String group = request.text("group");
        view.require(AclOperation.READ, ResourceType.GROUP, group);
        List<TopicPartition> partitions = partitions(request);
        int coordinator = GroupCoordinators.find(view, group);
        Groups found = view.groups(group::equals);
        boolean isShare = found.listed().stream().anyMatch(Group::isShare);
        Map<TopicPartition, GroupPosition> positions = found.positions().getOrDefault(group, Map.of());
        boolean isKnown = positions.isEmpty()
                ? !found.missingBrokers().contains(coordinator)
                : positions.values().stream().allMatch(GroupPosition::isReadable);
        if (!isKnown && request.text("to").equals("shift")) {
            throw new ConsoleException("The present offsets of group " + group + " cannot be read. Try again later");
        }
        Map<TopicPartition, Long> before = GroupOffsets.committed(found, group);
        boolean apply = request.flag("apply");
        // A preview is based on the group, and its application on the offsets that the preview has shown.
        Basis ofGroup = GroupOffsets.basis(found, group);
        Basis ofOffsets = ofGroup.part(
                "The position of group " + group,
                partitions.stream().map(before::get).toList());
        (apply ? ofOffsets : ofGroup).requireUnchanged(request);
        Map<TopicPartition, Range> ranges = view.ranges(partitions);
        Map<TopicPartition, Long> targets = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            Range range = ranges.get(partition);
            if (range == null) {
                throw new ConsoleException("Partition " + partition + " is not available. Try again later");
            }
            StartPoint target = target(request, before.getOrDefault(partition, range.end()));
            targets.put(partition, view.offsetOf(target, partition, range));
        }
        if (apply) {
            Map<TopicPartition, OffsetWriter.Position> offsets = new HashMap<>();
            targets.forEach((partition, target) -> offsets.put(partition, new OffsetWriter.Position(target, "")));
            ApiError error = GroupCoordinators.writer(view, group, isShare).set(offsets);
            ConsoleException.requireNoError(error.error().code(), error.message());
        }
        List<JsonObject> rows = new ArrayList<>();
        targets.forEach((partition, target) -> rows.add(new JsonObject()
                .put("topic", partition.topic())
                .put("partition", partition.partition())
                .put("before", before.get(partition))
                .put("after", target)
                .put(
                        "lag",
                        Math.max(
                                0,
                                ranges.getOrDefault(partition, new Range(0, 0)).end() - target))));
        return new JsonObject().put(ofOffsets).put("applied", apply).put("partitions", rows);
    }

    /** Each line of {@code topic} names one. All permissions are checked before an offset changes. */
    private List<TopicPartition> partitions(ConsoleRequest request) throws ConsoleException {
        int only = request.intNumber("partition", -1);
        List<TopicPartition> partitions = new ArrayList<>();
        for (String name : new TreeSet<>(request.lines("topic"))) {
            List<TopicPartition> all = ConsoleView.partitions(view.topic(name, AclOperation.READ));
            if (only >= all.size()) {
                throw new ConsoleException("The topic " + name + " has no partition " + only);
            }
            partitions.addAll(only < 0 ? all : List.of(all.get(only)));
        }
        if (partitions.isEmpty()) {
            throw new ConsoleException("Choose at least one topic");
        }
        return partitions;
    }

    private static StartPoint target(ConsoleRequest request, long before) throws ConsoleException {
        return switch (request.text("to")) {
            case "earliest" -> new StartPoint.Beginning();
            case "latest" -> new StartPoint.End();
            case "offset" -> new StartPoint.Offset(request.number("value", 0));
            case "shift" ->
                new StartPoint.Offset(before + Math.min(request.number("value", 0), Long.MAX_VALUE - before));
            case "time" -> new StartPoint.Time(request.number("value", 0));
            default -> throw new ConsoleException("Choose where the group continues");
        };
    }
}
