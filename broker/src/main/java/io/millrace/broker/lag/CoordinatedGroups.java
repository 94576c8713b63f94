package io.millrace.broker.lag;

import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;

/** Reads the committed offsets of the groups that this broker coordinates. */
public record CoordinatedGroups(GroupCoordinator coordinator) {
    private static final GroupClient LIST = new GroupClient((short) 5, "metrics", "/127.0.0.1");
    private static final GroupClient FETCH = new GroupClient((short) 9, "metrics", "/127.0.0.1");

    /** Returns the committed offsets by group. Waits for the coordinator. */
    public Map<String, Map<TopicPartition, Long>> committed() throws IOException {
        Map<String, CompletableFuture<OffsetFetchResponseGroup>> fetches = new HashMap<>();
        for (ListedGroup group : Await.response(coordinator.listGroups(LIST, new ListGroupsRequestData()))
                .groups()) {
            OffsetFetchRequestGroup request =
                    new OffsetFetchRequestGroup().setGroupId(group.groupId()).setTopics(null);
            fetches.put(group.groupId(), coordinator.fetchOffsets(FETCH, request, false));
        }
        Map<String, Map<TopicPartition, Long>> committed = new HashMap<>();
        for (Map.Entry<String, CompletableFuture<OffsetFetchResponseGroup>> fetch : fetches.entrySet()) {
            OffsetFetchResponseGroup group = Await.response(fetch.getValue());
            if (group.errorCode() == Errors.NONE.code()) {
                committed.put(fetch.getKey(), offsets(group));
            }
        }
        return committed;
    }

    /** Returns the state of each group, such as Empty or Stable. Waits for the coordinator. */
    public Map<String, String> states() throws IOException {
        Map<String, String> states = new HashMap<>();
        Await.response(coordinator.listGroups(LIST, new ListGroupsRequestData()))
                .groups()
                .forEach(group -> states.put(group.groupId(), group.groupState()));
        return states;
    }

    /** The committed offsets in a response. */
    public static Map<TopicPartition, Long> offsets(OffsetFetchResponseGroup group) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        group.topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.committedOffset() >= 0)
                        .forEach(partition -> offsets.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                partition.committedOffset())));
        return offsets;
    }
}
