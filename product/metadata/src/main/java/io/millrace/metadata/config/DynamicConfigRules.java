package io.millrace.metadata.config;

import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Checks changes to the configuration of one resource.
 *
 * @param keys finds a key by name, and throws if it is unknown
 * @param values values in effect before the change
 */
record DynamicConfigRules(Function<String, ConfigKey> keys, ConfigValues values, Check check) {
    /** Throws an ApiException if a change is invalid. */
    interface Check {
        /** @param after the values that are set for the resource after the change */
        void check(Map<String, String> set, List<String> remove, Map<String, String> after);
    }

    ConfigKey key(String name) {
        return keys.apply(name);
    }

    /** The list that APPEND and SUBTRACT start from if the resource has no value of its own. */
    List<String> defaultList(String name) {
        return values.list(name);
    }

    void check(Map<String, String> set, List<String> remove, Map<String, String> after) {
        check.check(set, remove, after);
    }
}
