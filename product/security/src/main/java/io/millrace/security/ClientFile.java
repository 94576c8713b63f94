package io.millrace.security;

import io.millrace.security.sasl.SaslExchange;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Builds the text of a properties file with which {@code millrace} and Kafka's Java clients log in. */
public final class ClientFile {
    private static final int BROKERS_MAX = 5;
    private static final String LOGIN_MODULES = "org.apache.kafka.common.security.";

    private final Map<String, String> settings = new LinkedHashMap<>();

    public ClientFile(SecurityProtocol protocol, String mechanism, String user, String password) {
        String module = mechanism.equals(SaslExchange.PLAIN) ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        settings.put(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, protocol.name);
        settings.put(SaslConfigs.SASL_MECHANISM, mechanism);
        settings.put(
                SaslConfigs.SASL_JAAS_CONFIG,
                LOGIN_MODULES + module + " required " + option("username", user) + ' ' + option("password", password)
                        + ';');
    }

    /** Whether the settings of a client file log in as this user. */
    public static boolean belongsTo(Map<String, String> settings, String user) {
        return settings.getOrDefault(SaslConfigs.SASL_JAAS_CONFIG, "").contains(option("username", user));
    }

    /** The line with the first few of these addresses, without a line break. */
    public static String bootstrapLine(Stream<String> addresses) {
        return line(
                CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
                addresses.limit(BROKERS_MAX).collect(Collectors.joining(",")));
    }

    /** @param certificates in PEM format */
    public void trust(String certificates) {
        set(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM");
        set(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, certificates);
    }

    public void set(String key, String value) {
        settings.put(key, value);
    }

    /** @param bootstrap a {@link #bootstrapLine}, which comment lines may precede */
    public String text(String bootstrap) {
        var text = new StringBuilder(
                "# Authenticates clients: millrace topic list --client-config FILE. Keep this file secret.\n");
        text.append(bootstrap).append('\n');
        settings.forEach((key, value) -> text.append(line(key, value)).append('\n'));
        return text.toString();
    }

    private static String option(String name, String value) {
        return name + "=\"" + escaped(value).replace("\"", "\\\"") + '"';
    }

    /** Uses only ASCII, because Kafka's tools read ISO 8859-1, and {@code millrace} reads UTF-8. */
    public static String line(String key, String value) {
        return escaped(value)
                .chars()
                .mapToObj(c -> c > '~' ? "\\u" + HexFormat.of().toHexDigits((char) c) : Character.toString(c))
                .collect(Collectors.joining("", key + '=', ""));
    }

    /** Applies the escapes that JAAS and properties files have in common. */
    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
    }
}
