package io.millrace.insight.lag;

import io.millrace.broker.api.Await;
import io.millrace.coordinator.group.GroupCoordinator;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/** Reads the groups that this broker coordinates. The methods wait for the coordinator. */
public record CoordinatedGroups(GroupCoordinator coordinator, GroupPositionReader positions) {

    /**
     * Groups with their positions.
     *
     * @param members their number, for the empty groups and for those of consumers and of Kafka Streams
     * @param isComplete false if the coordinator is still loading groups, or does not return the positions of one
     */
    public record Listing(
            List<ListedGroup> groups,
            Map<String, Map<TopicPartition, GroupPosition>> positions,
            Map<String, Integer> members,
            boolean isComplete) {}

    public Listing list(Predicate<String> ids) throws IOException {
        return positions.list(ids);
    }

    /** Returns the partitions that a share group has read or been assigned, whether or not their state can be read. */
    public List<TopicPartition> sharePartitions(String groupId) throws IOException {
        return Await.response(coordinator.sharePartitions(groupId)).topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(index -> new TopicPartition(topic.name(), index)))
                .toList();
    }
}
