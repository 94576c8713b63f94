package io.millrace.metadata.config.keys;

import io.millrace.metadata.config.keys.ConfigKey.Scope;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;

/**
 * The broker keys of Apache Kafka 2.0 to 4.4 that have no effect in Millrace. A Kafka configuration with such keys is accepted, and a
 * warning names them.
 */
public final class KafkaBrokerKeys {
    private static final String CURRENT_KEYS = "kafka-broker-keys.txt";
    private static final String REMOVED_KEYS = "kafka-removed-broker-keys.txt";

    /** Keys that Kafka does not define, but passes on to its metrics library. */
    private static final List<String> PASSED_ON =
            List.of("kafka.metrics.polling.interval.secs", "kafka.metrics.reporters");

    /** Prefixes of keys whose remaining name is chosen by an operator or a vendor. */
    private static final List<String> PREFIXES = List.of(
            "listener.name.",
            "config.providers.",
            "rsm.config.",
            "rlmm.config.",
            "confluent.",
            "cruise.control.",
            "strimzi.");

    private static final Set<String> PLUGIN_LISTS = Set.of("metric.reporters", "kafka.metrics.reporters");

    private KafkaBrokerKeys() {}

    public static Optional<ConfigKey> find(String name) {
        Optional<ConfigKey> listed = Catalogues.CURRENT.find(name).or(() -> Catalogues.REMOVED.find(name));
        if (listed.isPresent() || PREFIXES.stream().noneMatch(name::startsWith)) {
            return listed;
        }
        // The value may be a secret.
        return Optional.of(key(name, ConfigDef.Type.PASSWORD, ValidValues.any(), Scope.READ_ONLY));
    }

    public static List<String> names() {
        return Stream.concat(currentNames().stream(), names(Catalogues.REMOVED)).toList();
    }

    /** The keys that Kafka 4.4 defines. */
    static List<String> currentNames() {
        return names(Catalogues.CURRENT).toList();
    }

    /**
     * Whether a configuration names plug-ins of Kafka. Plug-ins can have keys of their own, which Kafka passes on to them.
     *
     * @param keys the keys that are set
     */
    public static boolean namePlugin(Collection<String> keys) {
        return keys.stream()
                .filter(key -> PLUGIN_LISTS.contains(key) || key.endsWith(".class") || key.endsWith(".class.name"))
                .anyMatch(key -> find(key).isPresent());
    }

    private static Stream<String> names(ConfigCatalogue catalogue) {
        return catalogue.keys().stream().map(ConfigKey::name);
    }

    private static ConfigKey key(String name, ConfigDef.Type type, ValidValues validValues, Scope scope) {
        return ConfigKey.broker(name, type, null, validValues)
                .doc("A configuration of Apache Kafka.")
                .scope(scope)
                .withoutEffect();
    }

    private static ConfigCatalogue read(String resource, List<String> additionalNames) {
        InputStream bytes = Objects.requireNonNull(KafkaBrokerKeys.class.getResourceAsStream(resource), resource);
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(bytes, StandardCharsets.UTF_8))) {
            Stream<ConfigKey> listed =
                    lines.lines().filter(line -> !line.startsWith("#")).map(KafkaBrokerKeys::parse);
            Stream<ConfigKey> additional = additionalNames.stream()
                    .map(name -> key(name, ConfigDef.Type.STRING, ValidValues.any(), Scope.READ_ONLY));
            return new ConfigCatalogue(
                    "Kafka broker", Stream.concat(listed, additional).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Parses a line {@code NAME TYPE SCOPE [MIN..[MAX]]}. Passwords are read-only, so that the cluster stores no unused secrets. */
    private static ConfigKey parse(String line) {
        List<String> fields = List.of(line.split(" ", -1));
        Scope scope = switch (fields.get(2)) {
            case "cluster-wide" -> Scope.CLUSTER_WIDE;
            case "per-broker" -> Scope.PER_BROKER;
            default -> Scope.READ_ONLY;
        };
        ConfigDef.Type type = type(fields.get(1));
        ValidValues validValues = fields.size() > 3 ? range(fields.get(3)) : ValidValues.any();
        return key(fields.get(0), type, validValues, type == ConfigDef.Type.PASSWORD ? Scope.READ_ONLY : scope);
    }

    /** Reads a CLASS as a STRING, so that no class is loaded whose name a client has sent. */
    private static ConfigDef.Type type(String name) {
        return name.equals("CLASS") ? ConfigDef.Type.STRING : ConfigDef.Type.valueOf(name);
    }

    /** @param text MIN..MAX, or MIN.. */
    private static ValidValues range(String text) {
        int dots = text.indexOf("..");
        long min = Long.parseLong(text.substring(0, dots));
        String max = text.substring(dots + 2);
        return max.isEmpty() ? ValidValues.atLeast(min) : ValidValues.between(min, Long.parseLong(max));
    }

    /** Loaded on first use: most configurations have only keys of Millrace. */
    private static final class Catalogues {
        static final ConfigCatalogue CURRENT = read(CURRENT_KEYS, List.of());
        static final ConfigCatalogue REMOVED = read(REMOVED_KEYS, PASSED_ON);
    }
}
