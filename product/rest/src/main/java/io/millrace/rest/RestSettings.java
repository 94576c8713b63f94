package io.millrace.rest;

import io.millrace.coordinator.group.share.ShareGroupConfig.Limited;
import io.millrace.http.PublicUrl;
import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.queues.share.ShareGroupSettings;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the HTTP API.
 *
 * @param origins those whose web pages may use it (CORS). There is no wildcard, because browsers add stored logins to the requests of any page
 * @param bodyBytesMax of a request with records
 * @param attempts finds the number of deliveries of a queue
 */
public record RestSettings(Set<String> origins, int bodyBytesMax, Limited attempts) {
    /** @throws InvalidConfigurationException if an origin is invalid */
    public static RestSettings of(ConfigValues values) {
        Set<String> origins = new HashSet<>();
        for (String entry : values.list(BrokerConfigs.HTTP_ALLOWED_ORIGINS)) {
            origins.add(origin(entry));
        }
        return new RestSettings(
                Set.copyOf(origins),
                (int) Math.min(
                        values.intValue(BrokerConfigs.HTTP_REQUEST_MAX_BYTES),
                        Runtime.getRuntime().maxMemory() / 32),
                ShareGroupSettings.Defaults.of(values).deliveryCount());
    }

    public boolean allows(String origin) {
        return origins.contains(origin);
    }

    private static String origin(String entry) {
        try {
            PublicUrl url = PublicUrl.parse(entry);
            if (url.path().isEmpty()) {
                return url.origin();
            }
        } catch (InvalidConfigurationException _) {
            throw invalid(entry);
        }
        throw invalid(entry);
    }

    private static InvalidConfigurationException invalid(String entry) {
        return InvalidSettingsException.invalid(
                BrokerConfigs.HTTP_ALLOWED_ORIGINS,
                entry,
                "must be an origin without a path, such as https://app.example.com");
    }

    /** The headers that let a page read a response; empty if it may not. */
    Map<String, String> corsHeaders(@Nullable String origin) {
        if (origin == null || !allows(origin)) {
            return Map.of();
        }
        return Map.of(
                "Access-Control-Allow-Origin",
                origin,
                "Access-Control-Allow-Credentials",
                "true",
                "Access-Control-Expose-Headers",
                "Retry-After",
                "Vary",
                "Origin");
    }
}
