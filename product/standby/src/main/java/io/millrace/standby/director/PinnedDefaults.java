package io.millrace.standby.director;

import com.google.common.collect.Maps;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.migration.cluster.TopicDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Sets the values that decide when records are deleted for each copy itself, also if the primary's topic inherits them. A change of this
 * cluster's defaults then deletes nothing in a copy. After a promotion, the topic inherits those that equal the defaults again.
 */
final class PinnedDefaults {
    /** Lists the keys that the primary's topic inherits. Clients neither see nor set it. */
    private static final String MARK = StandbyMarks.PREFIX + "inherited";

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
    static List<ConfigChange> marks(ClusterImage image, List<TopicDefinition> topics) {
        List<ConfigChange> changes = new ArrayList<>();
        for (TopicDefinition topic : topics) {
            String keys =
                    KEYS.stream().filter(key -> !topic.own().containsKey(key)).collect(Collectors.joining(","));
            ConfigResource resource = resource(topic.name());
            if (!keys.equals(image.configs(resource).get(MARK))) {
                changes.add(new ConfigChange(resource, Map.of(MARK, keys), List.of()));
            }
        }
        return changes;
    }

    /** Returns the changes for a promotion. They leave every effective value as it is, on every broker. The defaults of one that is down are unknown. */
    static List<ConfigChange> releases(ClusterImage image, EffectiveConfig config, BrokerDefaults running) {
        boolean areAllKnown = running.byBroker().size() == image.brokers().size();
        ConfigValues defaults = config.topicValues(image, Map.of());
        List<ConfigChange> changes = new ArrayList<>();
        for (String topic : image.topics().keySet()) {
            String keys = image.configs(resource(topic)).get(MARK);
            if (keys != null) {
                ConfigValues values = config.topicValues(image, topic);
                Stream<String> inherited = KEYS.stream()
                        .filter(List.of(keys.split(",", -1))::contains)
                        .filter(key -> areAllKnown
                                && running.agreeOn(key)
                                && values.find(key).equals(defaults.find(key)));
                changes.add(new ConfigChange(
                        resource(topic),
                        Map.of(),
                        Stream.concat(Stream.of(MARK), inherited).toList()));
            }
        }
        return changes;
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }
}
