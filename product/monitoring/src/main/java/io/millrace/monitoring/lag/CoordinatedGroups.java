package io.millrace.monitoring.lag;

import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;

/** Reads the groups that this broker coordinates. The methods wait for the coordinator. */
public record CoordinatedGroups(GroupCoordinator coordinator, GroupPositionReader positions) {
    private static final GroupClient LIST = new GroupClient((short) 5, "metrics", "/127.0.0.1");

    public List<ListedGroup> list() throws IOException {
        return Await.response(coordinator.listGroups(LIST, new ListGroupsRequestData()))
                .groups();
    }

    /** Returns the partitions that a share group has read or been assigned, whether or not their state can be read. */
    public List<TopicPartition> sharePartitions(String groupId) throws IOException {
        return Await.response(coordinator.sharePartitions(groupId)).topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(index -> new TopicPartition(topic.name(), index)))
                .toList();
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
