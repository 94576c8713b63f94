package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.StreamsTopology;
import io.millrace.coordinator.group.record.StreamsTopology.InternalTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.jspecify.annotations.Nullable;

/** The topology in the request of a member that joins: checks it, and converts it to that of the group. */
final class TopologyRequest {
    private static final int MAX_SUBTOPOLOGIES = 1_000;
    private static final int MAX_TOPICS = 5_000;

    private TopologyRequest() {}

    /** Returns why no cluster could run this topology, or null. */
    static @Nullable String problem(Topology topology) {
        if (topology.subtopologies().size() > MAX_SUBTOPOLOGIES) {
            return "The topology has " + topology.subtopologies().size() + " subtopologies, but the maximum is "
                    + MAX_SUBTOPOLOGIES + ".";
        }
        Set<String> ids = new HashSet<>();
        long topics = 0;
        for (Subtopology subtopology : topology.subtopologies()) {
            String problem = ids.add(subtopology.subtopologyId())
                    ? problem(subtopology)
                    : "Subtopology " + subtopology.subtopologyId() + " occurs twice.";
            if (problem != null) {
                return problem;
            }
            topics += topicNames(subtopology).count();
        }
        if (topics > MAX_TOPICS) {
            return "The topology names " + topics + " topics, but the maximum is " + MAX_TOPICS + ".";
        }
        Set<String> underivable = new PartitionCounts(convert(topology), _ -> 1).deriveRepartitionTopics();
        return underivable.isEmpty() ? null : PartitionCounts.underivable(underivable);
    }

    private static @Nullable String problem(Subtopology subtopology) {
        String id = subtopology.subtopologyId();
        if (subtopology.sourceTopics().isEmpty()
                && subtopology.repartitionSourceTopics().isEmpty()) {
            return "Subtopology " + id + " has no source topic.";
        }
        for (TopicInfo changelog : subtopology.stateChangelogTopics()) {
            if (changelog.partitions() != 0) {
                return "Changelog topic " + changelog.name()
                        + " must have an undefined partition count, but it is set to " + changelog.partitions() + ".";
            }
        }
        for (TopicInfo topic : subtopology.repartitionSourceTopics()) {
            if (topic.partitions() < 0) {
                return "Repartition topic " + topic.name() + " cannot have " + topic.partitions() + " partitions.";
            }
        }
        String invalidName = topicNames(subtopology)
                .filter(name -> Topic.isInternal(name) || !Topic.isValid(name))
                .findFirst()
                .orElse(null);
        if (invalidName != null) {
            return Topic.isInternal(invalidName)
                    ? "Use of Kafka internal topics " + invalidName + " in a Kafka Streams topology is prohibited."
                    : "Topic names " + invalidName + " are not valid topic names.";
        }
        boolean areIndexesValid = subtopology.copartitionGroups().stream()
                .allMatch(group -> group.sourceTopicRegex().isEmpty()
                        && areIndexes(
                                group.sourceTopics(), subtopology.sourceTopics().size())
                        && areIndexes(
                                group.repartitionSourceTopics(),
                                subtopology.repartitionSourceTopics().size()));
        return areIndexesValid ? null : "A copartition group of subtopology " + id + " names an unknown topic.";
    }

    private static boolean areIndexes(List<Short> indexes, int size) {
        return indexes.stream().allMatch(index -> index >= 0 && index < size);
    }

    private static Stream<String> topicNames(Subtopology subtopology) {
        return Stream.of(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSinkTopics().stream(),
                        subtopology.repartitionSourceTopics().stream().map(TopicInfo::name),
                        subtopology.stateChangelogTopics().stream().map(TopicInfo::name))
                .flatMap(names -> names);
    }

    /** Converts a topology whose copartition groups are valid. */
    static StreamsTopology convert(Topology topology) {
        return new StreamsTopology(
                topology.epoch(),
                topology.subtopologies().stream().map(TopologyRequest::convert).toList());
    }

    private static StreamsTopology.Subtopology convert(Subtopology subtopology) {
        Set<Set<String>> copartitioned = new HashSet<>();
        for (CopartitionGroup group : subtopology.copartitionGroups()) {
            Set<String> names = new HashSet<>();
            group.sourceTopics()
                    .forEach(index -> names.add(subtopology.sourceTopics().get(index)));
            group.repartitionSourceTopics()
                    .forEach(index -> names.add(
                            subtopology.repartitionSourceTopics().get(index).name()));
            copartitioned.add(names);
        }
        return new StreamsTopology.Subtopology(
                subtopology.subtopologyId(),
                subtopology.sourceTopics(),
                subtopology.repartitionSinkTopics(),
                internalTopics(subtopology.repartitionSourceTopics()),
                internalTopics(subtopology.stateChangelogTopics()),
                copartitioned);
    }

    private static List<InternalTopic> internalTopics(List<TopicInfo> topics) {
        return topics.stream()
                .map(topic -> new InternalTopic(
                        topic.name(), topic.partitions(), topic.replicationFactor(), pairs(topic.topicConfigs())))
                .toList();
    }

    static Map<String, String> pairs(List<KeyValue> pairs) {
        Map<String, String> map = new TreeMap<>();
        pairs.forEach(pair -> map.put(pair.key(), pair.value()));
        return map;
    }
}
