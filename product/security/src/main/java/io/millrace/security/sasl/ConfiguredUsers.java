package io.millrace.security.sasl;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.plain.PlainLoginModule;

/**
 * Users and passwords from the configuration of one listener, in the form that Kafka has for PLAIN: options {@code
 * user_NAME="PASSWORD"} of its {@code PlainLoginModule}. Immutable.
 */
public final class ConfiguredUsers {
    public static final ConfiguredUsers NONE = new ConfiguredUsers(Map.of());

    private static final String OPTION_PREFIX = "user_";

    private final Map<String, byte[]> passwords;

    private ConfiguredUsers(Map<String, byte[]> passwords) {
        this.passwords = Map.copyOf(passwords);
    }

    /**
     * Parses a JAAS configuration.
     *
     * @throws IllegalArgumentException if it is malformed, or does not configure {@code PlainLoginModule}. The message
     *     contains no password
     */
    public static ConfiguredUsers parse(String listener, String jaasConfig) {
        String key = SaslExchange.PLAIN.toLowerCase(Locale.ROOT) + '.' + SaslConfigs.SASL_JAAS_CONFIG;
        List<AppConfigurationEntry> entries;
        try {
            entries = JaasContext.loadServerContext(
                            ListenerName.normalised(listener),
                            SaslExchange.PLAIN,
                            Map.of(key, new Password(jaasConfig)))
                    .configurationEntries();
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "it must have the form 'CLASS required user_NAME=\"PASSWORD\" ...;' with the class "
                            + PlainLoginModule.class.getName());
        }
        Map<String, byte[]> passwords = new HashMap<>();
        for (AppConfigurationEntry entry : entries) {
            if (!entry.getLoginModuleName().equals(PlainLoginModule.class.getName())) {
                throw new IllegalArgumentException("its login module is " + entry.getLoginModuleName() + " instead of "
                        + PlainLoginModule.class.getName());
            }
            entry.getOptions().forEach((option, value) -> {
                if (option.startsWith(OPTION_PREFIX)) {
                    passwords.put(option.substring(OPTION_PREFIX.length()), bytes(value.toString()));
                }
            });
        }
        return new ConfiguredUsers(passwords);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public boolean contains(String name) {
        return passwords.containsKey(name);
    }

    boolean isPassword(String name, String password) {
        return contains(name) && MessageDigest.isEqual(passwords.get(name), bytes(password));
    }
}
