package io.millrace.console.groups;

import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.console.view.ConsoleView.GroupMember;
import io.millrace.console.view.JsonObject;
import io.millrace.monitoring.lag.ConsumerLag.PartitionLag;
import io.millrace.monitoring.lag.GroupPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Lists and describes consumer groups with their lag. */
public record GroupsPage(ConsoleView view, LagHistory history) {
    private static final int ROWS_MAX = 200;

    public JsonObject list(ConsoleRequest request) {
        List<Group> groups = view.groups().stream()
                .filter(group -> request.finds(group.id()))
                .toList();
        Map<String, List<PartitionLag>> lags = view.lags(view.positions(groups));
        Comparator<Group> byLag =
                Comparator.comparingLong(group -> -GroupOffsets.records(lags.getOrDefault(group.id(), List.of())));
        return new JsonObject()
                .put("total", groups.size())
                .put(
                        "groups",
                        groups.stream()
                                .sorted(byLag.thenComparing(Group::id))
                                .limit(ROWS_MAX)
                                .map(group -> json(group, lags.getOrDefault(group.id(), List.of())))
                                .toList());
    }

    private static JsonObject json(Group group, List<PartitionLag> lags) {
        return new JsonObject()
                .put("id", group.id())
                .put("state", group.state())
                .put("type", group.type())
                .put("coordinator", group.coordinator())
                .put(
                        "topics",
                        lags.stream()
                                .map(lag -> lag.partition().topic())
                                .distinct()
                                .sorted()
                                .toList())
                .put("lag", GroupOffsets.records(lags))
                .put("behindMs", GroupOffsets.behindMs(lags))
                .put("uncommitted", GroupOffsets.leftOut(lags));
    }

    public JsonObject describe(ConsoleRequest request) throws ConsoleException, IOException {
        String id = request.text("group");
        view.require(AclOperation.DESCRIBE, ResourceType.GROUP, id);
        Group group = view.groups().stream()
                .filter(listed -> listed.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new ConsoleException("There is no group " + id));
        Map<String, Map<TopicPartition, GroupPosition>> positions = view.positions(List.of(group));
        List<PartitionLag> lags = new ArrayList<>(view.lags(positions).getOrDefault(id, List.of()));
        lags.sort(Comparator.<PartitionLag, String>comparing(
                        lag -> lag.partition().topic())
                .thenComparingInt(lag -> lag.partition().partition()));
        List<GroupMember> members = view.members(group);
        return json(group, lags)
                .put("members", members)
                .put("nowMs", System.currentTimeMillis())
                .put("history", history.of(id, view::seesTopic))
                .put(
                        "causes",
                        new LagCauses(view, history, group, members)
                                .find(positions.getOrDefault(id, Map.of()).keySet(), lags))
                .put(
                        "partitions",
                        lags.stream()
                                .map(lag -> new JsonObject()
                                        .put("topic", lag.partition().topic())
                                        .put("partition", lag.partition().partition())
                                        .put("committed", lag.committed())
                                        .put("end", lag.range().end())
                                        .put("lag", lag.records())
                                        .put("behindMs", lag.behindMs())
                                        .put("uncommitted", lag.isLeftOut() ? 1 : 0))
                                .toList());
    }
}
