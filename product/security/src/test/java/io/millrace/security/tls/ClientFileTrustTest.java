package io.millrace.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientFileTrustTest {
    private static final String TLS = "security.protocol=SASL_SSL\n";
    private static final String KEY = "ssl.truststore.certificates";

    private static String own = "";
    private static String otherWithKey = "";

    @BeforeAll
    static void createAuthorities() throws IOException {
        String withKey = ClusterIssuedCertificate.authority();
        own = TrustStoreFile.union(withKey, withKey);
        otherWithKey = ClusterIssuedCertificate.authority();
    }

    private static Properties read(String text) throws IOException {
        var settings = new Properties();
        settings.load(new StringReader(text));
        return settings;
    }

    /** The certificate is on one line, as Millrace writes it, or on continued lines. Windows ends lines with two characters. */
    @ParameterizedTest
    @ValueSource(strings = {"\\n", "\\n\\\n  ", "\\n\\\r\n  "})
    void addsCertificatesOnceAndKeepsTheRest(String lineBreak) throws IOException {
        String text = TLS + KEY + '=' + own.strip().replace("\n", lineBreak) + "\r\nacks=all";

        String both = ClientFileTrust.alsoTrusting(text, otherWithKey);

        assertThat(read(both))
                .containsOnlyKeys("security.protocol", "acks", "ssl.truststore.type", KEY)
                .containsEntry(KEY, TrustStoreFile.union(own, otherWithKey));
        assertThat(both).doesNotContain("PRIVATE KEY");
        assertThat(ClientFileTrust.alsoTrusting(both, otherWithKey)).isEqualTo(both);
    }

    @Test
    void keepsTheAuthoritiesOfTheJdk() throws IOException {
        assertThat(ClientFileTrust.alsoTrusting(TLS, "")).isEqualTo(TLS);
        assertThat(read(ClientFileTrust.alsoTrusting(TLS, own)).getProperty(KEY))
                .endsWith(own)
                .hasSizeGreaterThan(own.length());
    }

    @Test
    void leavesAFileWithoutTlsAlone() throws IOException {
        String text = "security.protocol=SASL_PLAINTEXT\n";

        assertThat(ClientFileTrust.alsoTrusting(text, own)).isEqualTo(text);
    }
}
