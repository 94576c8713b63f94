package io.millrace.security;

import io.millrace.security.sasl.SaslExchange;
import io.millrace.security.tls.TrustStoreFile;
import java.io.IOException;
import java.io.StringReader;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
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

    /** A setting that continues on further lines stays in the file, where the later one replaces it. */
    private static final Pattern TRUST_LINE =
            Pattern.compile("(?m)^ssl\\.truststore\\.(type|certificates)=.*(?<!\\\\)$\\R?");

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

    /**
     * Returns the text of a client file that also trusts these certificates. That is the same text if it does already, or has no TLS.
     *
     * @param certificates see {@link TrustStoreFile#union}
     * @throws IOException if the file names a trust store, which is not Millrace's to change
     */
    public static String alsoTrusting(String text, String certificates) throws IOException {
        var present = new Properties();
        try {
            present.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        String protocol = present.getProperty(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "");
        if (!protocol.strip().toUpperCase(Locale.ROOT).endsWith(SecurityProtocol.SSL.name)) {
            return text;
        }
        String store = present.getProperty(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG);
        if (store != null) {
            throw new IOException("it has its certificates in " + store);
        }
        String own = present.getProperty(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, "");
        String both = TrustStoreFile.union(own, certificates);
        if (both.equals(TrustStoreFile.union(own, own))) {
            return text;
        }
        return TRUST_LINE.matcher(text).replaceAll("").stripTrailing()
                + '\n'
                + line(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM")
                + '\n'
                + line(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, both)
                + '\n';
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
    private static String line(String key, String value) {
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
