package io.millrace.replication;

import io.millrace.metadata.ClusterImage;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.storage.LogConfig;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Resolves the configuration of a topic from its own values, the brokers' values and Kafka's defaults. Fast, and safe
 * for any thread.
 */
@FunctionalInterface
public interface TopicSettingsSource {
    /** Returns equal results for equal inputs, since callers find changes by comparing. */
    TopicSettings settings(ClusterImage image, String topic);

    /** Log configuration of a partition; empty if the topic does not exist. */
    default Optional<LogConfig> log(ClusterImage image, TopicIdPartition partition) {
        return image.topic(partition.topicId())
                .map(topic -> PartitionSettings.read(this, image, topic.name())
                        .ofPartition(image, topic.id(), partition.partition())
                        .log());
    }
}
