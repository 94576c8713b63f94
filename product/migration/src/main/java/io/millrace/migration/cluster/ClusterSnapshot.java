package io.millrace.migration.cluster;

import io.millrace.migration.records.PartitionRange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The state of a source at one time, without the records themselves.
 *
 * @param ranges from log start offset to high watermark, for each partition of the topics
 */
public record ClusterSnapshot(
        List<TopicDefinition> topics,
        List<PartitionRange> ranges,
        List<GroupPositions> groups,
        ClusterPolicies policies) {
    /** Keeps some topics, and the offsets of groups in their partitions. */
    public ClusterSnapshot only(Set<String> names) {
        List<PartitionRange> kept = ranges.stream()
                .filter(range -> names.contains(range.partition().topic()))
                .toList();
        Set<TopicPartition> partitions =
                kept.stream().map(PartitionRange::partition).collect(Collectors.toSet());
        return new ClusterSnapshot(
                topics.stream().filter(topic -> names.contains(topic.name())).toList(),
                kept,
                groups.stream()
                        .map(group -> group.only(partitions::contains))
                        .filter(group -> !group.offsets().isEmpty())
                        .toList(),
                policies);
    }

    /**
     * Keeps the selected topics, and the dead-letter topics of their queues.
     *
     * @param configs has the dynamic configuration of the groups
     * @param inTarget the ids of the target's topics. A target that still has the original of a dead-letter topic needs no copy of it
     */
    public ClusterSnapshot only(
            TopicSelection selection, Map<ConfigResource, Map<String, String>> configs, Set<Uuid> inTarget) {
        Set<String> names = new HashSet<>(selection.select(topicNames()));
        Set<String> letters = selection.letterTopics(names, groups, configs);
        topics.stream()
                .filter(topic -> letters.contains(topic.name()) && !inTarget.contains(topic.id()))
                .forEach(topic -> names.add(topic.name()));
        return only(names);
    }

    public ClusterSnapshot with(ClusterPolicies others) {
        return new ClusterSnapshot(topics, ranges, groups, others);
    }

    /** Sets configuration values for all topics. */
    public ClusterSnapshot withTopicConfig(Map<String, String> values) {
        return new ClusterSnapshot(
                topics.stream().map(topic -> topic.with(values)).toList(), ranges, groups, policies);
    }

    public List<String> shareGroups() {
        return groups.stream()
                .filter(GroupPositions::share)
                .map(GroupPositions::group)
                .toList();
    }

    /**
     * Returns the share groups that have a dead-letter topic. Retention spares their unfinished jobs.
     *
     * @param configs has the dynamic configuration of the groups
     */
    List<GroupPositions> queues(Map<ConfigResource, Map<String, String>> configs) {
        return groups.stream()
                .filter(group -> !group.letterTopic(configs).orElse("").isEmpty())
                .toList();
    }

    public Set<String> topicNames() {
        return topics.stream().map(TopicDefinition::name).collect(Collectors.toSet());
    }

    public Map<String, Uuid> topicIds() {
        return topics.stream().collect(Collectors.toMap(TopicDefinition::name, TopicDefinition::id));
    }

    /** Leaves out some topics, and the offsets of groups in their partitions. */
    public ClusterSnapshot without(Set<String> names) {
        return names.isEmpty()
                ? this
                : only(topicNames().stream()
                        .filter(name -> !names.contains(name))
                        .collect(Collectors.toSet()));
    }

    public List<TopicPartition> partitions() {
        return ranges.stream().map(PartitionRange::partition).toList();
    }
}
