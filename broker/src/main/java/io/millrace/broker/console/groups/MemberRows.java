package io.millrace.broker.console.groups;

import io.millrace.broker.console.view.ConsoleException;
import io.millrace.broker.console.view.ConsoleView;
import io.millrace.broker.console.view.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Reads the members of a group of any type, with their partitions in the topics that the user may describe. */
record MemberRows(ConsoleView view, GroupOffsets.Group listed) {
    record Row(String id, String client, String host, List<TopicPartition> partitions) {
        JsonObject json() {
            return new JsonObject()
                    .put("id", id)
                    .put("client", client)
                    .put("host", host)
                    .put("partitions", partitions);
        }
    }

    List<Row> read() throws ConsoleException, IOException {
        Stream<Row> rows = switch (listed.type().toLowerCase(Locale.ROOT)) {
            case "consumer" -> consumer();
            case "share" -> share();
            case "streams" -> streams();
            default -> classic();
        };
        return rows.sorted(Comparator.comparing(Row::client).thenComparing(Row::id))
                .toList();
    }

    private Stream<Row> classic() throws ConsoleException, IOException {
        var request = new DescribeGroupsRequestData().setGroups(List.of(listed.id()));
        var group = describe(request, new DescribeGroupsResponseData()).groups().getFirst();
        return members(group.errorCode(), group.errorMessage(), group.members())
                .map(member -> row(
                        member.memberId(),
                        member.clientId(),
                        member.clientHost(),
                        ClassicAssignment.partitions(member.memberAssignment()).stream()));
    }

    private Stream<Row> consumer() throws ConsoleException, IOException {
        var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(listed.id()));
        var group = describe(request, new ConsumerGroupDescribeResponseData())
                .groups()
                .getFirst();
        return members(group.errorCode(), group.errorMessage(), group.members())
                .map(member -> row(member.memberId(), member.clientId(), member.clientHost(), assigned(member)));
    }

    private Stream<Row> share() throws ConsoleException, IOException {
        var request = new ShareGroupDescribeRequestData().setGroupIds(List.of(listed.id()));
        var group =
                describe(request, new ShareGroupDescribeResponseData()).groups().getFirst();
        return members(group.errorCode(), group.errorMessage(), group.members())
                .map(member -> row(member.memberId(), member.clientId(), member.clientHost(), assigned(member)));
    }

    private static Stream<TopicPartition> assigned(ConsumerGroupDescribeResponseData.Member member) {
        return member.assignment().topicPartitions().stream()
                .flatMap(topic -> partitions(topic.topicName(), topic.partitions()));
    }

    private static Stream<TopicPartition> assigned(ShareGroupDescribeResponseData.Member member) {
        return member.assignment().topicPartitions().stream()
                .flatMap(topic -> partitions(topic.topicName(), topic.partitions()));
    }

    /** A member has the input partitions of its active tasks. */
    private Stream<Row> streams() throws ConsoleException, IOException {
        var request = new StreamsGroupDescribeRequestData().setGroupIds(List.of(listed.id()));
        var group = describe(request, new StreamsGroupDescribeResponseData())
                .groups()
                .getFirst();
        Map<String, List<String>> inputs = new HashMap<>();
        if (group.topology() != null && group.topology().subtopologies() != null) {
            for (var subtopology : group.topology().subtopologies()) {
                List<String> topics = new ArrayList<>(subtopology.sourceTopics());
                subtopology.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
                inputs.put(subtopology.subtopologyId(), topics);
            }
        }
        return members(group.errorCode(), group.errorMessage(), group.members())
                .map(member -> row(
                        member.memberId(),
                        member.clientId(),
                        member.clientHost(),
                        member.assignment().activeTasks().stream()
                                .flatMap(tasks -> inputs.getOrDefault(tasks.subtopologyId(), List.of()).stream()
                                        .flatMap(topic -> partitions(topic, tasks.partitions())))));
    }

    /** Kafka's classes for the four types of group have no common interface, so the callers pass their fields. */
    private static <M> Stream<M> members(short error, @Nullable String message, List<M> members)
            throws ConsoleException {
        ConsoleException.requireNoError(error, message);
        return members.stream();
    }

    private <T extends ApiMessage> T describe(ApiMessage request, T response) throws IOException {
        return view.sendAsBroker(listed.coordinator(), request.lowestSupportedVersion(), request, response);
    }

    private static Stream<TopicPartition> partitions(String topic, List<Integer> indexes) {
        return indexes.stream().sorted().map(index -> new TopicPartition(topic, index));
    }

    private Row row(String id, String client, String host, Stream<TopicPartition> partitions) {
        return new Row(
                id,
                client,
                host,
                partitions
                        .filter(partition -> view.seesTopic(partition.topic()))
                        .toList());
    }
}
