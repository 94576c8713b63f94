package io.millrace.server.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.server.BrokerConfig;
import io.millrace.server.KafkaClusterKeys;
import io.millrace.server.settings.InsecureListenerException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the configuration of {@code millrace start --container}. */
public final class ContainerConfig {
    /** The Kafka modules of Testcontainers wait for these words of Apache Kafka's log. */
    public static final String RUNNING_LINE = "Transitioning from RECOVERY to RUNNING";

    private static final Logger LOG = LoggerFactory.getLogger(ContainerConfig.class);
    private static final String DATA = "/var/lib/millrace";
    private static final String JOIN = "join";

    /** Compose files number their brokers from 1. */
    private static final int FIRST_BROKER_ID = 1;

    /** The paths at which Compose files for Kafka's images mount their volumes. */
    private static final List<String> KAFKA_VOLUMES =
            List.of("/var/lib/kafka/data", "/var/lib/kafka", "/bitnami/kafka/data", "/bitnami/kafka", "/bitnami");

    /** Millrace's image has an empty /var/lib/kafka/data, so only a mount point tells of a volume. */
    record Disks(Set<String> mountPoints, boolean hasRunBefore) {
        static Disks ofThisProcess() {
            Path mounts = Path.of("/proc/self/mounts");
            try (Stream<String> lines = Files.exists(mounts) ? Files.lines(mounts, ISO_8859_1) : Stream.empty()) {
                return new Disks(
                        lines.map(line -> line.split(" ", 3)[1]).collect(Collectors.toSet()),
                        Files.isDirectory(Path.of(DATA, "meta")));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private ContainerConfig() {}

    /**
     * As {@link BrokerConfig#of}, with two more sources. Kafka's variables override the file, and Millrace's variables override
     * those. The defaults of a container apply to keys that no source sets.
     */
    public static BrokerConfig of(
            Map<String, String> file, Map<String, String> environment, Map<String, String> options) {
        return of(file, environment, options, Disks.ofThisProcess());
    }

    static BrokerConfig of(
            Map<String, String> file, Map<String, String> environment, Map<String, String> options, Disks disks) {
        KafkaImageVariables kafka = KafkaImageVariables.of(environment);
        if (!kafka.ignored().isEmpty()) {
            LOG.warn(
                    "These environment variables have no effect: {}. Options for the JVM belong in MILLRACE_JAVA_OPTS",
                    String.join(", ", kafka.ignored()));
        }
        Map<String, String> settings = new HashMap<>(file);
        Predicate<String> isSet = key -> settings.containsKey(key)
                || options.containsKey(key)
                || environment.containsKey(StaticConfig.environmentVariable(key));
        Map<String, String> ofKafka = new HashMap<>(kafka.settings());
        if (options.containsKey(BrokerConfigs.ADVERTISED_LISTENERS)
                || environment.containsKey(StaticConfig.environmentVariable(BrokerConfigs.ADVERTISED_LISTENERS))) {
            ofKafka.remove(BrokerConfigs.ADVERTISED_LISTENERS); // overridden, so no client uses its ports
        }
        KafkaImageListeners.complete(ofKafka, hasListeners(isSet));
        settings.putAll(ofKafka);
        new KafkaImageFeatures(environment, ofKafka, isSet).requireNone();
        if (!isSet.test(JOIN)) {
            joinControllers(ofKafka, settings);
        }
        if (environment.containsKey("KAFKA_LISTENERS") || environment.containsKey("KAFKA_ADVERTISED_LISTENERS")) {
            // Files for Apache Kafka's image must work unchanged, and they name the security protocol of each listener.
            settings.putIfAbsent("insecure", "true");
        }
        if (!isSet.test(BrokerConfigs.LOG_DIR) && !isSet.test(BrokerConfigs.LOG_DIRS) && !isSet.test("data.dir")) {
            requireNoUnusedVolume(disks);
        }
        addDefaults(settings, isSet);
        BrokerConfig config = parse(settings, environment, options);
        settings.putAll(options);
        new KafkaClusterKeys(settings)
                .requireJoin(config, FIRST_BROKER_ID, key -> file.containsKey(key) ? key : kafka.name(key));
        return config;
    }

    private static boolean hasListeners(Predicate<String> isSet) {
        return isSet.test(BrokerConfigs.LISTENERS) || isSet.test("listen");
    }

    private static void addDefaults(Map<String, String> settings, Predicate<String> isSet) {
        settings.putIfAbsent(BrokerConfigs.LOG_DIR, DATA);
        if (!hasListeners(isSet)) {
            settings.put(BrokerConfigs.LISTENERS, "PLAINTEXT://:9092");
            settings.putIfAbsent(BrokerConfigs.CONSOLE_LISTEN, "0.0.0.0:9080");
            if (!isSet.test(JOIN)) {
                settings.putIfAbsent(BrokerConfigs.ADVERTISED_LISTENERS, "PLAINTEXT://localhost:9092");
            }
        }
    }

    /** The ports of the controllers belong to listeners that Millrace does not open. Containers of one cluster normally have the same ports. */
    private static void joinControllers(Map<String, String> ofKafka, Map<String, String> settings) {
        String port = KafkaImageListeners.brokerPort(ofKafka);
        String join = new KafkaClusterKeys(ofKafka)
                .hostsOfCombinedNodes().stream().map(host -> host + ':' + port).collect(Collectors.joining(","));
        if (!join.isEmpty()) {
            LOG.info(
                    "This broker joins {}: the hosts of Kafka's controllers, at the port of its own first listener."
                            + " If the brokers have different ports, give each the same MILLRACE_JOIN=HOST:PORT,...",
                    join);
            settings.keySet().removeIf(key -> key.matches("controller\\.quorum\\.(voters|bootstrap\\.servers)"));
            settings.put(JOIN, join);
        }
    }

    /** A broker that has run before keeps its directory. */
    private static void requireNoUnusedVolume(Disks disks) {
        for (String volume : KAFKA_VOLUMES) {
            if (disks.mountPoints().contains(volume) && !disks.hasRunBefore()) {
                throw new InvalidSettingsException(
                        "The container has a volume at " + volume + ", but the records would be stored in " + DATA
                                + ". Mount the volume at " + DATA + " instead, or set MILLRACE_LOG_DIRS=" + volume
                                + ". The volume must not contain Kafka's data",
                        BrokerConfigs.LOG_DIRS);
            }
        }
    }

    private static BrokerConfig parse(
            Map<String, String> settings, Map<String, String> environment, Map<String, String> options) {
        try {
            return BrokerConfig.of(settings, environment, options);
        } catch (InsecureListenerException e) {
            throw new InvalidSettingsException(e.getMessage() + ", which is MILLRACE_INSECURE=true in a Compose file");
        }
    }
}
