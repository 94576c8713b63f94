package io.millrace.monitoring.metrics.export;

import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigValues;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** The destination of the OpenTelemetry export. */
public record OtlpSettings(URI endpoint, long intervalMs, Map<String, Password> headers) {
    private static final int PORT_MAX = 65_535;
    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");

    /**
     * Returns nothing if the export is off.
     *
     * @throws InvalidConfigurationException without the value, which can contain a secret
     */
    public static Optional<OtlpSettings> of(ConfigValues values) {
        String endpoint =
                (String) values.find(BrokerConfigs.METRICS_OTLP_ENDPOINT).orElse("");
        if (endpoint.isBlank()) {
            return Optional.empty();
        }
        return Optional.of(new OtlpSettings(
                endpoint(endpoint.strip()),
                values.longValue(BrokerConfigs.METRICS_OTLP_INTERVAL_MS),
                values.find(BrokerConfigs.METRICS_OTLP_HEADERS)
                        .map(secret -> headers(((Password) secret).value()))
                        .orElse(Map.of())));
    }

    private static URI endpoint(String text) {
        String problem = BrokerConfigs.METRICS_OTLP_ENDPOINT
                + " must be an http or https URL without a login, such as http://localhost:4318. Put a login into "
                + BrokerConfigs.METRICS_OTLP_HEADERS;
        try {
            URI uri = new URI(text);
            if (!text.matches("https?://.*")
                    || uri.getHost() == null
                    || uri.getUserInfo() != null
                    || uri.getPort() > PORT_MAX) {
                throw new InvalidSettingsException(problem, BrokerConfigs.METRICS_OTLP_ENDPOINT);
            }
            return uri.getPath().length() <= 1 ? uri.resolve("/v1/metrics") : uri;
        } catch (URISyntaxException e) {
            throw new InvalidSettingsException(problem, BrokerConfigs.METRICS_OTLP_ENDPOINT);
        }
    }

    private static Map<String, Password> headers(String text) {
        Map<String, Password> headers = new TreeMap<>();
        Stream.of(text.split(",", -1))
                .map(String::strip)
                .filter(header -> !header.isEmpty())
                .forEach(header -> {
                    if (!header.matches("[\\w-]+=\\p{Print}+")) {
                        throw new InvalidSettingsException(
                                BrokerConfigs.METRICS_OTLP_HEADERS
                                        + " must be NAME=VALUE, or several separated by commas",
                                BrokerConfigs.METRICS_OTLP_HEADERS);
                    }
                    String[] parts = header.split("=", 2);
                    headers.put(parts[0], new Password(percentDecoded(parts[0], parts[1])));
                });
        return headers;
    }

    /** Decodes as OpenTelemetry does, so a plus sign stays. A percent sign without two hex digits stays too. */
    private static String percentDecoded(String name, String value) {
        String decoded = ESCAPE.matcher(value)
                .replaceAll(escape ->
                        Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
        if (!decoded.matches("\\p{Print}+")) {
            throw new InvalidSettingsException(
                    BrokerConfigs.METRICS_OTLP_HEADERS + ": the value of " + name
                            + " must be printable ASCII after percent-decoding. Write a percent sign as %25",
                    BrokerConfigs.METRICS_OTLP_HEADERS);
        }
        return decoded;
    }
}
