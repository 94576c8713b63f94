package io.millrace.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.http.ConsoleClient;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console of brokers with TLS. */
@Timeout(180)
@Tag("system")
class ConsoleTlsTest {
    private static final String STORE_PASSWORD = "store-password";
    private static Path store;
    private static HttpClient http;
    private static BrokerServer broker;
    private static ConsoleClient admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        store = folder.resolve("keys.p12");
        List<String> keytool = new ArrayList<>(
                List.of(System.getProperty("java.home") + "/bin/keytool", "-keystore", store.toString()));
        keytool.addAll(
                List.of(("-genkeypair -keyalg EC -dname CN=ops -ext san=ip:127.0.0.1 -storepass " + STORE_PASSWORD)
                        .split(" ", -1)));
        assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
        http = https(false);
        broker = startBroker(folder.resolve("data"), Map.of("listen", "SASL_SSL://127.0.0.1:0", "metrics.listen", "0"));
        admin = ConsoleBrokers.client(http, "https", broker).logIn("admin");
    }

    private static BrokerServer startBroker(Path data, Map<String, String> settings) throws IOException {
        Map<String, String> all = new HashMap<>(settings);
        for (String kind : List.of("ssl.keystore", "ssl.truststore")) {
            all.putAll(Map.of(
                    kind + ".location",
                    store.toString(),
                    kind + ".type",
                    "PKCS12",
                    kind + ".password",
                    STORE_PASSWORD));
        }
        return ConsoleBrokers.start(data, all);
    }

    private static HttpClient https(boolean withCertificate) throws Exception {
        KeyStore keys = KeyStore.getInstance(store.toFile(), STORE_PASSWORD.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(keys);
        KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
        own.init(keys, STORE_PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(withCertificate ? own.getKeyManagers() : null, trust.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(context).build();
    }

    @AfterAll
    static void close() {
        http.shutdownNow();
        broker.close();
    }

    @Test
    void reportsTheExpiryOfItsCertificateAsAMetric() throws Exception {
        var certificate = (X509Certificate) KeyStore.getInstance(store.toFile(), STORE_PASSWORD.toCharArray())
                .getCertificate("mykey");
        double seconds = (double) certificate.getNotAfter().toInstant().getEpochSecond();
        URI metrics = URI.create(
                "http://127.0.0.1:" + broker.metricsAddress().orElseThrow().getPort() + "/metrics");
        assertThat(http.send(HttpRequest.newBuilder(metrics).build(), BodyHandlers.ofString())
                        .body()
                        .lines())
                .contains("millrace_tls_certificate_expiry_timestamp_seconds{listener=\"SASL_SSL\"} " + seconds);
    }

    @Test
    void hidesSensitiveValuesOfTheBroker() throws Exception {
        assertThat(admin.get("broker-config"))
                .contains(
                        "'ssl.keystore.password','value':null,'own':false,'source':'STATIC_BROKER_CONFIG','sensitive':true")
                .contains("'ssl.keystore.type','value':'PKCS12'")
                .doesNotContain(STORE_PASSWORD, ConsoleClient.PASSWORD);
    }

    @Test
    void identifiesUserByClientCertificate(@TempDir Path data) throws Exception {
        try (BrokerServer mutual =
                        startBroker(data, Map.of("listen", "SSL://127.0.0.1:0", "ssl.client.auth", "required"));
                HttpClient certified = https(true)) {
            assertThat(ConsoleBrokers.client(certified, "https", mutual).get("session"))
                    .contains("'user':'CN=ops'");
            assertThatThrownBy(
                            () -> ConsoleBrokers.client(http, "https", mutual).get("session"))
                    .isInstanceOf(IOException.class);
        }
    }
}
