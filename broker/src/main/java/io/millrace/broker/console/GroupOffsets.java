package io.millrace.broker.console;

import io.millrace.broker.lag.Await;
import io.millrace.broker.lag.ConsumerLag;
import io.millrace.broker.lag.ConsumerLag.PartitionLag;
import io.millrace.broker.lag.CoordinatedGroups;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the groups of the cluster, their committed offsets and their lag from all coordinators. */
record GroupOffsets(ConsoleView view) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupOffsets.class);
    private static final short LIST_VERSION = 5;
    /** The last version with topic names. */
    private static final short FETCH_VERSION = 9;

    /** @param coordinator id of the broker that coordinates the group */
    record Group(String id, String state, String type, String protocol, int coordinator) {}

    /** Lists all groups. Those of brokers that do not answer are missing. */
    List<Group> groups() {
        List<Group> groups = new ArrayList<>();
        for (int broker : view.runningBrokers()) {
            try {
                ListGroupsResponseData response = Await.response(view.requests()
                        .send(
                                broker,
                                ApiKeys.LIST_GROUPS,
                                LIST_VERSION,
                                new ListGroupsRequestData(),
                                new ListGroupsResponseData()));
                for (ListedGroup group : response.groups()) {
                    groups.add(new Group(
                            group.groupId(), group.groupState(), group.groupType(), group.protocolType(), broker));
                }
            } catch (IOException e) {
                LOG.debug("Broker {} does not list its groups", broker, e);
            }
        }
        return groups;
    }

    /** The committed offsets of these groups. */
    Map<String, Map<TopicPartition, Long>> committed(List<Group> groups) {
        Map<Integer, List<OffsetFetchRequestGroup>> byCoordinator = new HashMap<>();
        for (Group group : groups) {
            byCoordinator
                    .computeIfAbsent(group.coordinator(), _ -> new ArrayList<>())
                    .add(new OffsetFetchRequestGroup().setGroupId(group.id()).setTopics(null));
        }
        Map<String, Map<TopicPartition, Long>> committed = new HashMap<>();
        byCoordinator.forEach((broker, theirs) -> {
            try {
                OffsetFetchResponseData response = Await.response(view.requests()
                        .send(
                                broker,
                                ApiKeys.OFFSET_FETCH,
                                FETCH_VERSION,
                                new OffsetFetchRequestData().setGroups(theirs),
                                new OffsetFetchResponseData()));
                response.groups().forEach(group -> committed.put(group.groupId(), CoordinatedGroups.offsets(group)));
            } catch (IOException e) {
                LOG.debug("Broker {} does not return committed offsets", broker, e);
            }
        });
        return committed;
    }

    Map<String, List<PartitionLag>> lags(List<Group> groups) {
        return view.lag().of(committed(groups), System.currentTimeMillis());
    }

    /** The lag of all groups in one topic. */
    Map<String, List<PartitionLag>> lags(String topic) {
        Map<String, Map<TopicPartition, Long>> committed = committed(groups());
        committed
                .values()
                .forEach(offsets -> offsets.keySet().removeIf(id -> !id.topic().equals(topic)));
        return view.lag().of(committed, System.currentTimeMillis());
    }

    /** The largest time that a group is behind; {@link ConsumerLag#UNKNOWN} if none is known. */
    static long behindMs(List<PartitionLag> lags) {
        return lags.stream().mapToLong(PartitionLag::behindMs).max().orElse(0);
    }
}
