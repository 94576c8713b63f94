package io.millrace.http;

import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.keys.BrokerConfigs;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;

/**
 * The console's rules for requests that come through a reverse proxy. Without a login, all users of the proxy would have the rights of
 * the proxy itself: those of a local client, or of its certificate.
 *
 * @param url null if {@code console.public.url} is not set
 * @param allowed whether requests through a proxy are served
 */
public record ProxySettings(@Nullable PublicUrl url, boolean allowed) {
    static final String NEEDS_LOGIN =
            "Everybody who reaches the proxy could use the console and the schema registry without a login. Make the"
                    + " first listener SASL_SSL, or start the broker with --insecure if the proxy authenticates users";

    /**
     * @param url the value of {@code console.public.url}; empty if there is none
     * @param login whether users of the console log in with a password
     * @throws InvalidConfigurationException if the URL is invalid, or would be insecure
     */
    public static ProxySettings of(String url, boolean login, boolean insecure) {
        if (url.isEmpty()) {
            return new ProxySettings(null, login || insecure);
        }
        PublicUrl parsed = PublicUrl.parse(url);
        String setting = BrokerConfigs.CONSOLE_PUBLIC_URL + '=' + url;
        if (!login && !insecure) {
            throw new InvalidSettingsException(
                    setting + " is not allowed. " + NEEDS_LOGIN, BrokerConfigs.CONSOLE_PUBLIC_URL);
        }
        if (parsed.isUnencrypted() && !insecure) {
            throw new InvalidSettingsException(
                    setting
                            + " would send passwords without TLS. Use an https URL, or start the broker with --insecure",
                    BrokerConfigs.CONSOLE_PUBLIC_URL);
        }
        return new ProxySettings(parsed, true);
    }
}
