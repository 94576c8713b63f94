package io.millrace.server.service;

import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.server.BrokerConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the configuration of {@code millrace start --container}. */
public final class ContainerConfig {
    /** The Kafka modules of Testcontainers wait for these words of Apache Kafka's log. */
    public static final String RUNNING_LINE = "Transitioning from RECOVERY to RUNNING";

    private static final Logger LOG = LoggerFactory.getLogger(ContainerConfig.class);

    private ContainerConfig() {}

    /**
     * As {@link BrokerConfig#of}, with two more sources. Kafka's variables override the file, and Millrace's variables override
     * those. The defaults of a container apply to keys that no source sets.
     */
    public static BrokerConfig of(
            Map<String, String> file, Map<String, String> environment, Map<String, String> options) {
        KafkaImageVariables kafka = KafkaImageVariables.of(environment);
        if (!kafka.ignored().isEmpty()) {
            LOG.warn(
                    "These environment variables have no effect: {}. Options for the JVM belong in MILLRACE_JAVA_OPTS",
                    String.join(", ", kafka.ignored()));
        }
        Map<String, String> settings = new HashMap<>(file);
        settings.putAll(kafka.settings());
        Predicate<String> isSet = key -> settings.containsKey(key)
                || options.containsKey(key)
                || environment.containsKey(StaticConfig.environmentVariable(key));
        settings.putIfAbsent(BrokerConfigs.LOG_DIR, "/var/lib/millrace");
        if (kafka.settings().containsKey(BrokerConfigs.LISTENERS)
                || kafka.settings().containsKey(BrokerConfigs.ADVERTISED_LISTENERS)) {
            // Files for Kafka's image must work unchanged, and they name the security protocol of each listener.
            settings.putIfAbsent("insecure", "true");
        }
        if (!isSet.test(BrokerConfigs.LISTENERS) && !isSet.test("listen")) {
            settings.put(BrokerConfigs.LISTENERS, "PLAINTEXT://:9092");
            if (!kafka.settings().containsKey(BrokerConfigs.ADVERTISED_LISTENERS)) {
                settings.putIfAbsent(BrokerConfigs.CONSOLE_LISTEN, "0.0.0.0:9080");
            }
            if (!isSet.test("join")) {
                settings.putIfAbsent(BrokerConfigs.ADVERTISED_LISTENERS, "PLAINTEXT://localhost:9092");
            }
        }
        return BrokerConfig.of(settings, environment, options);
    }
}
