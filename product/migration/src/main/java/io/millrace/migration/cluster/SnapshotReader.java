package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.Pieces;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.metadata.config.TopicOrigin;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

/** Reads the topics and offsets of a running cluster. Changes nothing there. */
public final class SnapshotReader {
    private final ClusterLogs cluster;
    private final Admin admin;
    private final GroupReader groupReader;
    private final TransferWarnings warnings;

    public SnapshotReader(ClusterLogs cluster, TransferWarnings warnings) {
        this.cluster = cluster;
        this.admin = cluster.admin();
        this.warnings = warnings;
        this.groupReader = new GroupReader(admin, warnings);
    }

    /** Returns the selected topics, and the dead-letter topics of their queues. */
    public List<TopicDefinition> topics(TopicSelection selection) {
        return RequestRetries.call(() -> {
            Set<String> all = await(admin.listTopics().names());
            Set<String> names = new TreeSet<>(selection.select(all));
            if (!selection.isWholeCluster()) {
                List<GroupPositions> groups = groupReader.shareStarts(names);
                names.addAll(selection.letterTopics(names, groups, configs(groups)));
                names.retainAll(all);
            }
            return topics(names);
        });
    }

    /** Returns the dynamic configuration of the share groups that read some of these topics. */
    public Map<ConfigResource, Map<String, String>> queueConfigs(Set<String> topics) {
        return configs(groupReader.shareStarts(topics));
    }

    private Map<ConfigResource, Map<String, String>> configs(List<GroupPositions> groups) {
        return new PolicyReader(admin, "source", false, warnings)
                .groupConfigs(groups.stream().map(GroupPositions::group).toList());
    }

    public List<TopicDefinition> topics(Collection<String> names) {
        // Most topics inherit the same values, and share one map of them.
        Map<Map<String, String>, Map<String, String>> shared = new HashMap<>();
        return Pieces.of(names).stream()
                .flatMap(piece -> describe(piece, shared).stream())
                .toList();
    }

    private List<TopicDefinition> describe(List<String> names, Map<Map<String, String>, Map<String, String>> shared) {
        var descriptions = admin.describeTopics(names).topicNameValues();
        var configs = new ResourceReader(admin).requestConfigs(ConfigResource.Type.TOPIC, names);
        List<TopicDefinition> topics = names.stream()
                .map(name -> definition(await(descriptions.get(name)), config(name, configs.get(name)), shared))
                .toList();
        boolean isMillrace = await(configs.get(names.getFirst())).get(TopicConfigs.DURABILITY) != null;
        Map<String, TopicOrigin> origins = isMillrace ? TopicOrigins.read(cluster.admin(), names) : Map.of();
        return topics.stream()
                .map(topic -> Optional.ofNullable(origins.get(topic.name()))
                        .map(origin -> topic.with(Map.of(TopicConfigs.COPIED_FROM, origin.text())))
                        .orElse(topic))
                .toList();
    }

    /** The broker's refusal names neither the topic nor the permission. */
    private static Config config(String topic, @Nullable KafkaFuture<Config> response) {
        try {
            return await(response);
        } catch (TopicAuthorizationException _) {
            throw new TopicAuthorizationException(
                    "the user needs DescribeConfigs on the topic " + topic + " to copy its settings", Set.of(topic));
        }
    }

    private TopicDefinition definition(
            TopicDescription topic, Config config, Map<Map<String, String>, Map<String, String>> shared) {
        Map<String, String> own = new TreeMap<>();
        Map<String, String> defaults = new TreeMap<>();
        for (ConfigEntry entry : config.entries()) {
            if (InheritedSettings.followsReplicas(entry)) {
                continue;
            }
            boolean isOwn = entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
            if (entry.value() != null) {
                (isOwn ? own : defaults).put(entry.name(), entry.value());
            } else if (isOwn) {
                warnings.add("Topic " + topic.name() + " is copied without " + entry.name()
                        + ": the source hides its value.");
            }
        }
        return new TopicDefinition(
                topic.name(),
                Objects.requireNonNullElse(topic.topicId(), Uuid.ZERO_UUID),
                topic.partitions().size(),
                own,
                shared.computeIfAbsent(InheritedSettings.of(own, defaults), values -> values));
    }

    /** Reads the offsets of groups before those of the logs, so that no group is ahead of the records in the snapshot. */
    public ClusterSnapshot snapshot(List<TopicDefinition> topics, ClusterPolicies policies) {
        List<TopicPartition> partitions =
                topics.stream().flatMap(TopicDefinition::topicPartitions).toList();
        List<GroupPositions> groups = RequestRetries.call(() -> groupReader.read(partitions));
        Map<TopicPartition, Long> starts = cluster.offsets(partitions, OffsetSpec.earliest());
        Map<TopicPartition, Long> ends = cluster.offsets(partitions, OffsetSpec.latest());
        List<PartitionRange> ranges = new ArrayList<>();
        for (TopicDefinition topic : topics) {
            topic.topicPartitions()
                    .forEach(partition -> ranges.add(new PartitionRange(
                            partition,
                            Objects.requireNonNull(starts.get(partition)),
                            Objects.requireNonNull(ends.get(partition)),
                            topic.compacted())));
        }
        var snapshot = new ClusterSnapshot(topics, ranges, groups, policies);
        return snapshot.only(snapshot.topicNames());
    }
}
