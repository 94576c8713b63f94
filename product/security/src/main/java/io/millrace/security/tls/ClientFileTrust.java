package io.millrace.security.tls;

import io.millrace.security.ClientFile;
import java.io.IOException;
import java.io.StringReader;
import java.util.Locale;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Checks and adds the certificate authorities in the text of a {@link ClientFile}. */
public final class ClientFileTrust {
    /** A setting that continues on further lines stays in the file, where the later one replaces it. */
    private static final Pattern TRUST_LINE =
            Pattern.compile("(?m)^ssl\\.truststore\\.(type|certificates)=.*(?<!\\\\)$\\R?");

    private ClientFileTrust() {}

    /** @throws IOException if the file has certificates, but no authority among them */
    public static void requireAuthority(String text) throws IOException {
        CertificateAuthorities.requireAny(parse(text).getProperty(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, ""));
    }

    private static Properties parse(String text) throws IOException {
        var settings = new Properties();
        try {
            settings.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        return settings;
    }

    /**
     * Returns the text of a client file that also trusts these certificates. That is the same text if it does already, or has no TLS.
     *
     * @param certificates see {@link TrustStoreFile#union}
     * @throws IOException if the file names a trust store, which is not Millrace's to change
     */
    public static String alsoTrusting(String text, String certificates) throws IOException {
        Properties present = parse(text);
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
                + ClientFile.line(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM")
                + '\n'
                + ClientFile.line(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, both)
                + '\n';
    }
}
