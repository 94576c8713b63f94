package io.millrace.console.groups;

import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.monitoring.lag.ConsumerLag;
import io.millrace.monitoring.lag.ConsumerLag.PartitionLag;
import io.millrace.monitoring.lag.GroupPosition;
import io.millrace.monitoring.lag.GroupPositionReader;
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
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the groups of the cluster, their committed offsets and their lag from all coordinators. */
public record GroupOffsets(ConsoleView view) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupOffsets.class);
    private static final short LIST_VERSION = 5;

    /** @param coordinator id of the broker that coordinates the group */
    record Group(String id, String state, String type, String protocol, int coordinator) {
        ListedGroup listed() {
            return new ListedGroup()
                    .setGroupId(id)
                    .setGroupState(state)
                    .setGroupType(type)
                    .setProtocolType(protocol);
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

    /** The positions of these groups in the topics that the user may describe. */
    Map<String, Map<TopicPartition, GroupPosition>> positions(List<Group> groups) {
        Map<String, Map<TopicPartition, GroupPosition>> positions = new HashMap<>();
        groups.stream().collect(Collectors.groupingBy(Group::coordinator)).forEach((broker, theirs) -> {
            try {
                positions.putAll(new GroupPositionReader(view.activity().requests(), broker)
                        .of(theirs.stream().map(Group::listed).toList()));
            } catch (IOException e) {
                LOG.debug("Broker {} does not return committed offsets", broker, e);
            }
        });
        positions.values().forEach(offsets -> offsets.keySet().removeIf(id -> !view.seesTopic(id.topic())));
        return positions;
    }

    Map<String, List<PartitionLag>> lags(List<Group> groups) {
        return lagsAt(positions(groups));
    }

    Map<String, List<PartitionLag>> lagsAt(Map<String, Map<TopicPartition, GroupPosition>> positions) {
        return view.activity().consumerLag().of(positions, System.currentTimeMillis());
    }

    /** For each of these topics, the groups that read it with their lag. */
    public Map<String, List<JsonObject>> readers(Set<String> topics) {
        Map<String, Map<TopicPartition, GroupPosition>> positions = positions(groups());
        positions.values().forEach(offsets -> offsets.keySet().removeIf(id -> !topics.contains(id.topic())));
        Map<String, List<JsonObject>> readers = new HashMap<>();
        for (var group : new TreeMap<>(lagsAt(positions)).entrySet()) {
            byTopic(group.getValue())
                    .forEach((topic, lags) -> readers.computeIfAbsent(topic, _ -> new ArrayList<>())
                            .add(new JsonObject()
                                    .put("group", group.getKey())
                                    .put("lag", records(lags))
                                    .put("behindMs", behindMs(lags))
                                    .put("uncommitted", leftOut(lags))));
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

    /** Counts the partitions whose records are in no lag, because the group has no offset in them. */
    static long leftOut(List<PartitionLag> lags) {
        return lags.stream().filter(PartitionLag::isLeftOut).count();
    }

    /** The largest time that a group is behind; {@link ConsumerLag#UNKNOWN} if none is known. */
    static long behindMs(List<PartitionLag> lags) {
        return lags.stream().mapToLong(PartitionLag::behindMs).max().orElse(0);
    }
}
