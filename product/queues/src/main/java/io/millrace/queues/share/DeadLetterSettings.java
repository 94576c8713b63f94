package io.millrace.queues.share;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.keys.BrokerShareGroupKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.queues.delivery.DeliveryLimits.GivenUp;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * Where the records of a share group go that it has given up (KIP-1191).
 *
 * @param topic empty without a dead-letter topic
 * @param isSet whether the group sets the topic. An empty one is the choice to drop records
 * @param copiesRecords whether key, value and headers are written, too
 * @param prefix how the name of the topic must start
 * @param createsTopic whether a missing topic is created
 */
public record DeadLetterSettings(
        String topic, boolean isSet, boolean copiesRecords, String prefix, boolean createsTopic) {
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    /** The settings of the broker, which can change for all brokers of the cluster while they run. */
    public record Defaults(String prefix, boolean createsTopic) {
        static Defaults of(ConfigValues values) {
            return new Defaults(
                    values.string(BrokerShareGroupKeys.DEAD_LETTER_PREFIX),
                    values.bool(BrokerShareGroupKeys.DEAD_LETTER_AUTO_CREATE));
        }

        DeadLetterSettings of(ClusterImage image, Map<String, String> group) {
            Map<String, String> cluster = image.configs(ALL_BROKERS);
            String creates = cluster.get(BrokerShareGroupKeys.DEAD_LETTER_AUTO_CREATE);
            return new DeadLetterSettings(
                    group.getOrDefault(GroupConfigs.DEAD_LETTER_TOPIC, ""),
                    group.containsKey(GroupConfigs.DEAD_LETTER_TOPIC),
                    Boolean.parseBoolean(group.get(GroupConfigs.DEAD_LETTER_COPY)),
                    cluster.getOrDefault(BrokerShareGroupKeys.DEAD_LETTER_PREFIX, prefix),
                    creates == null ? createsTopic : Boolean.parseBoolean(creates));
        }
    }

    /** Returns what keeps the topic from being used, and the next step; null if nothing does. */
    public @Nullable String problem(ClusterImage image) {
        if (topic.startsWith("__") || !topic.startsWith(prefix)) {
            return "Its name must start with '" + prefix
                    + "' (errors.deadletterqueue.topic.name.prefix), and not with '__'.";
        } else if (!image.topics().containsKey(topic)) {
            return createsTopic
                    ? null
                    : "It does not exist. Create it, or set errors.deadletterqueue.auto.create.topics.enable=true.";
        }
        String enabled = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .get(TopicConfig.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE_CONFIG);
        return Boolean.parseBoolean(enabled)
                ? null
                : "Set errors.deadletterqueue.group.enable=true for the topic to allow it.";
    }

    GivenUp givenUp() {
        if (!isSet) {
            return GivenUp.KEPT_FOR_HTTP_WORKERS;
        }
        return isEnabled() ? GivenUp.KEPT : GivenUp.DROPPED;
    }

    public boolean isEnabled() {
        return !topic.isEmpty();
    }
}
