package io.millrace.metadata.config.keys;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to configuration values by key. Immutable. A value is parsed each time it is read, so hot code keeps it.
 *
 * <p>Reading a key without a value, or as another type than its own, is a programming error and throws.
 */
public final class ConfigValues {
    private final Function<String, @Nullable Object> values;

    /** @param values the parsed value of a key, or null if it has neither a value nor a default */
    public ConfigValues(Function<String, @Nullable Object> values) {
        this.values = values;
    }

    public boolean bool(String key) {
        return (Boolean) require(key);
    }

    /** The value of an INT or SHORT. */
    public int intValue(String key) {
        return Math.toIntExact(longValue(key));
    }

    /** The value of a LONG, INT or SHORT. */
    public long longValue(String key) {
        return ((Number) require(key)).longValue();
    }

    public double doubleValue(String key) {
        return ((Number) require(key)).doubleValue();
    }

    public String string(String key) {
        return (String) require(key);
    }

    public List<String> list(String key) {
        return ((List<?>) require(key)).stream().map(String::valueOf).toList();
    }

    /** The value, or empty if the key has neither a value nor a default. */
    public Optional<Object> find(String key) {
        return Optional.ofNullable(values.apply(key));
    }

    private Object require(String key) {
        return Objects.requireNonNull(values.apply(key), key);
    }
}
