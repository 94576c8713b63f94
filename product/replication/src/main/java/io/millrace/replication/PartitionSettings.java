package io.millrace.replication;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.replication.partition.TopicSettings;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Provides the settings of the partitions of one topic. It reads once what they have in common.
 *
 * @param cleanupLimits present for a copy in a standby
 */
record PartitionSettings(TopicSettings topic, Optional<List<Long>> cleanupLimits) {
    static PartitionSettings read(TopicSettingsSource source, ClusterImage image, String topic) {
        return new PartitionSettings(
                source.settings(image, topic),
                StandbyMarks.of(image, topic).isCopy()
                        ? Optional.of(StandbyMarks.cleanupLimits(image, topic))
                        : Optional.empty());
    }

    TopicSettings ofPartition(ClusterImage image, Uuid topicId, int index) {
        TopicSettings settings = topic.ofPartition(image, topicId, index);
        return cleanupLimits
                .map(limits -> settings.cleanedBefore(index < limits.size() ? limits.get(index) : 0))
                .orElse(settings);
    }
}
