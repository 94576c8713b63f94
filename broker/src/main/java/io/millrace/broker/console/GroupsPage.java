package io.millrace.broker.console;

import io.millrace.broker.console.GroupOffsets.Group;
import io.millrace.broker.lag.Await;
import io.millrace.broker.lag.ConsumerLag.PartitionLag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists and describes consumer groups with their lag. */
final class GroupsPage {
    private static final int ROWS_MAX = 200;
    private static final short DESCRIBE_VERSION = 5;
    private static final short DESCRIBE_CONSUMER_VERSION = 0;

    private final ConsoleView view;
    private final GroupOffsets offsets;

    GroupsPage(ConsoleView view, GroupOffsets offsets) {
        this.view = view;
        this.offsets = offsets;
    }

    JsonObject list(ConsoleRequest request) {
        String search = request.find("search").orElse("").toLowerCase(Locale.ROOT);
        List<Group> groups = offsets.groups().stream()
                .filter(group -> group.id().toLowerCase(Locale.ROOT).contains(search))
                .toList();
        Map<String, List<PartitionLag>> lags = offsets.lags(groups);
        Comparator<Group> byLag = Comparator.comparingLong(group -> -records(lags.getOrDefault(group.id(), List.of())));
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

    static long records(List<PartitionLag> lags) {
        return lags.stream().mapToLong(PartitionLag::records).sum();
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
                .put("lag", records(lags))
                .put("behindMs", GroupOffsets.behindMs(lags));
    }

    JsonObject describe(ConsoleRequest request) throws ConsoleException, IOException {
        String id = request.text("group");
        Group group = offsets.groups().stream()
                .filter(listed -> listed.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new ConsoleException("There is no group " + id));
        List<PartitionLag> lags = new ArrayList<>(offsets.lags(List.of(group)).getOrDefault(id, List.of()));
        lags.sort(Comparator.<PartitionLag, String>comparing(
                        lag -> lag.partition().topic())
                .thenComparingInt(lag -> lag.partition().partition()));
        return json(group, lags)
                .put("members", group.type().equalsIgnoreCase("consumer") ? consumerMembers(group) : members(group))
                .put(
                        "partitions",
                        lags.stream()
                                .map(lag -> new JsonObject()
                                        .put("topic", lag.partition().topic())
                                        .put("partition", lag.partition().partition())
                                        .put("committed", lag.committed())
                                        .put("end", lag.range().end())
                                        .put("lag", lag.records())
                                        .put("behindMs", lag.behindMs()))
                                .toList());
    }

    private List<JsonObject> members(Group group) throws IOException {
        DescribeGroupsResponseData response = Await.response(view.requests()
                .send(
                        group.coordinator(),
                        ApiKeys.DESCRIBE_GROUPS,
                        DESCRIBE_VERSION,
                        new DescribeGroupsRequestData().setGroups(List.of(group.id())),
                        new DescribeGroupsResponseData()));
        return response.groups().stream()
                .flatMap(described -> described.members().stream())
                .map(member -> member(member.memberId(), member.clientId(), member.clientHost())
                        .put("partitions", ClassicAssignment.partitions(member.memberAssignment())))
                .toList();
    }

    private List<JsonObject> consumerMembers(Group group) throws IOException {
        ConsumerGroupDescribeResponseData response = Await.response(view.requests()
                .send(
                        group.coordinator(),
                        ApiKeys.CONSUMER_GROUP_DESCRIBE,
                        DESCRIBE_CONSUMER_VERSION,
                        new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group.id())),
                        new ConsumerGroupDescribeResponseData()));
        return response.groups().stream()
                .flatMap(described -> described.members().stream())
                .map(member -> member(member.memberId(), member.clientId(), member.clientHost())
                        .put(
                                "partitions",
                                member.assignment().topicPartitions().stream()
                                        .flatMap(topic -> topic.partitions().stream()
                                                .map(partition -> topic.topicName() + "-" + partition))
                                        .toList()))
                .toList();
    }

    private static JsonObject member(String id, String client, String host) {
        return new JsonObject().put("id", id).put("client", client).put("host", host);
    }
}
