package io.millrace.coordinator.group.consumer;

import io.millrace.metadata.ClusterImage;
import org.apache.kafka.common.config.ConfigResource;

/** The cluster image and the configuration that apply to one command of a shard. */
public record GroupContext(ClusterImage image, ConsumerGroupConfig config, TopicRegexCache regexes) {
    private static final String SESSION_TIMEOUT = "consumer.session.timeout.ms";
    private static final String HEARTBEAT_INTERVAL = "consumer.heartbeat.interval.ms";
    private static final String ASSIGNMENT_INTERVAL = "consumer.assignment.interval.ms";

    int sessionTimeoutMs(String groupId) {
        return groupValue(groupId, SESSION_TIMEOUT, config.sessionTimeoutMs());
    }

    int heartbeatIntervalMs(String groupId) {
        return groupValue(groupId, HEARTBEAT_INTERVAL, config.heartbeatIntervalMs());
    }

    /** The minimum time between two assignments of the group. */
    int assignmentIntervalMs(String groupId) {
        return groupValue(groupId, ASSIGNMENT_INTERVAL, config.assignmentIntervalMs());
    }

    /** The group's own value, limited to the range that the broker allows, or else the value of the broker. */
    private int groupValue(String groupId, String key, ConsumerGroupConfig.Bounded brokerValue) {
        String groupValue = image.configs(new ConfigResource(ConfigResource.Type.GROUP, groupId))
                .get(key);
        return groupValue == null ? brokerValue.value() : brokerValue.clamp(Integer.parseInt(groupValue));
    }

    public ClusterTopics topics() {
        return new ClusterTopics(image);
    }
}
