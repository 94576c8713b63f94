package io.millrace.migration.cluster;

import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.TopicConfig;

/** Decides which defaults of the source's brokers a topic takes along. Pure. */
final class InheritedSettings {
    /** The one limit for timestamps before Kafka 3.6. Up to 3.9 it applies where the two newer keys set no limit. */
    private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";

    private static final String NO_LIMIT = Long.toString(Long.MAX_VALUE);

    private InheritedSettings() {}

    /** Returns the defaults that have an effect in Millrace. */
    static Map<String, String> of(Map<String, String> own, Map<String, String> defaults) {
        Map<String, String> inherited = new TreeMap<>(defaults);
        inherited
                .keySet()
                .removeIf(name -> TopicConfigs.find(name)
                        .filter(key -> key.hasEffect() && !key.brokerKeys().isEmpty())
                        .isEmpty());
        String difference =
                own.getOrDefault(TIMESTAMP_DIFFERENCE, defaults.getOrDefault(TIMESTAMP_DIFFERENCE, NO_LIMIT));
        for (String key : List.of(
                TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG,
                TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG)) {
            if (!own.containsKey(key) && inherited.getOrDefault(key, NO_LIMIT).equals(NO_LIMIT)) {
                inherited.put(key, difference);
            }
        }
        return inherited;
    }

    /** Returns true for a default that Millrace derives from the number of replicas, which can differ in the target. */
    static boolean followsReplicas(ConfigEntry entry) {
        return entry.name().equals(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)
                && entry.isDefault()
                && "2".equals(entry.value());
    }

    /** Returns true if the target's value stays: its protection against data loss is chosen for its own brokers and disks. */
    static boolean yieldsToTarget(String key, String inherited, String inTarget) {
        return switch (key) {
            case TopicConfigs.DURABILITY -> !inherited.equals(inTarget);
            case TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG ->
                Long.parseLong(inherited.strip()) < Long.parseLong(inTarget.strip());
            default -> false;
        };
    }
}
