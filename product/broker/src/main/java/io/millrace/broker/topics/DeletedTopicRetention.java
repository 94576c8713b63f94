package io.millrace.broker.topics;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigValues;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.internals.Topic;

/**
 * Decides how long deleted topics can be restored.
 *
 * @param configuredMs returns {@code deleted.topic.retention.ms}
 * @param maxHeapBytes limit for the heap of all deleted topics
 */
public record DeletedTopicRetention(ToLongFunction<ClusterImage> configuredMs, long maxHeapBytes) {
    private static final int HEAP_DIVISOR = 32;

    public static DeletedTopicRetention of(EffectiveConfig config) {
        return new DeletedTopicRetention(
                image -> configuredMs(config.brokerValues(image)),
                Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
    }

    public static long configuredMs(ConfigValues values) {
        return values.longValue(BrokerConfigs.DELETED_TOPIC_RETENTION_MS);
    }

    /** 0 if deleted topics are not kept. */
    public long ms(ClusterImage image) {
        return configuredMs.applyAsLong(image);
    }

    /** The command that deletes a topic. Coordinators create their internal topics again, so these are not kept. */
    public MetadataCommand deletion(ClusterImage image, TopicImage topic, long nowMs) {
        return ms(image) == 0 || Topic.isInternal(topic.name())
                ? new DeleteTopic(topic.id())
                : new KeepDeletedTopic(topic.id(), nowMs, maxHeapBytes);
    }
}
