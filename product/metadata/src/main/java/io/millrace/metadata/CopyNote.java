package io.millrace.metadata;

import io.millrace.metadata.MetadataCommand.ConfigChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Text about one topic that is stored with its configuration, so that it outlasts a restart and the loss of the primary. */
public record CopyNote(String topic, String key) {
    /** The topic's last row in the status, as JSON, if that has a stop or delayed changes. */
    public static CopyNote lastRow(String topic) {
        return new CopyNote(topic, StandbyMarks.OF_MARK + "row");
    }

    /** The time at which the copy last had all records, for a topic that the later cuts have left out. */
    public static CopyNote completeMs(String topic) {
        return new CopyNote(topic, StandbyMarks.OF_MARK + "complete.ms");
    }

    /** A reason for a stop that never ends, although the primary may not show it any longer. */
    public static CopyNote lastingStop(TopicPartition partition) {
        return new CopyNote(partition.topic(), StandbyMarks.OF_MARK + "stop." + partition.partition());
    }

    /** The offsets from which the partitions neither delete, compact nor upload records, separated by commas. */
    static CopyNote cleanupLimits(String topic) {
        return new CopyNote(topic, StandbyMarks.OF_MARK + "cleanup.limits");
    }

    public Optional<String> read(ClusterImage image) {
        return Optional.ofNullable(image.configs(resource()).get(key));
    }

    public ConfigChange store(String text) {
        return new ConfigChange(resource(), Map.of(key, text), List.of());
    }

    public ConfigChange remove() {
        return new ConfigChange(resource(), Map.of(), List.of(key));
    }

    private ConfigResource resource() {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }
}
