package io.millrace.metadata;

import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a topic that leader elections depend on. Only dynamic values of the topic and of all brokers count: the values
 * in configuration files can differ between brokers, and commands must have the same result on each of them.
 *
 * @param minInSync min.insync.replicas, or {@link MinInSyncDefault#BY_REPLICAS}
 * @param uncleanElections unclean.leader.election.enable
 * @param inMaintenance ids of brokers that lead only if no other replica can
 * @param slow ids of brokers that come after those
 * @param withFullDisk ids of brokers that come last
 */
public record ElectionSettings(
        int minInSync,
        boolean uncleanElections,
        Set<Integer> inMaintenance,
        Set<Integer> slow,
        Set<Integer> withFullDisk) {
    /** After a change of these keys, leaders may have to be elected. */
    public static final Set<String> KEYS =
            Set.of(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG);

    public static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final String DURABILITY = "durability";

    public static ElectionSettings of(ClusterImage image, String topic) {
        return new ElectionSettings(
                minInSync(image, image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic))),
                Boolean.parseBoolean(value(image, topic, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG)),
                image.moves().maintenance().keySet(),
                SlowBrokers.brokers(image),
                FullDisks.brokers(image));
    }

    /** Orders brokers by how well they suit as a leader, the best first. */
    public Comparator<Integer> leaderPreference() {
        return Comparator.<Integer, Boolean>comparing(withFullDisk::contains)
                .thenComparing(slow::contains)
                .thenComparing(inMaintenance::contains);
    }

    /** The dynamic durability of a topic; null if each broker uses its own default. */
    public static @Nullable String durability(ClusterImage image, String topic) {
        return value(image, topic, DURABILITY);
    }

    /** As {@link #durability(ClusterImage, String)}, for the configuration of a deleted topic. */
    public static @Nullable String durability(ClusterImage image, Map<String, String> topicValues) {
        return topicValues.getOrDefault(DURABILITY, image.configs(ALL_BROKERS).get(DURABILITY));
    }

    private static @Nullable String value(ClusterImage image, String topic, String key) {
        Map<String, String> topicValues = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        String value = topicValues.get(key);
        return value == null ? image.configs(ALL_BROKERS).get(key) : value;
    }

    /** The minimum for a topic with this configuration. Applying a command must not fail, so an invalid value counts as 1. */
    public static int minInSync(ClusterImage image, Map<String, String> topicValues) {
        String key = TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;
        String value = topicValues.getOrDefault(key, image.configs(ALL_BROKERS).get(key));
        if (value == null) {
            return MinInSyncDefault.forElections(image);
        }
        try {
            return Math.max(1, Integer.parseInt(value.strip()));
        } catch (NumberFormatException e) {
            return 1;
        }
    }
}
