package io.millrace.metadata.config;

import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/** Finds configured keys that Millrace accepts and does not use, and formats the warning about them. Pure. */
public final class KeysWithoutEffect {
    private static final String KAFKA_USERS = "sasl.jaas.config";

    private KeysWithoutEffect() {}

    /** The keys without effect among those that are set for a resource, sorted by name. */
    public static List<String> among(ConfigResource.Type resource, Collection<String> keys) {
        return keys.stream()
                .sorted()
                .filter(name ->
                        find(resource, name).filter(key -> !key.hasEffect()).isPresent())
                .toList();
    }

    private static Optional<ConfigKey> find(ConfigResource.Type resource, String name) {
        return switch (resource) {
            case TOPIC -> TopicConfigs.find(name);
            case BROKER -> EffectiveConfig.brokerKey(name);
            case GROUP -> GroupConfigs.catalogue().find(name);
            default -> Optional.empty();
        };
    }

    /** A warning in one line, with keys that concern security first. Empty if there are no keys. */
    public static Optional<String> warning(Collection<String> keys) {
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        List<String> sentences = new ArrayList<>();
        if (keys.stream().anyMatch(key -> key.endsWith(KAFKA_USERS))) {
            sentences.add(
                    "Users in " + KAFKA_USERS + " cannot log in: create them with 'millrace user create NAME', or set"
                            + " listener.name.NAME.plain." + KAFKA_USERS + " for the mechanism PLAIN.");
        }
        sentences.add("Configurations without effect in Millrace: " + String.join(", ", keys));
        return Optional.of(String.join(" ", sentences));
    }
}
