package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.OffsetReader;
import io.millrace.client.Pieces;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;

/** Reads the positions of all groups of a running cluster. */
record GroupReader(Admin admin, TransferWarnings warnings) {
    private static final String OFFSETS_TOPIC = Topic.GROUP_METADATA_TOPIC_NAME;

    /** @param partitions the partitions that are copied */
    List<GroupPositions> read(List<TopicPartition> partitions) {
        List<GroupPositions> groups = new ArrayList<>();
        list().stream()
                .collect(Collectors.groupingBy(
                        group -> group.type().equals(Optional.of(GroupType.SHARE)),
                        Collectors.mapping(GroupListing::groupId, Collectors.toCollection(TreeSet::new))))
                .forEach((share, ids) -> Pieces.of(ids)
                        .forEach(piece -> groups.addAll(
                                share ? shareGroups(piece, partitions) : GroupPositions.read(admin, piece, false))));
        return groups;
    }

    /** Returns the share groups that read some of these topics, with their stored start offsets. */
    List<GroupPositions> shareStarts(Set<String> topics) {
        List<String> ids = list().stream()
                .filter(group -> group.type().equals(Optional.of(GroupType.SHARE)))
                .map(GroupListing::groupId)
                .distinct()
                .toList();
        return Pieces.of(ids).stream()
                .flatMap(piece -> GroupPositions.read(admin, piece, true).stream())
                .map(group -> group.only(partition -> topics.contains(partition.topic())))
                .filter(group -> !group.offsets().isEmpty())
                .toList();
    }

    /** ListGroups reports no error for the groups whose coordinator is offline or moves meanwhile. It leaves them out. */
    private List<GroupListing> list() {
        List<Node> before = coordinators();
        List<GroupListing> groups = List.copyOf(await(admin.listGroups().all()));
        if (!before.equals(coordinators())) {
            throw new CoordinatorNotAvailableException("The group coordinators keep changing. Run the command again");
        }
        return groups;
    }

    private List<Node> coordinators() {
        try {
            return await(admin.describeTopics(List.of(OFFSETS_TOPIC))
                            .topicNameValues()
                            .get(OFFSETS_TOPIC))
                    .partitions()
                    .stream()
                    .map(GroupReader::coordinator)
                    .toList();
        } catch (UnknownTopicOrPartitionException noGroupsYet) {
            return List.of();
        } catch (TopicAuthorizationException e) {
            warnings.add(
                    "Groups are left out if their coordinator is offline. To detect that, the user needs Describe on the topic "
                            + OFFSETS_TOPIC + '.');
            return List.of();
        }
    }

    static Node coordinator(TopicPartitionInfo partition) {
        if (partition.leader() == null || partition.leader().isEmpty()) {
            throw new CoordinatorNotAvailableException("Cannot read all groups: " + OFFSETS_TOPIC + '-'
                    + partition.partition() + " has no leader. Start the brokers with its replicas: "
                    + partition.replicas().stream().map(Node::idString).collect(Collectors.joining(", ")));
        }
        return partition.leader();
    }

    private List<GroupPositions> shareGroups(List<String> groups, List<TopicPartition> partitions) {
        var reader = new OffsetReader(admin);
        Map<TopicPartition, Long> ends = reader.list(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
        var states = reader.requestShareStates(groups);
        List<GroupPositions> positions = new ArrayList<>();
        for (String group : groups) {
            Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();
            await(states.get(group)).forEach((partition, state) -> {
                var end = ends.get(partition);
                if (state != null && end != null) {
                    starts.put(partition, new OffsetAndMetadata(shareStart(group, state, end, warnings)));
                }
            });
            positions.add(new GroupPositions(group, true, starts));
        }
        return positions;
    }

    /**
     * Returns the offset at which a share group continues. The start offset that Kafka reports stays behind the last
     * acknowledgements. The lag includes them, but does not tell their offsets.
     *
     * @param earlierEnd the last stable offset, read before the state so that the lag covers all records below it
     */
    static long shareStart(String group, SharePartitionOffsetInfo state, long earlierEnd, TransferWarnings warnings) {
        long lag = state.lag().orElse(Long.MAX_VALUE);
        if (lag == 0) {
            return Math.max(state.startOffset(), earlierEnd);
        }
        if (lag < earlierEnd - state.startOffset()) {
            warnings.add(
                    "Share group " + group
                            + " gets some acknowledged records again from this copy. To avoid that, let it read to the end before the last copy.");
        }
        return state.startOffset();
    }
}
