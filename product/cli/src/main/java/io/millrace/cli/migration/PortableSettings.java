package io.millrace.cli.migration;

import io.millrace.cli.command.CliException;
import io.millrace.security.tls.CertificateAuthorities;
import io.millrace.standby.link.LinkSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.utils.Utils;

/** Converts the properties of a client to settings that a broker on another machine can use: certificates and keys take the place of files. */
final class PortableSettings {
    private static final String PEM = "PEM";

    private PortableSettings() {}

    static Map<String, String> of(Map<String, ?> properties, Collection<Node> brokers) {
        Map<String, String> given = new HashMap<>();
        properties.forEach((key, value) ->
                given.put(key, value instanceof Password password ? password.value() : String.valueOf(value)));
        Map<String, String> settings = new TreeMap<>(given);
        settings.keySet().removeIf(key -> !LinkSettings.isAllowed(key));
        settings.put(
                CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
                brokers.stream()
                        .sorted(Comparator.comparingInt(Node::id))
                        .map(node -> Utils.formatAddress(node.host(), node.port()))
                        .collect(Collectors.joining(",")));
        try {
            if (given.containsKey(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG)) {
                settings.put(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, pem(given, "ssl.truststore."));
                settings.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, PEM);
            }
            CertificateAuthorities.requireAny(settings.getOrDefault(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, ""));
            if (given.containsKey(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG)) {
                String pem = pem(given, "ssl.keystore.");
                settings.put(SslConfigs.SSL_KEYSTORE_KEY_CONFIG, pem);
                settings.put(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, pem);
                if (!PEM.equals(settings.put(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, PEM))) {
                    settings.remove(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
                }
            }
        } catch (IOException | GeneralSecurityException e) {
            throw CliException.failed("Cannot use the certificates of a client's properties: " + e.getMessage(), e);
        }
        return settings;
    }

    private static String pem(Map<String, String> given, String prefix) throws IOException, GeneralSecurityException {
        Path file = Path.of(given.getOrDefault(prefix + "location", ""));
        if (PEM.equals(given.get(prefix + "type"))) {
            return Files.readString(file);
        }
        String password = given.get(prefix + "password");
        KeyStore store = KeyStore.getInstance(file.toFile(), password == null ? null : password.toCharArray());
        var text = new StringBuilder();
        for (String alias : Collections.list(store.aliases())) {
            if (prefix.contains("keystore") && store.isKeyEntry(alias)) {
                char[] keyPassword = given.getOrDefault(
                                SslConfigs.SSL_KEY_PASSWORD_CONFIG, Objects.toString(password, ""))
                        .toCharArray();
                text.setLength(0);
                append(text, "PRIVATE KEY", store.getKey(alias, keyPassword).getEncoded());
                for (Certificate certificate : store.getCertificateChain(alias)) {
                    append(text, "CERTIFICATE", certificate.getEncoded());
                }
                break;
            }
            append(text, "CERTIFICATE", store.getCertificate(alias).getEncoded());
        }
        return text.toString();
    }

    private static void append(StringBuilder text, String label, byte[] bytes) {
        text.append("-----BEGIN ")
                .append(label)
                .append("-----\n")
                .append(Base64.getMimeEncoder().encodeToString(bytes))
                .append("\n-----END ")
                .append(label)
                .append("-----\n");
    }
}
