package io.millrace.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.security.ClientFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
@TestInstance(Lifecycle.PER_CLASS)
class ClusterIssuedCertificateTest {
    private final String authority;

    ClusterIssuedCertificateTest() throws Exception {
        authority = ClusterIssuedCertificate.authority();
    }

    /**
     * A client that reads the file at the same time, or a broker that restarts after a crash, finds the old file or the
     * new one.
     */
    @Test
    void replacesAuthorityFileAtomically(@TempDir Path meta) throws Exception {
        Path file = Files.writeString(meta.resolve("ca.pem"), "-----BEGIN CERT");
        Path opened = Files.createLink(meta.resolve("opened"), file);
        ClusterIssuedCertificate.of(meta, authority, List.of("127.0.0.1"));
        assertThat(Pem.certificates(Files.readString(file))).isEqualTo(Pem.certificates(authority));
        assertThat(opened).hasContent("-----BEGIN CERT");
    }

    @Test
    void keepsBothAuthoritiesInTheFileOfClientsDuringAReplacement(@TempDir Path meta) throws Exception {
        String next = ClusterIssuedCertificate.authority();
        String both = TrustStoreFile.union(authority, next);
        Path file = Files.writeString(meta.resolve("ca.pem"), both);

        Path issued = ClusterIssuedCertificate.of(meta, next, List.of("localhost"));

        assertThat(file).hasContent(both);
        assertThat(Pem.certificates(Files.readString(issued)))
                .endsWith(Pem.certificates(next).getFirst());
    }

    @Test
    void listenerDetectsPemFilesOfAnyName(@TempDir Path meta) throws Exception {
        Path issued = ClusterIssuedCertificate.of(meta, authority, List.of("localhost"));
        String stored = Files.readString(meta.resolve("ca.pem"));
        var tls = new ListenerTls(
                "SSL",
                Map.of(
                        "ssl.keystore.location",
                        Files.copy(issued, meta.resolve("tls.key")).toString(),
                        "ssl.truststore.location",
                        Files.writeString(meta.resolve("ca.crt"), "0 s:CN=ca\n" + stored)
                                .toString()));
        assertThat(Pem.certificates(tls.issuer())).isEqualTo(Pem.certificates(stored));
    }

    @Test
    void clientsTrustTheAuthorityOfACertificateWithoutChain(@TempDir Path meta) throws Exception {
        String issued = Files.readString(ClusterIssuedCertificate.of(meta, authority, List.of("localhost")));
        String signed = Pem.of(Pem.certificates(issued).getFirst());
        String store = Files.writeString(meta.resolve("store.pem"), Pem.of(Pem.key(issued)) + signed)
                .toString();
        Path ca = meta.resolve("ca.pem");

        var withTrustStore = new ListenerTls(
                "SSL", Map.of("ssl.keystore.location", store, "ssl.truststore.location", ca.toString()));
        assertThat(withTrustStore.issuer()).isEqualTo(Files.readString(ca));
        assertThatThrownBy(new ListenerTls("SSL", Map.of("ssl.keystore.location", store))::issuer)
                .hasMessageContainingAll("authority CN=Millrace cluster", "cat ca.pem >> KEYSTORE");
        assertThatThrownBy(
                        () -> ClientFileTrust.requireAuthority(ClientFile.line("ssl.truststore.certificates", signed)))
                .hasMessageContainingAll("only the certificate of a broker", "authority CN=Millrace cluster");
        CertificateAuthorities.requireAny(signed + Files.readString(ca));
        ClientFileTrust.requireAuthority("security.protocol=SSL");
    }

    @Test
    void omitsInvalidHostNames(@TempDir Path meta) throws Exception {
        Path file = ClusterIssuedCertificate.of(
                meta, authority, List.of("kafka_1", "a-1.example", "127.0.0.1", "-", "b..c", "1a"));

        X509Certificate certificate =
                (X509Certificate) Pem.certificates(Files.readString(file)).getFirst();
        assertThat(certificate.getSubjectAlternativeNames())
                .extracting(name -> String.valueOf(name.get(1)))
                .containsExactlyInAnyOrder("a-1.example", "127.0.0.1", "1a");
        assertThat(AlternativeName.of("dns").orElseThrow().in(certificate).orElseThrow())
                .isIn("a-1.example", "1a");
        assertThat(AlternativeName.of("uri").orElseThrow().in(certificate)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1970-01-01T00:00:00Z", "2090-01-01T00:00:00Z"})
    void certificatesOfABrokerWithAWrongClockAreValid(Instant wrong, @TempDir Path meta) throws Exception {
        Path file = ClusterIssuedCertificate.of(
                meta, ClusterIssuedCertificate.authority(wrong), List.of("localhost"), wrong);

        for (Path each : List.of(file, meta.resolve("ca.pem"))) {
            ((X509Certificate) Pem.certificates(Files.readString(each)).getFirst())
                    .checkValidity(Date.from(Instant.parse("2030-01-01T00:00:00Z")));
        }
    }

    @Test
    void replacesACertificateThatIsNotValidYet(@TempDir Path meta) throws Exception {
        Instant start = Instant.now().plus(Duration.ofDays(30));
        try (Keytool store = new Keytool(authority)) {
            store.generate(
                    Keytool.BROKER,
                    "CN=Millrace broker",
                    start,
                    start.plus(Duration.ofDays(3_650)),
                    List.of("-signer", Keytool.AUTHORITY, "-ext", "san=dns:localhost"));
            Files.writeString(meta.resolve("broker.pem"), store.pem(Keytool.BROKER));
        }

        String replaced = Files.readString(ClusterIssuedCertificate.of(meta, authority, List.of("localhost")));

        ((X509Certificate) Pem.certificates(replaced).getFirst()).checkValidity();
        assertThat(ClusterIssuedCertificate.of(meta, authority, List.of("localhost")))
                .hasContent(replaced);
    }

    @Test
    void certificatesAreValidForClientsWithSlowClocks(@TempDir Path meta) throws Exception {
        Path file = ClusterIssuedCertificate.of(meta, authority, List.of("localhost"));

        Instant slowClock = Instant.now().minus(Duration.ofHours(23));
        Instant later = Instant.now().plus(Duration.ofDays(3_649));
        for (Path each : List.of(file, meta.resolve("ca.pem"))) {
            X509Certificate certificate =
                    (X509Certificate) Pem.certificates(Files.readString(each)).getFirst();
            certificate.checkValidity(Date.from(slowClock));
            certificate.checkValidity(Date.from(later));
        }
    }
}
