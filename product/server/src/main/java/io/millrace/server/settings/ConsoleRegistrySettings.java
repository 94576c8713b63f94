package io.millrace.server.settings;

import io.millrace.formats.registry.HttpRegistryTransport;
import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Reads the settings of the console's external schema registry. */
public final class ConsoleRegistrySettings {
    private static final String PREFIX = BrokerConfigs.CONSOLE_REGISTRY_PREFIX;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private ConsoleRegistrySettings() {}

    /** Rejects invalid values without connecting. */
    public static void check(ConfigValues values) {
        transport(values).ifPresent(HttpRegistryTransport::close);
    }

    /**
     * Returns nothing if the console uses the cluster's registry. The caller closes the transport.
     *
     * @throws InvalidConfigurationException without a secret
     */
    public static Optional<HttpRegistryTransport> transport(ConfigValues values) {
        String url = (String) values.find(BrokerConfigs.CONSOLE_REGISTRY_URL).orElse("");
        if (url.isBlank()) {
            return Optional.empty();
        }
        if (url.contains("@")) {
            throw new InvalidSettingsException(
                    BrokerConfigs.CONSOLE_REGISTRY_URL
                            + " must not contain a login, because DescribeConfigs shows it. Put the login into "
                            + PREFIX + HttpRegistryTransport.USER_INFO,
                    BrokerConfigs.CONSOLE_REGISTRY_URL);
        }
        Map<String, String> settings = new HashMap<>();
        BrokerConfigs.catalogue().keys().stream()
                .map(ConfigKey::name)
                .filter(name -> name.startsWith(PREFIX))
                .forEach(name -> values.find(name)
                        .ifPresent(value -> settings.put(
                                HttpRegistryTransport.PREFIX + name.substring(PREFIX.length()),
                                value instanceof Password secret ? secret.value() : value.toString())));
        try {
            return Optional.of(new HttpRegistryTransport(url, settings, TIMEOUT));
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationException(
                    "Invalid value for a configuration " + PREFIX + "*: " + e.getMessage(), e);
        }
    }
}
