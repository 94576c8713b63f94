package io.millrace.metadata.config;

import io.millrace.metadata.config.keys.ConfigKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the configuration of many topics or groups. Keys with equal values share a description, and resources with equal
 * configurations share a list, so that thousands of them take little memory. Not thread-safe.
 */
public final class SharedConfigDescriptions {
    private final Function<Map<String, String>, Stream<ConfigKey>> keys;
    private final Function<String, Values> ownValues;
    private final BiFunction<ConfigKey, Values, DescribedConfig> describe;
    private final Map<Values, List<DescribedConfig>> lists = new HashMap<>();
    private final Map<OwnValue, DescribedConfig> descriptions = new HashMap<>();

    /**
     * @param keys the keys to describe, by the resource's own values
     * @param ownValues the values that are set for a resource, by its name
     * @param describe describes a key; depends only on the key and the resource's own value and default of it
     */
    SharedConfigDescriptions(
            Function<Map<String, String>, Stream<ConfigKey>> keys,
            Function<String, Values> ownValues,
            BiFunction<ConfigKey, Values, DescribedConfig> describe) {
        this.keys = keys;
        this.ownValues = ownValues;
        this.describe = describe;
    }

    /** All keys of the resource with this name. */
    public List<DescribedConfig> of(String name) {
        return lists.computeIfAbsent(
                ownValues.apply(name),
                values -> keys.apply(values.own)
                        .map(key -> descriptions.computeIfAbsent(
                                new OwnValue(key.name(), values.own.get(key.name()), values.defaults.get(key.name())),
                                _ -> describe.apply(key, values)))
                        .toList());
    }

    /** The values that are set for a resource, and the defaults that depend on it. */
    record Values(Map<String, String> own, Map<String, String> defaults) {}

    private record OwnValue(
            String key, @Nullable String value, @Nullable String defaultValue) {}
}
