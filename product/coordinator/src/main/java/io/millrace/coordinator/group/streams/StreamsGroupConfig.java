package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.share.ShareGroupConfig.Limited;
import io.millrace.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of streams groups, {@code group.streams.*}. Groups can have values of their own.
 *
 * @param sessionTimeoutMs how long the coordinator waits for a heartbeat before it removes a member
 * @param heartbeatIntervalMs how often members are told to send heartbeats
 * @param assignmentIntervalMs minimum time between two assignments of a group
 * @param initialRebalanceDelayMs how long a new group waits for more members before its first assignment
 * @param standbyReplicas number of standby tasks for each task with state
 * @param taskOffsetIntervalMs how often members report how far they have copied state
 * @param acceptableRecoveryLag number of changes that a member may lack and still count as caught up
 * @param rackAwareTags client tags by which standby tasks are spread
 * @param maxSize maximum number of members of a group
 */
public record StreamsGroupConfig(
        Limited sessionTimeoutMs,
        Limited heartbeatIntervalMs,
        Limited assignmentIntervalMs,
        Limited initialRebalanceDelayMs,
        Limited standbyReplicas,
        Limited taskOffsetIntervalMs,
        long acceptableRecoveryLag,
        List<String> rackAwareTags,
        int maxSize) {
    public static final StreamsGroupConfig DEFAULTS = new StreamsGroupConfig(
            new Limited("streams.session.timeout.ms", 45_000, 45_000, 60_000),
            new Limited("streams.heartbeat.interval.ms", 5_000, 5_000, 15_000),
            new Limited("streams.assignment.interval.ms", 1_000, 0, 15_000),
            new Limited("streams.initial.rebalance.delay.ms", 3_000, 0, Integer.MAX_VALUE),
            new Limited("streams.num.standby.replicas", 0, 0, 2),
            new Limited("streams.task.offset.interval.ms", 60_000, 15_000, Integer.MAX_VALUE),
            10_000,
            List.of(),
            Integer.MAX_VALUE);

    /** Names in records of Kafka. */
    private static final String STANDBY_REPLICAS = "num.standby.replicas";

    private static final String RACK_AWARE_TAGS = "rack.aware.assignment.tags";

    public StreamsGroupConfig {
        rackAwareTags = List.copyOf(rackAwareTags);
    }

    long acceptableRecoveryLag(ClusterImage image, String groupId) {
        String own = own(image, groupId, "streams.acceptable.recovery.lag");
        return own == null ? acceptableRecoveryLag : Long.parseLong(own.trim());
    }

    List<String> rackAwareTags(ClusterImage image, String groupId) {
        String own = own(image, groupId, "streams." + RACK_AWARE_TAGS);
        return own == null
                ? rackAwareTags
                : Stream.of(own.split(","))
                        .map(String::trim)
                        .filter(tag -> !tag.isEmpty())
                        .toList();
    }

    private static @Nullable String own(ClusterImage image, String groupId, String key) {
        return image.configs(new ConfigResource(ConfigResource.Type.GROUP, groupId))
                .get(key);
    }

    /** The values that assignments depend on. */
    Map<String, String> assignmentConfigs(ClusterImage image, String groupId) {
        Map<String, String> configs = new TreeMap<>();
        configs.put(STANDBY_REPLICAS, Integer.toString(standbyReplicas.of(image, groupId)));
        List<String> tags = rackAwareTags(image, groupId);
        if (!tags.isEmpty()) {
            configs.put(RACK_AWARE_TAGS, String.join(",", tags));
        }
        return configs;
    }
}
