package io.millrace.server.service;

import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.KafkaBrokerKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Translates the environment variables of Kafka's images into configuration keys. The images of Apache, Confluent and wurstmeister
 * have the prefix {@code KAFKA_}, and Bitnami's has {@code KAFKA_CFG_}.
 *
 * @param names the variable that has set each key
 * @param ignored names of variables that have no effect, such as {@code KAFKA_HEAP_OPTS}
 */
record KafkaImageVariables(Map<String, String> settings, Map<String, String> names, List<String> ignored) {
    private static final String PREFIX = "KAFKA_";
    private static final String BITNAMI_PREFIX = "KAFKA_CFG_";
    private static final Set<String> CLUSTER_IDS = Set.of("CLUSTER_ID", "KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID");
    private static final Pattern CLUSTER_ID = Pattern.compile("[\\w-]{22}");

    static KafkaImageVariables of(Map<String, String> environment) {
        Map<String, String> settings = new HashMap<>();
        Map<String, String> names = new HashMap<>();
        List<String> ignored = new ArrayList<>();
        new TreeMap<>(environment).forEach((name, value) -> {
            boolean isClusterId = CLUSTER_IDS.contains(name);
            if (isClusterId && CLUSTER_ID.matcher(value).matches()) {
                settings.put("cluster.id", value);
            } else if (name.startsWith(PREFIX) && isKnown(key(name)) && !isOverridden(name, environment)) {
                settings.put(key(name), value);
                names.put(key(name), name);
            } else if (isClusterId || name.startsWith(PREFIX)) {
                ignored.add(name);
            }
        });
        return new KafkaImageVariables(settings, names, ignored);
    }

    private static boolean isOverridden(String name, Map<String, String> environment) {
        return environment.containsKey(BITNAMI_PREFIX + name.substring(PREFIX.length()));
    }

    /** Returns the variable that has set a key, or else Millrace's own variable for it. */
    String name(String key) {
        return names.getOrDefault(key, StaticConfig.environmentVariable(key));
    }

    /** One underscore stands for a dot, two for an underscore, and three for a hyphen. */
    private static String key(String variable) {
        return variable.substring((variable.startsWith(BITNAMI_PREFIX) ? BITNAMI_PREFIX : PREFIX).length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '.')
                .replace("...", "-")
                .replace("..", "_");
    }

    /** Returns the variable of Apache Kafka's image that sets a key. */
    static String variable(String key) {
        return PREFIX
                + key.replace("_", "__").replace("-", "___").replace('.', '_').toUpperCase(Locale.ROOT);
    }

    private static boolean isKnown(String key) {
        return BrokerConfigs.catalogue().find(BrokerConfigs.currentName(key)).isPresent()
                || key.startsWith("listener.name.")
                || KafkaBrokerKeys.find(key).isPresent();
    }
}
