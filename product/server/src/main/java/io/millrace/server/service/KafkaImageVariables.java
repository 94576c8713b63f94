package io.millrace.server.service;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.KafkaBrokerKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates the environment variables of the image apache/kafka into configuration keys.
 *
 * @param ignored names of variables that have no effect, such as {@code KAFKA_HEAP_OPTS}
 */
record KafkaImageVariables(Map<String, String> settings, List<String> ignored) {
    private static final String PREFIX = "KAFKA_";
    private static final Pattern CLUSTER_ID = Pattern.compile("[\\w-]{22}");

    static KafkaImageVariables of(Map<String, String> environment) {
        Map<String, String> settings = new HashMap<>();
        List<String> ignored = new ArrayList<>();
        new TreeMap<>(environment).forEach((name, value) -> {
            boolean isClusterId = name.equals("CLUSTER_ID") || name.equals("KAFKA_CLUSTER_ID");
            if (isClusterId && CLUSTER_ID.matcher(value).matches()) {
                settings.put("cluster.id", value);
            } else if (name.startsWith(PREFIX) && isKnown(key(name))) {
                settings.put(key(name), value);
            } else if (isClusterId || name.startsWith(PREFIX)) {
                ignored.add(name);
            }
        });
        moveBrokerListenerFirst(settings);
        joinVoters(settings);
        return new KafkaImageVariables(settings, ignored);
    }

    /** One underscore stands for a dot, two for an underscore, and three for a hyphen. */
    private static String key(String variable) {
        return variable.substring(PREFIX.length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '.')
                .replace("...", "-")
                .replace("..", "_");
    }

    private static boolean isKnown(String key) {
        return BrokerConfigs.catalogue().find(BrokerConfigs.currentName(key)).isPresent()
                || key.startsWith("listener.name.")
                || KafkaBrokerKeys.find(key).isPresent();
    }

    /** Millrace's brokers connect to the first listener. */
    private static void moveBrokerListenerFirst(Map<String, String> settings) {
        String name = settings.remove("inter.broker.listener.name");
        String prefix =
                (name == null ? settings.getOrDefault("security.inter.broker.protocol", "PLAINTEXT") : name).strip()
                        + "://";
        settings.computeIfPresent(
                BrokerConfigs.LISTENERS,
                (_, listeners) -> items(listeners)
                        .sorted(Comparator.comparing(listener -> !listener.startsWith(prefix)))
                        .collect(Collectors.joining(",")));
    }

    /**
     * Derives {@code join} from the voters, which have the form ID@HOST:PORT. Their ports belong to controller listeners, which Millrace
     * does not open. The other brokers are assumed to use the same port for their first listener as this one.
     */
    private static void joinVoters(Map<String, String> settings) {
        List<String> voters =
                items(settings.getOrDefault("controller.quorum.voters", "")).toList();
        String self = settings.getOrDefault(BrokerConfigs.NODE_ID, settings.getOrDefault("broker.id", ""))
                        .strip()
                + '@';
        if (voters.stream().allMatch(voter -> voter.startsWith(self))) {
            return;
        }
        String first = items(settings.getOrDefault(BrokerConfigs.LISTENERS, ""))
                .findFirst()
                .orElse(":9092");
        String port = first.substring(first.lastIndexOf(':') + 1);
        settings.remove("controller.quorum.voters");
        settings.put(
                "join",
                voters.stream()
                        .map(voter -> voter.replaceAll("^\\d+@|:\\d+$", "") + ':' + port)
                        .collect(Collectors.joining(",")));
    }

    private static Stream<String> items(String list) {
        return Arrays.stream(list.split(",")).map(String::strip).filter(item -> !item.isEmpty());
    }
}
