package io.millrace.insight.lag;

import io.millrace.broker.api.Await;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.BrokerRequests;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the groups of one coordinator with their positions, for reports, metrics and the console. Blocks. */
public record GroupPositionReader(BrokerRequests requests, int coordinator, Supplier<ClusterImage> image) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupPositionReader.class);
    /** The last version with topic names. */
    private static final short FETCH_VERSION = 9;

    private static final short SHARE_VERSION = 1;
    private static final short LIST_VERSION = 5;
    /** Bounds the size of a response. */
    private static final int GROUPS_PER_REQUEST = 200;
    /** Share groups depend on further brokers. One that is down must not hide the lag of other groups. */
    private static final long SHARE_SECONDS_MAX = 3;

    /** Lists the chosen groups of any type. */
    public CoordinatedGroups.Listing list(Predicate<String> ids) throws IOException {
        var response = Await.response(send(LIST_VERSION, new ListGroupsRequestData(), new ListGroupsResponseData()));
        List<ListedGroup> groups = response.groups().stream()
                .filter(group -> ids.test(group.groupId()))
                .toList();
        Map<String, Integer> members = new HashMap<>();
        groups.stream().filter(GroupPositionReader::isEmpty).forEach(group -> members.put(group.groupId(), 0));
        Map<String, Map<TopicPartition, GroupPosition>> found = of(groups, members);
        return new CoordinatedGroups.Listing(
                groups, found, members, response.errorCode() == Errors.NONE.code() && found.size() == groups.size());
    }

    /**
     * Returns the position of each group in the partitions that it has an offset in, or that a member has. A share group has all
     * partitions of its topics. A group whose positions cannot be read is missing.
     *
     * @param members gets the number of members of each group that is described
     */
    private Map<String, Map<TopicPartition, GroupPosition>> of(List<ListedGroup> groups, Map<String, Integer> members) {
        Map<String, Map<TopicPartition, GroupPosition>> positions = new HashMap<>();
        try {
            for (List<String> ids : parts(groups, group -> !isShare(group))) {
                addCommitted(ids, positions);
            }
            List<ListedGroup> active =
                    groups.stream().filter(group -> !isEmpty(group)).toList();
            addAssigned(active, positions, members);
        } catch (IOException e) {
            LOG.debug("Broker {} does not return the offsets of its groups", coordinator, e);
            return Map.of();
        }
        try {
            for (List<String> ids : parts(groups, GroupPositionReader::isShare)) {
                addShares(ids, positions);
            }
        } catch (IOException e) {
            LOG.debug("Broker {} does not return the offsets of its share groups", coordinator, e);
        }
        return positions;
    }

    private static boolean isEmpty(ListedGroup group) {
        return group.groupState().equalsIgnoreCase("Empty");
    }

    public static boolean isShare(ListedGroup group) {
        return hasType(group, "share");
    }

    private static boolean hasType(ListedGroup group, String type) {
        return group.groupType().equalsIgnoreCase(type);
    }

    private static List<List<String>> parts(List<ListedGroup> groups, Predicate<ListedGroup> selected) {
        return groups.stream()
                .filter(selected)
                .map(ListedGroup::groupId)
                .gather(Gatherers.windowFixed(GROUPS_PER_REQUEST))
                .toList();
    }

    private void addCommitted(List<String> ids, Map<String, Map<TopicPartition, GroupPosition>> positions)
            throws IOException {
        var request = new OffsetFetchRequestData()
                .setGroups(ids.stream()
                        .map(id -> new OffsetFetchRequestGroup().setGroupId(id).setTopics(null))
                        .toList());
        for (var group : Await.response(send(FETCH_VERSION, request, new OffsetFetchResponseData()))
                .groups()) {
            if (group.errorCode() == Errors.NONE.code()) {
                Map<TopicPartition, GroupPosition> committed = new HashMap<>();
                for (var topic : group.topics()) {
                    topic.partitions().stream()
                            .filter(each -> each.committedOffset() >= 0)
                            .forEach(each -> committed.put(
                                    new TopicPartition(topic.name(), each.partitionIndex()),
                                    GroupPosition.committed(each.committedOffset())));
                }
                positions.put(group.groupId(), committed);
            }
        }
    }

    private void addAssigned(
            List<ListedGroup> groups,
            Map<String, Map<TopicPartition, GroupPosition>> positions,
            Map<String, Integer> members)
            throws IOException {
        Map<String, List<Stream<TopicPartition>>> assigned = new HashMap<>();
        for (List<String> ids : parts(
                groups,
                group -> hasType(group, "classic") && group.protocolType().equals("consumer"))) {
            describe(new DescribeGroupsRequestData().setGroups(ids), new DescribeGroupsResponseData())
                    .groups()
                    .forEach(group -> assigned.put(
                            group.groupId(),
                            group.members().stream().map(MemberPartitions::of).toList()));
        }
        for (List<String> ids : parts(groups, group -> hasType(group, "consumer"))) {
            describe(new ConsumerGroupDescribeRequestData().setGroupIds(ids), new ConsumerGroupDescribeResponseData())
                    .groups()
                    .forEach(group -> assigned.put(
                            group.groupId(),
                            group.members().stream().map(MemberPartitions::of).toList()));
        }
        for (List<String> ids : parts(groups, group -> hasType(group, "streams"))) {
            describe(new StreamsGroupDescribeRequestData().setGroupIds(ids), new StreamsGroupDescribeResponseData())
                    .groups()
                    .forEach(group -> assigned.put(
                            group.groupId(),
                            group.members().stream()
                                    .map(member -> MemberPartitions.of(group, member))
                                    .toList()));
        }
        assigned.forEach((id, ofMembers) -> members.put(id, ofMembers.size()));
        positions.forEach((id, known) -> assigned.getOrDefault(id, List.of()).stream()
                .flatMap(ofMember -> ofMember)
                .forEach(partition -> known.putIfAbsent(partition, GroupPosition.UNCOMMITTED)));
    }

    private void addShares(List<String> ids, Map<String, Map<TopicPartition, GroupPosition>> positions)
            throws IOException {
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(ids.stream()
                        .map(id -> new DescribeShareGroupOffsetsRequestGroup()
                                .setGroupId(id)
                                .setTopics(null))
                        .toList());
        Await.response(send(SHARE_VERSION, request, new DescribeShareGroupOffsetsResponseData())
                        .copy()
                        .orTimeout(SHARE_SECONDS_MAX, TimeUnit.SECONDS))
                .groups()
                .stream()
                .filter(group -> group.errorCode() == Errors.NONE.code())
                .forEach(group -> positions.put(group.groupId(), positions(group)));
    }

    private Map<TopicPartition, GroupPosition> positions(DescribeShareGroupOffsetsResponseGroup group) {
        Map<TopicPartition, GroupPosition> positions = new HashMap<>();
        group.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> positions.put(
                                new TopicPartition(topic.topicName(), partition.partitionIndex()),
                                partition.errorCode() == Errors.NONE.code()
                                        ? new GroupPosition(partition.startOffset(), partition.lag())
                                        : GroupPosition.UNREADABLE)));
        ClusterImage cluster = image.get();
        for (var topic : group.topics()) {
            // A partition that was added has no state until a worker reads it.
            int count = cluster.topic(topic.topicName())
                    .filter(found -> found.id().equals(topic.topicId()))
                    .map(found -> found.partitions().size())
                    .orElse(0);
            for (int index = 0; index < count; index++) {
                positions.putIfAbsent(new TopicPartition(topic.topicName(), index), GroupPosition.UNCOMMITTED);
            }
        }
        return positions;
    }

    private <T extends ApiMessage> T describe(ApiMessage request, T response) throws IOException {
        return Await.response(send(request.lowestSupportedVersion(), request, response));
    }

    private <T extends ApiMessage> CompletableFuture<T> send(short version, ApiMessage request, T response) {
        return requests.send(coordinator, ApiKeys.forId(request.apiKey()), version, request, response);
    }
}
