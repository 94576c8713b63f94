package io.millrace.broker.lag;

import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/** Reads the groups that this broker coordinates. The methods wait for the coordinator. */
public record CoordinatedGroups(GroupCoordinator coordinator, GroupPositionReader positions) {
    private static final GroupClient LIST = new GroupClient((short) 5, "metrics", "/127.0.0.1");

    /**
     * Groups with their positions.
     *
     * @param isComplete false if the coordinator is still loading groups, or does not return the positions of one
     */
    public record Listing(
            List<ListedGroup> groups, Map<String, Map<TopicPartition, GroupPosition>> positions, boolean isComplete) {}

    public Listing list(Predicate<String> ids) throws IOException {
        var response = Await.response(coordinator.listGroups(LIST, new ListGroupsRequestData()));
        List<ListedGroup> groups = response.groups().stream()
                .filter(group -> ids.test(group.groupId()))
                .toList();
        Map<String, Map<TopicPartition, GroupPosition>> found = positions.of(groups);
        return new Listing(groups, found, response.errorCode() == Errors.NONE.code() && found.size() == groups.size());
    }

    /** Returns the partitions that a share group has read or been assigned, whether or not their state can be read. */
    public List<TopicPartition> sharePartitions(String groupId) throws IOException {
        return Await.response(coordinator.sharePartitions(groupId)).topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(index -> new TopicPartition(topic.name(), index)))
                .toList();
    }
}
