package io.millrace.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the key store of a listener whose company has a root authority and an intermediate one. */
@Tag("system")
@TestInstance(Lifecycle.PER_CLASS)
class CertificateRenewalTest {
    private final String root;
    private final String intermediate;
    private final String intermediateKey;
    private final String signed;
    private final String key;
    private long changes;

    CertificateRenewalTest() throws Exception {
        String authority = ClusterIssuedCertificate.authority();
        String issuing = issue(authority, "CN=Issuing", "bc:c=ca:true");
        String broker = issue(issuing, "CN=broker", "san=dns:localhost");
        root = certificate(authority);
        intermediate = certificate(issuing);
        intermediateKey = Pem.of(Pem.key(issuing));
        signed = certificate(broker);
        key = Pem.of(Pem.key(broker));
    }

    private static String issue(String issuer, String name, String extension) throws IOException {
        try (Keytool store = new Keytool(issuer)) {
            Instant now = Instant.now();
            store.generate(
                    Keytool.BROKER,
                    name,
                    now,
                    now.plus(Duration.ofDays(9)),
                    List.of("-signer", Keytool.AUTHORITY, "-ext", extension));
            return store.pem(Keytool.BROKER);
        }
    }

    private static String certificate(String pem) throws IOException {
        return Pem.of(Pem.certificates(pem).getFirst());
    }

    private Map<String, Object> write(Path folder, String store) throws IOException {
        Path file = Files.writeString(folder.resolve("broker.pem"), store);
        Files.setLastModifiedTime(file, FileTime.from(Instant.ofEpochSecond(++changes)));
        return Map.of("ssl.keystore.location", file.toString());
    }

    private String problemAfter(ListenerTls tls, Path folder, String store) throws IOException {
        write(folder, store);
        tls.refresh();
        return tls.storeProblem();
    }

    @Test
    void refusesTheKeyOfAnotherCertificate(@TempDir Path folder) throws Exception {
        var tls = new ListenerTls("SSL", write(folder, key + signed));
        String rsa =
                Pem.of(KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate());

        for (String other : List.of(intermediateKey, rsa)) {
            String problem = "the private key does not belong to the certificate CN=broker";
            assertThat(problemAfter(tls, folder, other + signed)).contains(problem);
            assertThatThrownBy(() -> new ListenerTls("SSL", write(folder, other + signed)))
                    .hasMessageContaining(problem);
        }
        assertThat(problemAfter(tls, folder, key + signed)).isEmpty();
    }

    @Test
    void keepsTheChainIfARenewalLacksTheIntermediateAuthority(@TempDir Path folder) throws Exception {
        var tls = new ListenerTls("SSL", write(folder, key + signed + intermediate + root));

        assertThat(problemAfter(tls, folder, key + signed)).contains("intermediate authority CN=Issuing");
        assertThat(tls.issuer()).isEqualTo(root);
        assertThatThrownBy(() -> tls.check(write(folder, key + signed)))
                .hasMessageContaining("intermediate authority CN=Issuing");
        assertThat(problemAfter(tls, folder, key + signed + intermediate)).isEmpty();
    }

    @Test
    void acceptsARenewalWithoutTheRootOrFromAnotherAuthority(@TempDir Path folder) throws Exception {
        var tls = new ListenerTls("SSL", write(folder, key + signed + intermediate + root));

        assertThat(problemAfter(tls, folder, intermediateKey + intermediate)).isEmpty();
        assertThat(tls.issuer()).isEqualTo(intermediate);
    }

    @Test
    void explainsTheOrderOfAChain(@TempDir Path folder) {
        assertThatThrownBy(() -> new ListenerTls("SSL", write(folder, key + signed + root + intermediate)))
                .hasMessageContaining("Put the broker's certificate first");
    }
}
