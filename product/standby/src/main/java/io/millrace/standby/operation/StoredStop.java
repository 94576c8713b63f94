package io.millrace.standby.operation;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.StandbyMarks;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The reason why a copy has stopped. It is stored with the topic's configuration, so that it outlasts a restart and the loss of the primary. */
public record StoredStop(String topic, String key) {
    /** The reason that the director has seen last. It may end. */
    public static StoredStop lastSeen(String topic) {
        return new StoredStop(topic, StandbyMarks.OF_MARK + "stop");
    }

    /** A reason that never ends, although the primary may not show it any longer. */
    public static StoredStop lasting(TopicPartition partition) {
        return new StoredStop(partition.topic(), StandbyMarks.OF_MARK + "stop." + partition.partition());
    }

    public Optional<String> reason(ClusterImage image) {
        return Optional.ofNullable(image.configs(resource()).get(key));
    }

    public ConfigChange store(String reason) {
        return new ConfigChange(resource(), Map.of(key, reason), List.of());
    }

    public ConfigChange remove() {
        return new ConfigChange(resource(), Map.of(), List.of(key));
    }

    private ConfigResource resource() {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }
}
