package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.Pieces;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.client.ResourceWriter;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.config.TopicOrigin;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.migration.MigrationException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** Creates the source's topics in the target, and keeps their partition counts and configurations up to date. */
final class TopicCopy {
    private static final String TIERED = TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;

    private final Admin admin;
    private final TopicChanges target;
    private final Optional<Short> replicas;
    private final TransferWarnings warnings;
    private final Config defaults;
    private final Map<String, TopicDefinition> copied = new HashMap<>();
    private final Map<String, Uuid> targetIds = new HashMap<>();

    private KeptSettings kept = (_, _, _) -> false;

    /** The topics that have kept a setting which differs from the source's. */
    private final Set<String> withOwnSettings = new HashSet<>();

    /** Whether the target accepts these values for a new topic. */
    private final Map<Map<String, String>, Boolean> accepted = new HashMap<>();

    /** Tells which settings of the target's topics stay, although the source has another value. */
    interface KeptSettings {
        boolean contains(String topic, ConfigEntry present, String ofSource);
    }

    /** @throws MigrationException if the target is not Millrace */
    TopicCopy(Admin admin, TopicChanges target, Optional<Short> replicas, TransferWarnings warnings) {
        this.admin = admin;
        this.target = target;
        this.replicas = replicas;
        this.warnings = warnings;
        this.defaults = probe(Map.of());
        if (defaults.get(TopicConfigs.DURABILITY) == null) { // only Millrace has this key
            throw new MigrationException(
                    MigrationException.Kind.INVALID_ARGUMENT,
                    "The target is not a Millrace cluster, so it cannot keep offsets. Check --bootstrap. To copy to Apache Kafka, use MirrorMaker 2.");
        }
    }

    /** Returns the configuration that a new topic would have in the target. */
    private Config probe(Map<String, String> configs) {
        var probe = new NewTopic(InternalTopics.PROBE_PREFIX + UUID.randomUUID(), Optional.of(1), replicas)
                .configs(configs);
        return await(
                new ResourceWriter(admin, true).createTopics(List.of(probe)).config(probe.name()));
    }

    private boolean targetAccepts(Map<String, String> configs) {
        return accepted.computeIfAbsent(configs, _ -> {
            Map<String, String> values = new HashMap<>(configs);
            SettingConflicts.resolve(withPresent(configs, defaults))
                    .forEach(each -> values.put(each.key(), each.value()));
            try {
                probe(values);
                return true;
            } catch (InvalidConfigurationException refused) {
                return false;
            }
        });
    }

    private boolean targetHasStore() {
        return targetAccepts(
                Map.of(TIERED, "true", TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE));
    }

    static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    /**
     * @param clusterId of the source; empty if it is not known
     * @param origins reads those of the target's topics
     * @param check gets the partitions that the target already has, before anything is changed
     */
    void copy(
            List<TopicDefinition> topics,
            String clusterId,
            StoppedTopics stopped,
            Function<Set<String>, Map<String, TopicOrigin>> origins,
            Consumer<List<TopicPartition>> check) {
        stopReplaced(topics, stopped);
        List<TopicDefinition> changed = topics.stream()
                .filter(topic -> !stopped.contains(topic.name()) && !topic.equals(copied.get(topic.name())))
                .toList();
        if (changed.isEmpty()) {
            return;
        }
        Map<String, TopicDescription> existing = RequestRetries.call(() -> describe(changed));
        Map<String, TopicOrigin> present = origins.apply(existing.keySet());
        List<TopicPartition> partitions = new ArrayList<>();
        for (TopicDefinition topic : changed) {
            TopicDescription found = existing.get(topic.name());
            if (found != null) {
                OriginRules.conflict(topic, found.topicId(), present.getOrDefault(topic.name(), TopicOrigin.NONE))
                        .ifPresentOrElse(
                                reason -> stopped.stop(topic.name(), reason),
                                () -> topic.topicPartitions()
                                        .limit(found.partitions().size())
                                        .forEach(partitions::add));
            }
        }
        check.accept(partitions);
        for (TopicDefinition topic : changed) {
            stopped.attempt(
                    topic.name(),
                    () -> write(
                            topic,
                            clusterId,
                            existing.get(topic.name()),
                            present.getOrDefault(topic.name(), TopicOrigin.NONE)));
        }
    }

    private void write(TopicDefinition topic, String clusterId, @Nullable TopicDescription found, TopicOrigin present) {
        boolean isOriginal = found != null && found.topicId().equals(topic.id());
        TopicOrigin next = isOriginal ? present : OriginRules.next(topic, clusterId, present);
        Map<String, String> origin = next.equals(present) ? Map.of() : Map.of(TopicConfigs.COPIED_FROM, next.text());
        if (found == null) {
            Map<String, String> values = missingValues(topic, defaults);
            values.putAll(origin);
            var created = new NewTopic(topic.name(), Optional.of(topic.partitions()), replicas).configs(values);
            targetIds.put(topic.name(), target.create(created));
            if (topic.takesDeadLetters()) {
                warnings.add(
                        "The copy does not know which dead letters were redriven. If it has some, the first"
                                + " 'millrace queue redrive GROUP' of a queue needs --copied-since with the time of the last redrive in the source.");
            }
        } else {
            updatePartitions(topic, found.partitions().size());
            updateConfig(topic, origin);
            targetIds.put(topic.name(), found.topicId());
        }
        copied.put(topic.name(), topic);
    }

    void keepSettings(KeptSettings condition) {
        kept = condition;
    }

    /** Whether the target has a topic with other settings than the source's, which may so depend on the target's defaults. */
    boolean hasOtherTopics() {
        return RequestRetries.call(() -> await(admin.listTopics().names())).stream()
                .anyMatch(name ->
                        !name.startsWith("__") && (!copied.containsKey(name) || withOwnSettings.contains(name)));
    }

    /** Stops the topics that have another id on either side than when they were copied. */
    void stopReplaced(List<TopicDefinition> topics, StoppedTopics stopped) {
        Map<String, Uuid> inTarget = copied.isEmpty() ? Map.of() : ClusterIdentity.topicIds(admin);
        for (TopicDefinition topic : topics) {
            String name = topic.name();
            TopicDefinition before = copied.get(name);
            if (before == null || stopped.contains(name)) {
                continue;
            }
            Uuid id = inTarget.get(name);
            if (!before.id().equals(topic.id())) {
                stopped.stop(name, OriginRules.recreated(topic, before.id().toString()));
            } else if (id == null ? !exists(name) : !id.equals(targetIds.get(name))) {
                stopped.stop(
                        name, "Topic " + name + " was deleted in the target. Run the command again to copy it anew.");
            }
        }
    }

    /** A broker may not list a new topic yet. Before it denies the topic's configuration, it catches up with the controller. */
    boolean exists(String topic) {
        try {
            var _ = new ResourceReader(admin).topicConfig(topic);
            return true;
        } catch (UnknownTopicOrPartitionException deleted) {
            return false;
        }
    }

    private Map<String, TopicDescription> describe(List<TopicDefinition> topics) {
        Set<String> names = await(admin.listTopics().names());
        return Pieces.of(topics.stream()
                        .map(TopicDefinition::name)
                        .filter(names::contains)
                        .toList())
                .stream()
                .flatMap(piece -> await(admin.describeTopics(piece).allTopicNames()).values().stream())
                .collect(Collectors.toMap(TopicDescription::name, topic -> topic));
    }

    private void updatePartitions(TopicDefinition topic, int partitions) {
        if (partitions > topic.partitions()) {
            throw MigrationException.ofTopic(
                    "Topic " + topic.name() + " has " + partitions + " partitions in the target and "
                            + topic.partitions()
                            + " in the source, so keys would change their partitions. Delete it in the target, or leave it out with --exclude.");
        }
        if (partitions < topic.partitions()) {
            target.increasePartitions(topic.name(), topic.partitions());
        }
    }

    private void updateConfig(TopicDefinition topic, Map<String, String> origin) {
        Config present = RequestRetries.call(() -> new ResourceReader(admin).topicConfig(topic.name()));
        List<String> resets = new ArrayList<>();
        Map<String, String> values = missingValues(topic, present);
        for (String key : copiedKeys(topic, present)) {
            if (!topic.own().containsKey(key)
                    && !key.equals(TIERED)
                    && present.get(key) != null
                    && !needsSetting(key, topic.inherited().get(key))) {
                values.remove(key);
                resets.add(key);
            }
        }
        for (ConfigEntry entry : present.entries()) {
            String saved = values.get(entry.name());
            if (saved != null && kept.contains(topic.name(), entry, saved)) {
                requireSamePolicy(topic.name(), entry, saved);
                warnings.add("Topic " + topic.name() + " keeps its own value instead of the saved " + entry.name() + '='
                        + values.remove(entry.name()) + ". 'millrace config set --topic NAME KEY=VALUE' changes it.");
                withOwnSettings.add(topic.name());
            }
        }
        values.putAll(origin);
        List<AlterConfigOp> changes = ResourceWriter.edits(values, resets);
        if (!changes.isEmpty()) {
            target.alterConfig(topic.name(), changes);
        }
    }

    /** Each cleanup policy deletes records that the other keeps, so the user has to choose. */
    private static void requireSamePolicy(String topic, ConfigEntry present, String saved) {
        if (present.name().equals(TopicConfig.CLEANUP_POLICY_CONFIG) && !saved.equals(present.value())) {
            throw MigrationException.ofTopic("Topic " + topic + " has cleanup.policy=" + present.value()
                    + " in the target, and " + saved
                    + " in the backup. Each can delete records that the other keeps. Choose one with --topic " + topic
                    + " --config cleanup.policy=POLICY, or leave it out with --exclude " + topic + '.');
        }
    }

    /** Returns the keys that an earlier copy may have set. Those for replicas name brokers of the target. */
    private Collection<String> copiedKeys(TopicDefinition topic, Config present) {
        return target.ownsSettings()
                ? present.entries().stream()
                        .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                        .map(ConfigEntry::name)
                        .filter(key -> !key.endsWith(".throttled.replicas") && !key.equals(TopicConfigs.COPIED_FROM))
                        .toList()
                : copied.getOrDefault(topic.name(), topic).own().keySet();
    }

    /** Inherited values are set where they differ. A shorter default retention would otherwise delete copied records. */
    Map<String, String> missingValues(TopicDefinition topic, Config present) {
        Map<String, String> values = new TreeMap<>(topic.inherited());
        values.putAll(topic.own());
        values.remove(TopicConfigs.COPIED_FROM);
        for (ConfigEntry entry : present.entries()) {
            if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                    || !topic.own().containsKey(entry.name())) {
                values.remove(entry.name(), entry.value());
            }
        }
        // Turning tiered storage off would delete records that are only in the target's store.
        values.computeIfPresent(TIERED, (_, value) -> Boolean.parseBoolean(value.strip()) ? value : null);
        values.entrySet().removeIf(setting -> !canCopy(topic, setting.getKey(), setting.getValue(), present));
        resolveConflicts(topic, values, present);
        return values;
    }

    private void resolveConflicts(TopicDefinition topic, Map<String, String> values, Config present) {
        Map<String, String> all = withPresent(values, present);
        for (SettingConflicts.Replacement each : SettingConflicts.resolve(all)) {
            values.put(each.key(), each.value());
            warnings.add("Topic " + topic.name() + " gets " + each.key() + "='" + each.value() + "' instead of '"
                    + all.get(each.key()) + "', which conflicts with " + each.conflictingKey() + '='
                    + all.get(each.conflictingKey()) + '.');
        }
    }

    private static Map<String, String> withPresent(Map<String, String> values, Config present) {
        Map<String, String> all = new HashMap<>(values);
        present.entries().stream()
                .filter(entry -> entry.value() != null)
                .forEach(entry -> all.putIfAbsent(entry.name(), entry.value()));
        return all;
    }

    private boolean needsSetting(String key, @Nullable String inherited) {
        ConfigEntry standard = defaults.get(key);
        return inherited != null
                && standard != null
                && !inherited.equals(standard.value())
                && !InheritedSettings.yieldsToTarget(key, inherited, standard.value());
    }

    /** Warns if it returns false. */
    private boolean canCopy(TopicDefinition topic, String name, String value, Config present) {
        String without = "Topic " + topic.name() + " is copied without " + name + '=' + value + ": ";
        Optional<ConfigKey> key = TopicConfigs.find(name);
        if (name.endsWith(".throttled.replicas")) {
            warnings.add(without + "it names brokers of the source.");
            return false;
        }
        if (name.equals(TIERED) && !targetHasStore()) {
            warnings.add(
                    without + "the target has no tiered storage, so its disks have to hold all records of the topic."
                            + " To upload them, start its brokers with remote.storage.url, and set the key with 'millrace config set KEY=VALUE'.");
            return false;
        }
        if (name.equals(TopicConfigs.RESTORE_POINT_ENABLE)
                && Boolean.parseBoolean(value.strip())
                && !targetHasStore()) {
            warnings.add(without + "the target has no remote.storage.url, so it takes no restore points.");
            return false;
        }
        if ((name.equals(TopicConfigs.REPLICATION_TRANSPORT) || name.equals(TopicConfigs.PREFERRED_LEADER_RACK))
                && !targetAccepts(Map.of(name, value))) {
            warnings.add(without + "the target lacks that rack or a remote.storage.url.");
            return false;
        }
        if (key.isEmpty()) {
            warnings.add(without + "Millrace does not support this key.");
            return false;
        }
        ConfigEntry inTarget = present.get(name);
        try {
            key.get().parse(value);
        } catch (InvalidConfigurationException e) {
            boolean isReplaced = inTarget != null && inTarget.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
            boolean isUnused = !key.get().hasEffect()
                    || (name.equals(TopicConfig.DELETE_RETENTION_MS_CONFIG) && !topic.compacted());
            if (isReplaced || isUnused) {
                warnings.add(without + e.getMessage() + '.');
            } else {
                warnings.addOmission(without + e.getMessage() + ". Set another value with 'millrace config set --topic "
                        + topic.name() + " KEY=VALUE'.");
            }
            return false;
        }
        if (!topic.own().containsKey(name)
                && inTarget != null
                && InheritedSettings.yieldsToTarget(name, value, inTarget.value())) {
            warnings.add("Topics that inherit " + name + '=' + value + " in the source have the target's value "
                    + inTarget.value() + ". 'millrace config set KEY=VALUE' changes it.");
            return false;
        }
        return true;
    }
}
