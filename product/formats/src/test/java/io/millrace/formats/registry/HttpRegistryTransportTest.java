package io.millrace.formats.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
@Tag("system")
class HttpRegistryTransportTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final Duration PATIENT = Duration.ofSeconds(60);

    private final List<HttpServer> servers = new ArrayList<>();
    private final List<String> paths = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    /** Returns host and port. */
    private String serve(HttpServer server) {
        servers.add(server);
        server.createContext("/", this::respond);
        server.start();
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private String serve() throws IOException {
        return serve(HttpServer.create(ANY_PORT, 0));
    }

    private void respond(HttpExchange exchange) throws IOException {
        String target = exchange.getRequestURI().toString();
        paths.add(target);
        byte[] body = target.equals("/large")
                ? new byte[HttpRegistryTransport.RESPONSE_BYTES_MAX + 1]
                : (target + ' ' + exchange.getRequestHeaders().getFirst("Authorization"))
                        .getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Location", "/elsewhere");
        exchange.sendResponseHeaders(target.equals("/moved") ? 307 : target.startsWith("/down") ? 503 : 200, 0);
        exchange.getResponseBody().write(body);
        exchange.getResponseBody().flush();
        if (!target.equals("/endless")) {
            exchange.close();
        }
    }

    private static String get(String url, Map<String, String> settings, String target) throws IOException {
        try (var transport = new HttpRegistryTransport(url, settings, PATIENT)) {
            return transport.send(RegistryRequest.get(target)).body();
        }
    }

    @Test
    void sendsTheLoginOfTheUrlOrOfTheSettings() throws IOException {
        String address = serve();

        assertThat(get("http://" + address + "/registry/", Map.of(), "/subjects/a%2Fb"))
                .isEqualTo("/registry/subjects/a%2Fb null");
        assertThat(get("http://ann:p%40ss@" + address, Map.of(), "/")).isEqualTo("/ Basic YW5uOnBAc3M=");
        assertThat(get("http://" + address, Map.of("basic.auth.user.info", "ann:p@ss"), "/"))
                .isEqualTo("/ Basic YW5uOnBAc3M=");
        assertThat(get("http://" + address, Map.of("schema.registry.bearer.auth.token", "abc"), "/"))
                .isEqualTo("/ Bearer abc");
    }

    @Test
    void followsNoRedirect() throws IOException {
        String url = "http://" + serve();

        assertThatThrownBy(() -> get(url, Map.of(), "/moved")).hasMessageContaining("redirect");
        assertThat(paths).containsExactly("/moved");
    }

    @Test
    void limitsTheSizeAndTheTimeOfAResponse() throws IOException {
        String url = "http://" + serve();

        assertThatThrownBy(() -> get(url, Map.of(), "/large")).hasMessageContaining("larger than 16777216 bytes");
        try (var transport = new HttpRegistryTransport(url, Map.of(), Duration.ofMillis(300))) {
            assertThatThrownBy(() -> transport.send(RegistryRequest.get("/endless")))
                    .hasMessageContaining("no response within 300 ms");
        }
    }

    @Test
    void triesTheNextAddressAndNamesFailedOnesWithoutTheirPassword() throws IOException {
        try (var notListening = new Socket()) {
            notListening.bind(ANY_PORT);
            String down = "http://ann:s3cret@127.0.0.1:" + notListening.getLocalPort();

            assertThat(get(down + ", http://" + serve(), Map.of(), "/")).isEqualTo("/ null");
            assertThatThrownBy(() -> get(down, Map.of(), "/"))
                    .hasMessageContaining("http://127.0.0.1:" + notListening.getLocalPort() + ": cannot connect")
                    .hasMessageNotContaining("s3cret");
        }
    }

    @Test
    void leavesAnUnavailableAddressButRepeatsNoDeletion() throws IOException {
        String url = "http://" + serve();
        String both = url + "/down," + url;

        assertThat(get(both, Map.of(), "/a")).isEqualTo("/a null");
        assertThat(get(both + "/down2", Map.of(), "/b")).isEqualTo("/down2/b null");
        try (var transport = new HttpRegistryTransport(both, Map.of(), PATIENT)) {
            assertThat(transport.send(new RegistryRequest("DELETE", "/c", "")).status())
                    .isEqualTo(503);
            assertThat(transport.send(RegistryRequest.get("/d")).status()).isEqualTo(200);
        }
        assertThat(paths).containsExactly("/down/a", "/a", "/down/b", "/down2/b", "/down/c", "/d");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ann:s3cret@127.0.0.1:1",
                "http://ann:s3cret x@127.0.0.1:1",
                "http://ann:1/s3cret@127.0.0.1:1",
                "http://s3cret@127.0.0.1:1",
                "http://127.0.0.1:1?token=s3cret",
                "file:///tmp/schemas"
            })
    void rejectsInvalidUrlWithoutShowingItsSecret(String url) {
        assertThatThrownBy(() -> new HttpRegistryTransport(url, Map.of(), PATIENT))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("s3cret")
                .hasNoCause();
    }

    @Test
    void rejectsInvalidTokenWithoutShowingIt() {
        assertThatThrownBy(() -> new HttpRegistryTransport(
                        "http://127.0.0.1:1", Map.of("bearer.auth.token", "s3cret\nx"), PATIENT))
                .hasMessageContaining("bearer.auth.token")
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void trustsOnlyTheCertificatesOfItsTrustStore(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("store.p12");
        HttpsServer server = HttpsServer.create(ANY_PORT, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(selfSigned(store)));
        String url = "https://" + serve(server);
        Map<String, String> trust = Map.of(
                "schema.registry.ssl.truststore.location", store.toString(),
                "schema.registry.ssl.truststore.type", "PKCS12",
                "schema.registry.ssl.truststore.password", "s3cret");

        assertThat(get(url, trust, "/")).isEqualTo("/ null");
        assertThatThrownBy(() -> get(url, Map.of(), "/")).hasMessageContaining("ssl.truststore.location");
        assertThatThrownBy(() -> get(url.replace("127.0.0.1", "localhost"), trust, "/"))
                .hasMessageContaining("Check the host name");
    }

    private static SSLContext selfSigned(Path store) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", store.toString()));
        command.addAll(List.of(
                "-genkeypair -keyalg EC -storepass s3cret -dname CN=registry -ext san=ip:127.0.0.1".split(" ")));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        char[] password = "s3cret".toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(store.toFile(), password), password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }
}
