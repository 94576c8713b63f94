package io.millrace.connect.converter;

import io.millrace.connect.converter.value.AllowedLosses;
import io.millrace.formats.registry.HttpRegistryTransport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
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
    static final String INSTALL = "install Confluent's converter with: millrace connect plugin add ARCHIVE";

    static final String FIXED_TYPES = "the included converter has one mapping of types";

    private static final String STRATEGY = ".subject.name.strategy";
    private static final String BY_TOPIC = "TopicNameStrategy";
    private static final String BY_RECORD = "RecordNameStrategy";
    private static final List<String> STRATEGIES = List.of(BY_TOPIC, BY_RECORD, "TopicRecordNameStrategy");
    private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(60);

    /** Keys that are common in connector files and change no record, and those that the transport reads itself. */
    private static final Pattern HARMLESS_KEYS = Pattern.compile(String.join(
            "|",
            "plugin\\.version",
            "converter\\.type",
            "schemas\\.enabled?",
            "schemas\\.cache\\.(config|size)",
            "max\\.schemas\\.per\\.subject",
            "latest\\.(cache\\.(size|ttl\\.sec)|compatibility\\.strict)",
            "id\\.compatibility\\.strict",
            "http\\.(connect|read)\\.timeout\\.ms",
            "max\\.retries|retries\\.(max\\.)?wait\\.ms",
            "schema\\.registry\\.(ssl\\..+|basic\\.auth\\.user\\.info|bearer\\.auth\\.token)",
            "(schema\\.registry\\.)?(basic|bearer)\\.auth\\.credentials\\.source"));

    private final String part;

    /** @throws ConfigException for an invalid value, or a key that the converter does not implement */
    ConverterSettings(ConfigDef definition, Map<String, ?> given, boolean isKey) {
        super(definition, given, false);
        part = isKey ? "key" : "value";
        List<String> unknown = given.keySet().stream()
                .filter(key -> !definition.names().contains(key)
                        && !HARMLESS_KEYS.matcher(key).matches())
                .sorted()
                .map(key -> part + ".converter." + key)
                .toList();
        if (!unknown.isEmpty()) {
            throw new ConfigException("The included converter does not implement " + String.join(", ", unknown)
                    + ". Correct or remove the key, or " + INSTALL);
        }
    }

    boolean isKey() {
        return part.equals("key");
    }

    AllowedLosses allowedLosses() {
        return new AllowedLosses(
                getBoolean(AllowedLosses.FIELDS_KEY),
                getBoolean(AllowedLosses.DIGITS_KEY),
                getBoolean(AllowedLosses.MESSAGE_TYPE_KEY));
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
                        "Lets the registry normalize schemas.")
                .define(
                        AllowedLosses.FIELDS_KEY,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        Importance.LOW,
                        "Leaves out the fields that a record's schema does not declare, instead of failing the record.")
                .define(
                        AllowedLosses.DIGITS_KEY,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        Importance.LOW,
                        "Rounds numbers to doubles and truncates times to milliseconds, instead of failing the record.")
                .define(
                        AllowedLosses.MESSAGE_TYPE_KEY,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        Importance.LOW,
                        "Reads a Protobuf record that fits several nested messages as the one that its schema id suggests, instead of failing it.");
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
        fix(keys, "generalized.sum.type.support", ConfigDef.Type.BOOLEAN, false, FIXED_TYPES);
        return keys;
    }

    /** Defines a key of Confluent's converters whose other values would change the records. */
    static void fix(ConfigDef keys, String key, ConfigDef.Type type, Object only, String reason) {
        ConfigDef.Validator validator = (name, value) -> {
            if (!only.equals(value)) {
                throw new ConfigException(name, value, reason + ". Remove the key, or " + INSTALL);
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
        return findSubject(topic, recordName)
                .orElseThrow(() -> new DataException(simpleName(getString(part + STRATEGY))
                        + " needs a named struct that is not optional. Remove " + part + STRATEGY));
    }

    /** Empty if the strategy needs a name, and the record has none. */
    Optional<String> findSubject(String topic, Optional<String> recordName) {
        String strategy = simpleName(getString(part + STRATEGY));
        return strategy.equals(BY_TOPIC)
                ? Optional.of(topic + '-' + part)
                : recordName.map(name -> strategy.equals(BY_RECORD) ? name : topic + '-' + name);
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
