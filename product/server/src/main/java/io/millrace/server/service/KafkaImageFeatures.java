package io.millrace.server.service;

import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.InvalidSettingsException.Problem;
import io.millrace.metadata.config.ListenerKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerSaslKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.security.plain.PlainLoginModule;

/**
 * Refuses the variables that the start scripts of Kafka's images act on, and that Millrace does not implement. A broker that ignored
 * them would be ready, but lack the topics, users or certificates that its clients expect.
 *
 * @param settings those of Kafka's variables
 * @param isSet whether any source sets a key
 */
record KafkaImageFeatures(Map<String, String> environment, Map<String, String> settings, Predicate<String> isSet) {
    private static final String JAAS_FILE = "java.security.auth.login.config";

    /** @throws InvalidSettingsException with a line for each variable, which says what to write instead */
    void requireNone() {
        List<String> problems = new ArrayList<>();
        if (!value("KAFKA_CREATE_TOPICS").isBlank()) {
            problems.add("KAFKA_CREATE_TOPICS has no effect. Remove it, mount a file with lines such as"
                    + " 'topics: {orders: {partitions: 3}}', and give the container the arguments --topics FILE");
        }
        if (Stream.of(BrokerConfigs.LISTENERS, BrokerConfigs.ADVERTISED_LISTENERS)
                .anyMatch(key -> settings.getOrDefault(key, "").contains("_{"))) {
            problems.add("Millrace does not run commands such as _{HOSTNAME_COMMAND} in the addresses of listeners."
                    + " Write the host name or port itself");
        }
        Stream.of("KEYSTORE", "TRUSTSTORE").filter(this::lacksStore).forEach(store -> {
            String prefix = "KAFKA_SSL_" + store;
            problems.add(prefix + "_FILENAME has no effect. Set " + prefix + "_LOCATION=/etc/kafka/secrets/"
                    + value(prefix + "_FILENAME") + ", and " + prefix + "_PASSWORD to the password");
        });
        List<String> withSasl = KafkaImageListeners.withSasl(settings);
        if (!withSasl.isEmpty()
                && withSasl.stream().map(KafkaImageFeatures::usersKey).noneMatch(isSet)) {
            if (value("KAFKA_OPTS").contains(JAAS_FILE)) {
                problems.add(users(JAAS_FILE + " in KAFKA_OPTS", withSasl.getFirst()));
            } else if (!value("KAFKA_CLIENT_USERS").isBlank()) {
                problems.add(users("KAFKA_CLIENT_USERS", withSasl.getFirst()));
            }
        }
        if (!problems.isEmpty()) {
            throw new InvalidSettingsException(
                    problems.stream().map(Problem::of).toList());
        }
    }

    private boolean lacksStore(String store) {
        return !value("KAFKA_SSL_" + store + "_FILENAME").isBlank()
                && !isSet.test("ssl." + store.toLowerCase(Locale.ROOT) + ".location");
    }

    private static String users(String source, String listener) {
        return "The users of " + source
                + " could not log in. Remove it, set MILLRACE_ADMIN_PASSWORD, and create them with"
                + " 'millrace user create NAME'. Or, for the mechanism PLAIN, give each SASL listener a variable such as "
                + KafkaImageVariables.variable(usersKey(listener)) + "='" + PlainLoginModule.class.getName()
                + " required user_NAME=\"PASSWORD\";'";
    }

    private static String usersKey(String listener) {
        return ListenerKeys.name(listener, BrokerSaslKeys.PLAIN_USERS.name());
    }

    private String value(String variable) {
        return environment.getOrDefault(variable, "");
    }
}
