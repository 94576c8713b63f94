package io.millrace.cli.command;

import java.io.File;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

/**
 * Lets Kafka's client use the token endpoint and the assertion files that the user's settings name. The client requires them
 * in system properties as well, which protects servers such as Connect from the settings of their remote users.
 */
public final class OAuthLocations {
    private static final List<String> FILE_KEYS = List.of(
            SaslConfigs.SASL_OAUTHBEARER_ASSERTION_FILE,
            SaslConfigs.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_FILE,
            SaslConfigs.SASL_OAUTHBEARER_ASSERTION_TEMPLATE_FILE);

    private OAuthLocations() {}

    public static void allow(Map<String, Object> settings) {
        if (settings.get(SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL) instanceof String url) {
            add(BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG, url.strip());
        }
        for (String key : FILE_KEYS) {
            if (settings.get(key) instanceof String file) {
                add(
                        BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_FILES_CONFIG,
                        new File(file.strip()).getAbsolutePath());
            }
        }
    }

    private static synchronized void add(String property, String location) {
        String allowed = System.getProperty(property, "");
        if (!List.of(allowed.split(",", -1)).contains(location)) {
            System.setProperty(property, allowed.isEmpty() ? location : allowed + ',' + location);
        }
    }
}
