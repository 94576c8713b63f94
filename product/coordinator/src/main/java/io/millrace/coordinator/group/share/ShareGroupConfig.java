package io.millrace.coordinator.group.share;

import io.millrace.metadata.ClusterImage;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The configuration of share group membership, {@code group.share.*}. Groups can have values of their own.
 *
 * @param sessionTimeoutMs how long the coordinator waits for a heartbeat before it removes a member
 * @param heartbeatIntervalMs how often members are told to send heartbeats
 * @param assignmentIntervalMs minimum time between two assignments of a group
 * @param maxSize maximum number of members of a group
 */
public record ShareGroupConfig(
        Limited sessionTimeoutMs, Limited heartbeatIntervalMs, Limited assignmentIntervalMs, int maxSize) {
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    public static final ShareGroupConfig DEFAULTS = new ShareGroupConfig(
            new Limited("share.session.timeout.ms", 45_000, 45_000, 60_000),
            new Limited("share.heartbeat.interval.ms", 5_000, 5_000, 15_000),
            new Limited("share.assignment.interval.ms", 1_000, 0, 15_000),
            200);

    /** @throws IllegalArgumentException if the maximum size is below 1 */
    public ShareGroupConfig {
        if (maxSize < 1) {
            throw new IllegalArgumentException("group.share.max.size is " + maxSize + ", must be at least 1");
        }
    }

    /**
     * The value of the broker, and the limits for groups that have their own.
     *
     * @param groupKey configuration key of a group
     */
    public record Limited(String groupKey, int value, int min, int max) {
        /** The value of a group. The one for all brokers can change while they run. */
        public int of(ClusterImage image, String groupId) {
            String own = image.configs(new ConfigResource(ConfigResource.Type.GROUP, groupId))
                    .get(groupKey);
            if (own != null) {
                return Math.clamp(Integer.parseInt(own.trim()), min, max);
            }
            String cluster = image.configs(ALL_BROKERS).get("group." + groupKey);
            return cluster == null ? value : Integer.parseInt(cluster.trim());
        }
    }
}
