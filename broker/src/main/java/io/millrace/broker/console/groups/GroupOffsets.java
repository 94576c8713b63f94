package io.millrace.broker.console.groups;

import io.millrace.broker.console.view.ConsoleView;
import io.millrace.broker.console.view.JsonObject;
import io.millrace.broker.lag.ConsumerLag;
import io.millrace.broker.lag.ConsumerLag.PartitionLag;
import io.millrace.broker.lag.CoordinatedGroups;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the groups of the cluster, their committed offsets and their lag from all coordinators. */
public record GroupOffsets(ConsoleView view) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupOffsets.class);
    private static final short LIST_VERSION = 5;
    /** The last version with topic names. */
    private static final short FETCH_VERSION = 9;

    private static final short SHARE_VERSION = 1;

    /** @param coordinator id of the broker that coordinates the group */
    record Group(String id, String state, String type, String protocol, int coordinator) {
        boolean isShare() {
            return type.equalsIgnoreCase("share");
        }
    }

    /** Lists the groups that the user may describe. Those of brokers that do not answer are missing. */
    List<Group> groups() {
        List<Group> groups = new ArrayList<>();
        for (int broker : view.runningBrokers()) {
            try {
                ListGroupsResponseData response = view.sendAsBroker(
                        broker, LIST_VERSION, new ListGroupsRequestData(), new ListGroupsResponseData());
                for (ListedGroup group : response.groups()) {
                    groups.add(new Group(
                            group.groupId(), group.groupState(), group.groupType(), group.protocolType(), broker));
                }
            } catch (IOException e) {
                LOG.debug("Broker {} does not list its groups", broker, e);
            }
        }
        groups.removeIf(group -> !view.access().allows(AclOperation.DESCRIBE, ResourceType.GROUP, group.id()));
        return groups;
    }

    /** The committed offsets of these groups in the topics that the user may describe. For share groups, their start offsets. */
    Map<String, Map<TopicPartition, Long>> committed(List<Group> groups) {
        Map<Integer, List<OffsetFetchRequestGroup>> byCoordinator = new HashMap<>();
        for (Group group : groups.stream().filter(each -> !each.isShare()).toList()) {
            byCoordinator
                    .computeIfAbsent(group.coordinator(), _ -> new ArrayList<>())
                    .add(new OffsetFetchRequestGroup().setGroupId(group.id()).setTopics(null));
        }
        Map<String, Map<TopicPartition, Long>> committed = new HashMap<>();
        byCoordinator.forEach((broker, theirs) -> {
            try {
                OffsetFetchResponseData response = view.sendAsBroker(
                        broker,
                        FETCH_VERSION,
                        new OffsetFetchRequestData().setGroups(theirs),
                        new OffsetFetchResponseData());
                response.groups().forEach(group -> committed.put(group.groupId(), CoordinatedGroups.offsets(group)));
            } catch (IOException e) {
                LOG.debug("Broker {} does not return committed offsets", broker, e);
            }
        });
        groups.stream().filter(Group::isShare).forEach(group -> committed.put(group.id(), startOffsets(group)));
        committed.values().forEach(offsets -> offsets.keySet().removeIf(id -> !view.seesTopic(id.topic())));
        return committed;
    }

    private Map<TopicPartition, Long> startOffsets(Group group) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group.id())
                        .setTopics(null)));
        try {
            var response = view.sendAsBroker(
                    group.coordinator(), SHARE_VERSION, request, new DescribeShareGroupOffsetsResponseData());
            for (var topic : response.groups().getFirst().topics()) {
                for (var partition : topic.partitions()) {
                    if (partition.errorCode() == Errors.NONE.code() && partition.startOffset() >= 0) {
                        offsets.put(
                                new TopicPartition(topic.topicName(), partition.partitionIndex()),
                                partition.startOffset());
                    }
                }
            }
        } catch (IOException e) {
            LOG.debug("Broker {} does not return the offsets of a share group", group.coordinator(), e);
        }
        return offsets;
    }

    Map<String, List<PartitionLag>> lags(List<Group> groups) {
        return lagsAt(committed(groups));
    }

    Map<String, List<PartitionLag>> lagsAt(Map<String, Map<TopicPartition, Long>> committed) {
        return view.activity().consumerLag().of(committed, System.currentTimeMillis());
    }

    /** For each of these topics, the groups that read it with their lag. */
    public Map<String, List<JsonObject>> readers(Set<String> topics) {
        Map<String, Map<TopicPartition, Long>> committed = committed(groups());
        committed.values().forEach(offsets -> offsets.keySet().removeIf(id -> !topics.contains(id.topic())));
        Map<String, List<JsonObject>> readers = new HashMap<>();
        for (var group : new TreeMap<>(lagsAt(committed)).entrySet()) {
            byTopic(group.getValue())
                    .forEach((topic, lags) -> readers.computeIfAbsent(topic, _ -> new ArrayList<>())
                            .add(new JsonObject()
                                    .put("group", group.getKey())
                                    .put("lag", records(lags))
                                    .put("behindMs", behindMs(lags))));
        }
        return readers;
    }

    static Map<String, List<PartitionLag>> byTopic(List<PartitionLag> lags) {
        return lags.stream()
                .collect(Collectors.groupingBy(lag -> lag.partition().topic()));
    }

    static long records(List<PartitionLag> lags) {
        return lags.stream().mapToLong(PartitionLag::records).sum();
    }

    /** The largest time that a group is behind; {@link ConsumerLag#UNKNOWN} if none is known. */
    static long behindMs(List<PartitionLag> lags) {
        return lags.stream().mapToLong(PartitionLag::behindMs).max().orElse(0);
    }
}
