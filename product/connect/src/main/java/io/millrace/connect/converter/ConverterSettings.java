package io.millrace.connect.converter;

import io.millrace.formats.registry.HttpRegistryTransport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/** The settings that all converters share. They have the names that Confluent's converters use. */
final class ConverterSettings extends AbstractConfig {
    static final String AUTO_REGISTER = "auto.register.schemas";
    static final String NORMALIZE = "normalize.schemas";

    private static final String STRATEGY = ".subject.name.strategy";
    private static final String BY_TOPIC = "TopicNameStrategy";
    private static final String BY_RECORD = "RecordNameStrategy";
    private static final List<String> STRATEGIES = List.of(BY_TOPIC, BY_RECORD, "TopicRecordNameStrategy");
    private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(60);

    private final String part;

    ConverterSettings(ConfigDef definition, Map<String, ?> given, boolean isKey) {
        super(definition, given, false);
        part = isKey ? "key" : "value";
    }

    static ConfigDef definition() {
        var keys = new ConfigDef()
                .define(
                        HttpRegistryTransport.URL,
                        ConfigDef.Type.STRING,
                        "",
                        Importance.HIGH,
                        "Another registry than that of the cluster.")
                .define(
                        HttpRegistryTransport.USER_INFO,
                        ConfigDef.Type.PASSWORD,
                        "",
                        Importance.LOW,
                        "USER:PASSWORD for that registry.")
                .define(
                        HttpRegistryTransport.TOKEN,
                        ConfigDef.Type.PASSWORD,
                        "",
                        Importance.LOW,
                        "A token for that registry.")
                .define(AUTO_REGISTER, ConfigDef.Type.BOOLEAN, true, Importance.MEDIUM, "Registers new schemas.")
                .define(
                        NORMALIZE,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        Importance.LOW,
                        "Lets the registry normalize schemas.");
        for (String part : List.of("key", "value")) {
            keys.define(
                    part + STRATEGY,
                    ConfigDef.Type.STRING,
                    BY_TOPIC,
                    ConverterSettings::checkStrategy,
                    Importance.LOW,
                    "Names the subjects.");
        }
        String ownSchema = "records are written with the connector's schema, and read with their own";
        fix(keys, "use.latest.version", ConfigDef.Type.BOOLEAN, false, ownSchema);
        fix(keys, "use.schema.id", ConfigDef.Type.INT, -1, ownSchema);
        fix(
                keys,
                "ignore.default.for.nullables",
                ConfigDef.Type.BOOLEAN,
                true,
                "null is never replaced with a default");
        return keys;
    }

    /** Defines a key of Confluent's converters whose other values would change the records. */
    private static void fix(ConfigDef keys, String key, ConfigDef.Type type, Object only, String reason) {
        ConfigDef.Validator validator = (name, value) -> {
            if (!only.equals(value)) {
                throw new ConfigException(name, value, reason + ". Remove the key, or install Confluent's converter");
            }
        };
        keys.define(key, type, only, validator, Importance.LOW, "Must be " + only + ": " + reason + '.');
    }

    private static void checkStrategy(String key, @Nullable Object value) {
        if (!STRATEGIES.contains(simpleName(String.valueOf(value)))) {
            throw new ConfigException(key, value, "use one of " + String.join(", ", STRATEGIES));
        }
    }

    private static String simpleName(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }

    String subject(String topic, Optional<String> recordName) {
        String strategy = simpleName(getString(part + STRATEGY));
        if (strategy.equals(BY_TOPIC)) {
            return topic + '-' + part;
        }
        String name = recordName.orElseThrow(() ->
                new DataException(strategy + " needs a named struct that is not optional. Remove " + part + STRATEGY));
        return strategy.equals(BY_RECORD) ? name : topic + '-' + name;
    }

    /** Returns null if the converter is to use the registry of the cluster. */
    @Nullable
    HttpRegistryTransport openOtherRegistry() {
        String url = Objects.toString(getString(HttpRegistryTransport.URL), "");
        if (url.isBlank()) {
            return null;
        }
        Map<String, String> settings = new HashMap<>();
        originals().forEach((key, value) -> settings.put(key, Objects.toString(value, "")));
        try {
            return new HttpRegistryTransport(url, settings, HTTP_TIMEOUT);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(e.getMessage());
        }
    }
}
