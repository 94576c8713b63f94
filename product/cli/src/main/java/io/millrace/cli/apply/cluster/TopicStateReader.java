package io.millrace.cli.apply.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.cli.apply.plan.ForeignTopics;
import io.millrace.cli.apply.plan.Prefixes;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.apply.plan.Resources.QueueSpec;
import io.millrace.cli.apply.plan.Resources.TopicSpec;
import io.millrace.cli.apply.plan.Section;
import io.millrace.cli.group.QueueSetup;
import io.millrace.client.OffsetReader;
import io.millrace.client.Pieces;
import io.millrace.client.ResourceReader;
import io.millrace.insight.change.SettingText;
import io.millrace.metadata.InternalTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/** Reads topics and queues into {@code found}, and the defaults of topics into {@code inherited}, for a {@link ClusterStateReader}. */
record TopicStateReader(
        Admin admin,
        Resources wanted,
        Prefixes prefixes,
        Resources found,
        List<String> gaps,
        Map<String, String> inherited) {
    /** Before topics are pruned, it reads all queues, whose dead-letter topics have to stay. Returns false if it may have missed one. */
    boolean readQueues() {
        Set<String> names = new TreeSet<>(wanted.queues().keySet());
        boolean isComplete = true;
        if (prefixes.has(Section.QUEUES) || prefixes.has(Section.TOPICS)) {
            isComplete = listQueues(names);
        }
        List<String> hidden = new ArrayList<>();
        for (List<String> piece : Pieces.of(names)) {
            var configs = new ResourceReader(admin).requestConfigs(ConfigResource.Type.GROUP, piece);
            for (String name : piece) {
                try {
                    Map<String, String> config =
                            own(await(configs.get(name)), ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG);
                    config.entrySet()
                            .removeIf(entry -> !QueueSetup.isQueueKey(entry.getKey())
                                    || entry.getValue().isEmpty());
                    if (!config.isEmpty()) {
                        found.queues()
                                .put(
                                        name,
                                        new QueueSpec(
                                                prefixes.covers(Section.QUEUES, name)
                                                        ? jobTopics(name)
                                                        : Optional.empty(),
                                                config));
                    }
                } catch (AuthorizationException e) {
                    isComplete = false;
                    if (wanted.queues().containsKey(name) || prefixes.covers(Section.QUEUES, name)) {
                        hidden.add(name);
                    }
                } catch (InvalidRequestException | UnsupportedVersionException e) {
                    gaps.add("The cluster has no queues: " + e.getMessage());
                    return false;
                }
            }
        }
        HiddenNames.gap("You may not read the settings of these groups", hidden, "DescribeConfigs")
                .ifPresent(gaps::add);
        return isComplete;
    }

    private Optional<List<String>> jobTopics(String queue) {
        try {
            return Optional.of(new OffsetReader(admin)
                    .shareStates(queue).keySet().stream()
                            .map(TopicPartition::topic)
                            .distinct()
                            .sorted()
                            .toList());
        } catch (GroupIdNotFoundException withoutWorkers) {
            return Optional.of(List.of());
        } catch (AuthorizationException | UnsupportedVersionException hidden) {
            return Optional.empty();
        }
    }

    /** Adds the names of groups that may be queues. Returns false if the user can list only some: those with offsets. */
    private boolean listQueues(Set<String> names) {
        try {
            new ResourceReader(admin)
                    .configuredResources().stream()
                            .filter(resource -> resource.type() == ConfigResource.Type.GROUP)
                            .map(ConfigResource::name)
                            .forEach(names::add);
            return true;
        } catch (AuthorizationException e) {
            if (prefixes.has(Section.QUEUES)) {
                gaps.add("You may not list all queues. That needs DescribeConfigs on the cluster.");
            }
            await(admin.listGroups().all()).stream()
                    .filter(group -> group.type().equals(Optional.of(GroupType.SHARE)))
                    .map(GroupListing::groupId)
                    .forEach(names::add);
            return false;
        }
    }

    /** Returns the names within the prefixes that it has skipped as {@link ForeignTopics}. */
    List<String> readTopics() {
        Set<String> names = new TreeSet<>(wanted.topics().keySet());
        for (QueueSpec queue : wanted.queues().values()) {
            Stream.concat(queue.knownTopics(), queue.deadLetters().stream())
                    .filter(Topic::isValid)
                    .forEach(names::add);
        }
        Set<String> foreign = new TreeSet<>();
        if (prefixes.has(Section.TOPICS)) {
            await(admin.listTopics().names()).stream()
                    .filter(name -> prefixes.covers(Section.TOPICS, name) && !InternalTopics.isOfBrokersOrWorkers(name))
                    .forEach(name -> (ForeignTopics.contains(name) ? foreign : names).add(name));
            probe();
        }
        List<String> hidden = new ArrayList<>();
        Pieces.of(names).forEach(piece -> read(piece, hidden));
        HiddenNames.gap("You may not read these topics", hidden, "Describe and DescribeConfigs")
                .ifPresent(gaps::add);
        return List.copyOf(foreign);
    }

    private void probe() {
        List<String> hidden = new ResourceReader(admin)
                .hiddenTopics(prefixes.of(Section.TOPICS), found.acls(), name -> !ForeignTopics.contains(name));
        HiddenNames.gap("You may not see all topics with these names", hidden, "Describe")
                .ifPresent(gaps::add);
    }

    private static Optional<TopicDescription> describe(@Nullable KafkaFuture<TopicDescription> answer) {
        try {
            return Optional.of(await(answer));
        } catch (UnknownTopicOrPartitionException missing) {
            return Optional.empty();
        }
    }

    private void read(List<String> names, List<String> hidden) {
        Map<TopicPartition, PartitionReassignment> moves = new HashMap<>(moves());
        var descriptions = admin.describeTopics(names).topicNameValues();
        var configs = new ResourceReader(admin).requestConfigs(ConfigResource.Type.TOPIC, names);
        List<TopicDescription> topics = new ArrayList<>();
        Map<String, Map<String, String>> settings = new HashMap<>();
        for (String name : names) {
            try {
                describe(descriptions.get(name)).ifPresent(topic -> {
                    Config config = await(configs.get(name));
                    settings.put(name, own(config, ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG));
                    config.entries().stream()
                            .filter(entry -> entry.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                                    && entry.value() != null)
                            .forEach(entry -> inherited.putIfAbsent(entry.name(), entry.value()));
                    topics.add(topic);
                });
            } catch (AuthorizationException e) {
                hidden.add(name);
            }
        }
        moves.putAll(moves());
        for (TopicDescription topic : topics) {
            found.topics()
                    .put(
                            topic.name(),
                            new TopicSpec(
                                    topic.partitions().size(),
                                    replicas(topic, moves),
                                    settings.getOrDefault(topic.name(), Map.of())));
        }
    }

    /** A partition that moves has its old and its new replicas, of which only the new ones count. */
    static int replicas(TopicDescription topic, Map<TopicPartition, PartitionReassignment> moves) {
        return topic.partitions().stream()
                .mapToInt(partition -> {
                    PartitionReassignment move = moves.get(new TopicPartition(topic.name(), partition.partition()));
                    return move == null
                            ? partition.replicas().size()
                            : move.replicas().size() - move.removingReplicas().size();
                })
                .min()
                .orElse(Resources.UNSET);
    }

    private Map<TopicPartition, PartitionReassignment> moves() {
        try {
            return await(admin.listPartitionReassignments().reassignments());
        } catch (AuthorizationException | UnsupportedVersionException unknown) {
            return Map.of();
        }
    }

    private static Map<String, String> own(Config config, ConfigEntry.ConfigSource source) {
        Map<String, String> own = new TreeMap<>();
        for (ConfigEntry entry : config.entries()) {
            if (entry.source() == source && entry.value() != null && !SettingText.isTransient(entry.name())) {
                own.put(entry.name(), SettingText.canonical(entry.name(), entry.value()));
            }
        }
        return own;
    }
}
