package io.millrace.standby.link;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.records.ClusterLogs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.utils.Utils;

/** The settings of Kafka's client that a link may have. Others could make a broker load classes or read its own files. Pure. */
public final class LinkSettings {
    private static final Set<String> KEYS = Set.of(
            CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
            CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
            SaslConfigs.SASL_MECHANISM,
            SaslConfigs.SASL_JAAS_CONFIG,
            SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG,
            SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
            SslConfigs.SSL_KEYSTORE_TYPE_CONFIG,
            SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
            SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
            SslConfigs.SSL_KEY_PASSWORD_CONFIG,
            SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);

    private static final Pattern PASSWORD_LOGIN = Pattern.compile(
            "\\s*org\\.apache\\.kafka\\.common\\.security\\.(?:plain\\.Plain|scram\\.Scram)LoginModule\\s+required"
                    + "(?:\\s+\\w+\\s*=\\s*(?:\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'|[^\\s;\"']++)){1,4}\\s*;\\s*");
    private static final int CHARS_MAX = 100_000;
    private static final int TIMEOUT_MS = 10_000;

    private LinkSettings() {}

    public static boolean isAllowed(String key) {
        return KEYS.contains(key);
    }

    public static void check(Map<String, String> settings) {
        settings.forEach((key, value) -> {
            if (!isAllowed(key) || value.length() > CHARS_MAX) {
                throw new InvalidConfigurationException("A standby cannot connect with this value of " + key);
            }
        });
        if (!settings.containsKey(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)) {
            throw new InvalidConfigurationException("A standby needs the addresses of both clusters");
        }
        String login = settings.get(SaslConfigs.SASL_JAAS_CONFIG);
        if (login != null && !PASSWORD_LOGIN.matcher(login).matches()) {
            throw new InvalidConfigurationException(
                    "A standby logs in to both clusters with a password or a certificate. Create a super user for it");
        }
    }

    /**
     * Returns the settings of a client for this cluster. If all brokers have moved since the link was made, their listeners with the same protocol
     * count, and of those the ones with the same ports.
     */
    public static Map<String, String> own(ClusterImage image, StandbyLink link) {
        String protocol = link.own().getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "PLAINTEXT");
        List<String> stored = List.of(link.own()
                .getOrDefault(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, "")
                .split(",", -1));
        List<String> present = image.brokers().values().stream()
                .flatMap(broker -> broker.endpoints().stream())
                .filter(endpoint -> endpoint.protocol().name().equalsIgnoreCase(protocol))
                .map(endpoint -> Utils.formatAddress(endpoint.host(), endpoint.port()))
                .sorted()
                .toList();
        if (present.isEmpty() || stored.stream().anyMatch(present::contains)) {
            return link.own();
        }
        List<String> withSamePort = present.stream()
                .filter(address ->
                        stored.stream().anyMatch(old -> Objects.equals(Utils.getPort(old), Utils.getPort(address))))
                .toList();
        Map<String, String> current = new HashMap<>(link.own());
        current.put(
                CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
                String.join(",", withSamePort.isEmpty() ? present : withSamePort));
        return current;
    }

    /** Looks up the names of the bootstrap servers. */
    public static ClusterLogs connect(Map<String, String> settings) {
        return connect(settings, TIMEOUT_MS);
    }

    public static ClusterLogs connect(Map<String, String> settings, int timeoutMs) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put(CommonClientConfigs.CLIENT_ID_CONFIG, "millrace-standby");
        all.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, timeoutMs);
        all.put(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG, timeoutMs);
        all.put(CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG, "");
        return new ClusterLogs(all);
    }
}
