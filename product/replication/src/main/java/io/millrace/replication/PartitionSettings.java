package io.millrace.replication;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.replication.partition.TopicSettings;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Provides the settings of the partitions of one topic. It reads once what they have in common.
 *
 * @param cleanupLimits empty unless the topic is a copy in a standby
 */
record PartitionSettings(TopicSettings topic, CopyMark mark, List<Long> cleanupLimits) {
    static PartitionSettings read(TopicSettingsSource source, ClusterImage image, String topic) {
        CopyMark mark = StandbyMarks.of(image, topic);
        return new PartitionSettings(
                source.settings(image, topic),
                mark,
                mark.isCopy() ? StandbyMarks.cleanupLimits(image, topic) : List.of());
    }

    TopicSettings ofPartition(ClusterImage image, Uuid topicId, int index) {
        TopicSettings settings = topic.ofPartition(image, topicId, index);
        return mark.isCopy()
                ? settings.cleanedBefore(index < cleanupLimits.size() ? cleanupLimits.get(index) : 0)
                : settings;
    }
}
