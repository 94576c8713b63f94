package io.millrace.standby.director;

import io.millrace.client.AdminResponses;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.GroupPositions;
import io.millrace.migration.cluster.SnapshotReader;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.standby.operation.ReadFinishedJobsOperation.Queue;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the groups of this cluster back before its logs are truncated. They would otherwise skip the records that get those offsets. */
final class GroupRewind {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRewind.class);

    /** Members can join again at once, and a promotion must not wait for them. */
    private static final int ATTEMPTS = 5;

    private GroupRewind() {}

    /** @param limits the new ends of the partitions that are truncated */
    static void run(Clusters clusters, Map<TopicPartition, Long> limits) {
        if (limits.isEmpty()) {
            return;
        }
        var reader = new SnapshotReader(clusters.own(), clusters.warnings);
        List<TopicDefinition> topics = reader.topics(
                limits.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        List<GroupPositions> groups =
                reader.snapshot(topics, ClusterPolicies.NONE).groups();
        var jobs = new FinishedJobs(clusters);
        groups.stream()
                .filter(GroupPositions::share)
                .forEach(group -> group.offsets().keySet().stream()
                        .filter(limits::containsKey)
                        .forEach(partition -> jobs.truncate(
                                new Queue(group.group(), partition), limits.getOrDefault(partition, 0L))));
        List<GroupPositions> ahead = groups.stream()
                .map(group -> new GroupPositions(
                        group.group(),
                        group.share(),
                        group.offsets().entrySet().stream()
                                .filter(each ->
                                        each.getValue().offset() > limits.getOrDefault(each.getKey(), Long.MAX_VALUE))
                                .collect(Collectors.toMap(
                                        Map.Entry::getKey,
                                        each -> new OffsetAndMetadata(limits.getOrDefault(each.getKey(), 0L))))))
                .filter(group -> !group.offsets().isEmpty())
                .toList();
        ClusterCopy copy = clusters.newCopy(clusters.own());
        List<String> refused = copy.overwriteGroups(ahead);
        for (int attempt = 0; attempt < ATTEMPTS && !refused.isEmpty(); attempt++) {
            refused.forEach(group -> removeMembers(clusters, group));
            refused = copy.overwriteGroups(ahead);
        }
        refused.forEach(group -> LOG.warn(
                "The group {} has offsets behind the new end of its partitions, and may skip records. Stop its members, and run 'millrace group reset'",
                group));
    }

    /** Only the offsets of a group without members can be set. They join again, and continue at those offsets. */
    private static void removeMembers(Clusters clusters, String group) {
        try {
            AdminResponses.await(clusters.own()
                    .admin()
                    .removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions())
                    .all());
        } catch (KafkaException | IllegalArgumentException e) {
            LOG.info("Cannot remove the members of the group {}: {}", group, e.getMessage());
        }
    }
}
