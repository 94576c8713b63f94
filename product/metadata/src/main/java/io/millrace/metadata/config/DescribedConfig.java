package io.millrace.metadata.config;

import io.millrace.metadata.config.keys.ConfigKey;
import java.util.List;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/**
 * A configuration key of a resource in a DescribeConfigs response.
 *
 * @param value as text; null if there is none, or if it is secret
 * @param source where the value is set
 * @param synonyms all values that are set for the key, by precedence: the first one is in effect
 */
public record DescribedConfig(
        ConfigKey key, @Nullable String value, ConfigSource source, boolean readOnly, List<Synonym> synonyms) {
    /** A value, and where it is set. */
    public record Synonym(String name, @Nullable String value, ConfigSource source) {}

    static DescribedConfig of(ConfigKey key, @Nullable Object value, List<Synonym> synonyms) {
        String shown = value == null || key.sensitive() ? null : key.format(value);
        ConfigSource source = synonyms.isEmpty()
                ? ConfigSource.DEFAULT_CONFIG
                : synonyms.getFirst().source();
        return new DescribedConfig(key, shown, source, key.scope() == ConfigKey.Scope.READ_ONLY, List.copyOf(synonyms));
    }
}
