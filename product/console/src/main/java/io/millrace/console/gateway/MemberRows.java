package io.millrace.console.gateway;

import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.insight.lag.MemberPartitions;
import io.millrace.insight.verdict.GroupFacts.GroupMember;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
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
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Reads the members of a group of any type, with their partitions in the topics that the user may describe. */
record MemberRows(GroupReports reports, Group listed) {
    List<GroupMember> read() throws ConsoleException, IOException {
        Stream<GroupMember> rows = switch (listed.type().toLowerCase(Locale.ROOT)) {
            case "consumer" -> consumer();
            case "share" -> share();
            case "streams" -> streams();
            default -> classic();
        };
        return rows.sorted(Comparator.comparing(GroupMember::client).thenComparing(GroupMember::id))
                .toList();
    }

    private Stream<GroupMember> classic() throws ConsoleException, IOException {
        var request = new DescribeGroupsRequestData().setGroups(List.of(listed.id()));
        var group = describe(request, new DescribeGroupsResponseData()).groups().getFirst();
        return members(group.errorCode(), group.errorMessage(), group.members())
                .map(member ->
                        row(member.memberId(), member.clientId(), member.clientHost(), MemberPartitions.of(member)));
    }

    private Stream<GroupMember> consumer() throws ConsoleException, IOException {
        var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(listed.id()));
        var group = describe(request, new ConsumerGroupDescribeResponseData())
                .groups()
                .getFirst();
        return members(group.errorCode(), group.errorMessage(), group.members())
                .map(member ->
                        row(member.memberId(), member.clientId(), member.clientHost(), MemberPartitions.of(member)));
    }

    private Stream<GroupMember> share() throws ConsoleException, IOException {
        var request = new ShareGroupDescribeRequestData().setGroupIds(List.of(listed.id()));
        var group =
                describe(request, new ShareGroupDescribeResponseData()).groups().getFirst();
        return members(group.errorCode(), group.errorMessage(), group.members())
                .map(member ->
                        row(member.memberId(), member.clientId(), member.clientHost(), MemberPartitions.of(member)));
    }

    private Stream<GroupMember> streams() throws ConsoleException, IOException {
        var request = new StreamsGroupDescribeRequestData().setGroupIds(List.of(listed.id()));
        var group = describe(request, new StreamsGroupDescribeResponseData())
                .groups()
                .getFirst();
        return members(group.errorCode(), group.errorMessage(), group.members())
                .map(member -> row(
                        member.memberId(), member.clientId(), member.clientHost(), MemberPartitions.of(group, member)));
    }

    /** Kafka's classes for the four types of group have no common interface, so the callers pass their fields. */
    private static <M> Stream<M> members(short error, @Nullable String message, List<M> members)
            throws ConsoleException {
        ConsoleException.requireNoError(error, message);
        return members.stream();
    }

    private <T extends ApiMessage> T describe(ApiMessage request, T response) throws IOException {
        return reports.send(listed.coordinator(), request.lowestSupportedVersion(), request, response);
    }

    private GroupMember row(String id, String client, String host, Stream<TopicPartition> partitions) {
        List<TopicPartition> all = partitions.toList();
        var visible = all.stream().filter(partition -> reports.sees(ResourceType.TOPIC, partition.topic()));
        // The workers of Kafka Connect, for example, form a group and share no partitions.
        boolean consumes =
                !listed.type().equalsIgnoreCase("classic") || listed.protocol().equals("consumer");
        return new GroupMember(id, client, host, visible.toList(), consumes && all.isEmpty());
    }
}
