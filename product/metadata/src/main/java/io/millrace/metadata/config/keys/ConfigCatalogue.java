package io.millrace.metadata.config.keys;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** All configuration keys of one resource type, sorted by name. Immutable. */
public final class ConfigCatalogue {
    private final String resourceType;
    private final Map<String, ConfigKey> keys;

    /** @param resourceType used in error messages, such as "topic" */
    ConfigCatalogue(String resourceType, List<ConfigKey> keys) {
        this.resourceType = resourceType;
        Map<String, ConfigKey> byName = new TreeMap<>();
        for (ConfigKey key : keys) {
            if (byName.put(key.name(), key) != null) {
                throw new IllegalArgumentException("Duplicate " + resourceType + " config name: " + key.name());
            }
        }
        this.keys = Collections.unmodifiableMap(byName);
    }

    public Collection<ConfigKey> keys() {
        return keys.values();
    }

    public Optional<ConfigKey> find(String name) {
        return Optional.ofNullable(keys.get(name));
    }

    /** @throws InvalidConfigurationException if there is no such key */
    public ConfigKey require(String name) {
        return find(name)
                .orElseThrow(
                        () -> new InvalidConfigurationException("Unknown " + resourceType + " config name: " + name));
    }

    /** @throws InvalidConfigurationException if there is no such key or the value is invalid */
    public Object parse(String name, String text) {
        return require(name).parse(text);
    }
}
