package io.millrace.standby.machine;

import com.google.common.collect.Maps;
import io.millrace.client.Pieces;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.standby.InheritedKeys;
import io.millrace.metadata.state.StateChange;
import io.millrace.migration.cluster.TopicDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Sets the values that decide when records are deleted for each copy itself, also if the primary's topic inherits them. A change of this
 * cluster's defaults then deletes nothing in a copy. After a promotion, the topic inherits those that equal the defaults again.
 */
final class PinnedDefaults {
    static final List<String> KEYS = List.of(
            TopicConfig.RETENTION_MS_CONFIG,
            TopicConfig.RETENTION_BYTES_CONFIG,
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.DELETE_RETENTION_MS_CONFIG,
            TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG);

    private PinnedDefaults() {}

    static TopicDefinition pinned(TopicDefinition topic) {
        Map<String, String> own = new TreeMap<>(Maps.filterKeys(topic.inherited(), KEYS::contains));
        own.putAll(topic.own());
        return new TopicDefinition(topic.name(), topic.id(), topic.partitions(), own, topic.inherited());
    }

    /** Returns the changes that remember what these topics of the primary inherit. */
    static List<StateChange<?, ?>> marks(ClusterImage image, List<TopicDefinition> topics) {
        List<StateChange<?, ?>> changes = new ArrayList<>();
        for (TopicDefinition topic : topics) {
            var keys = new InheritedKeys(
                    KEYS.stream().filter(key -> !topic.own().containsKey(key)).toList());
            if (!image.state().get(StateParts.COPY_INHERITED_KEYS, topic.name()).equals(Optional.of(keys))) {
                changes.add(StateParts.COPY_INHERITED_KEYS.set(topic.name(), keys));
            }
        }
        return changes;
    }

    /** Returns the commands for a promotion. They leave every effective value as it is, on every broker. The defaults of one that is down are unknown. */
    static List<ChangeConfigs> releases(ClusterImage image, EffectiveConfig config, BrokerDefaults running) {
        boolean areAllKnown = running.byBroker().size() == image.brokers().size();
        ConfigValues defaults = config.topicValues(image, Map.of());
        List<ConfigChange> changes = new ArrayList<>();
        for (String topic : image.topics().keySet()) {
            image.state().get(StateParts.COPY_INHERITED_KEYS, topic).ifPresent(keys -> {
                ConfigValues values = config.topicValues(image, topic);
                List<String> inherited = keys.names().stream()
                        .filter(key -> areAllKnown
                                && running.agreeOn(key)
                                && values.find(key).equals(defaults.find(key)))
                        .toList();
                changes.add(
                        new ConfigChange(new ConfigResource(ConfigResource.Type.TOPIC, topic), Map.of(), inherited));
            });
        }
        return Pieces.of(changes).stream()
                .map(piece -> new ChangeConfigs(
                        piece,
                        piece.stream()
                                .<StateChange<?, ?>>map(each -> StateParts.COPY_INHERITED_KEYS.remove(
                                        each.resource().name()))
                                .toList()))
                .toList();
    }
}
