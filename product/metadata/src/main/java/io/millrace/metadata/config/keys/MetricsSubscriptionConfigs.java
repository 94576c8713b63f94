package io.millrace.metadata.config.keys;

import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;

/** The keys of client metrics subscriptions (KIP-714): which clients push which metrics, and how often. */
public final class MetricsSubscriptionConfigs {
    public static final String METRICS = "metrics";
    public static final String INTERVAL_MS = "interval.ms";
    public static final String MATCH = "match";

    /** In the list of metrics: all metrics of the client. */
    public static final String ALL_METRICS = "*";

    public static final String CLIENT_INSTANCE_ID = "client_instance_id";
    public static final String CLIENT_ID = "client_id";
    public static final String SOFTWARE_NAME = "client_software_name";
    public static final String SOFTWARE_VERSION = "client_software_version";
    public static final String SOURCE_ADDRESS = "client_source_address";
    public static final String SOURCE_PORT = "client_source_port";

    private static final Set<String> ATTRIBUTES =
            Set.of(CLIENT_INSTANCE_ID, CLIENT_ID, SOFTWARE_NAME, SOFTWARE_VERSION, SOURCE_ADDRESS, SOURCE_PORT);

    private static final Pattern WHOLE_NUMBER = Pattern.compile("-?\\d{1,9}");
    private static final int INTERVAL_MS_MIN = 100;
    private static final int INTERVAL_MS_MAX = 3_600_000;

    private static final ConfigCatalogue CATALOGUE = new ConfigCatalogue(
            "client metrics",
            List.of(
                    ConfigKey.clientMetrics(METRICS, LIST, "", ValidValues.any())
                            .doc("Prefixes of the names of the metrics that clients push, or * for all metrics. Without"
                                    + " it, the subscription has no effect."),
                    ConfigKey.clientMetrics(
                                    INTERVAL_MS, INT, "300000", ValidValues.between(INTERVAL_MS_MIN, INTERVAL_MS_MAX))
                            .doc("Interval in milliseconds at which clients push their metrics. Lower it to see changes"
                                    + " sooner, at the cost of more requests."),
                    ConfigKey.clientMetrics(MATCH, LIST, "", ValidValues.any())
                            .doc("Clients that push metrics, as ATTRIBUTE=REGEX,... with the attributes"
                                    + " client_instance_id, client_id, client_software_name, client_software_version,"
                                    + " client_source_address and client_source_port. Empty selects all clients.")));

    private MetricsSubscriptionConfigs() {}

    public static ConfigCatalogue catalogue() {
        return CATALOGUE;
    }

    /**
     * Checks the configuration of one subscription. Kafka reports unknown keys and intervals as invalid requests.
     *
     * @throws InvalidRequestException for an unknown key or an interval outside its limits
     * @throws InvalidConfigurationException for another invalid value
     */
    public static void check(Map<String, String> values) {
        values.forEach((name, text) -> {
            if (CATALOGUE.find(name).isEmpty()) {
                throw new InvalidRequestException("Unknown client metrics configuration: " + name);
            }
            try {
                CATALOGUE.parse(name, text);
            } catch (InvalidConfigurationException e) {
                throw WHOLE_NUMBER.matcher(text.trim()).matches()
                        ? new InvalidRequestException(
                                "Invalid value " + text.trim() + " for " + name + ", interval must be between "
                                        + INTERVAL_MS_MIN + " and " + INTERVAL_MS_MAX + " (1 hour)",
                                e)
                        : e;
            }
        });
        patterns(values(values).list(MATCH));
    }

    /** The values of a subscription, with the defaults of the keys that are not set. */
    public static ConfigValues values(Map<String, String> values) {
        return new ConfigValues(name -> {
            ConfigKey key = CATALOGUE.require(name);
            return key.parse(values.getOrDefault(name, String.valueOf(key.defaultValue())));
        });
    }

    /**
     * Parses the value of {@code match} to a pattern for each attribute.
     *
     * @throws InvalidConfigurationException for an unknown attribute or an invalid regular expression
     */
    public static Map<String, Pattern> patterns(List<String> match) {
        Map<String, Pattern> patterns = new HashMap<>();
        for (String entry : match) {
            String[] parts = entry.split("=", -1);
            String attribute = parts[0].trim();
            if (parts.length != 2 || parts[1].isBlank()) {
                throw new InvalidConfigurationException("Illegal client matching pattern: " + entry
                        + ": expected ATTRIBUTE=REGEX, without another '='");
            }
            if (!ATTRIBUTES.contains(attribute)) {
                throw new InvalidConfigurationException("Illegal client matching pattern: " + entry
                        + ": the attribute must be one of "
                        + String.join(", ", ATTRIBUTES.stream().sorted().toList()));
            }
            patterns.put(attribute, pattern(entry, parts[1].trim()));
        }
        return patterns;
    }

    private static Pattern pattern(String entry, String regex) {
        try {
            return Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new InvalidConfigurationException(
                    "Illegal client matching pattern: " + entry + ": " + e.getDescription(), e);
        }
    }
}
