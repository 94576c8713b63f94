package io.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.http.RequestGuard.Sender;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestGuardTest {
    private static final String JSON = "application/json";
    private static final String HOST = "127.0.0.1:9080";

    private final RequestGuard guard = new RequestGuard("millrace.example", false, ProxySettings.of("", false, false));
    private final RequestGuard behindProxy =
            new RequestGuard("127.0.0.1", false, ProxySettings.of("HTTPS://Ops.example:443/a/b/", true, false));

    @ParameterizedTest
    @ValueSource(strings = {HOST, "localhost:9080", "[::1]:9080", "10.0.0.7", "MILLRACE.example:9080"})
    void acceptsChangesFromItsOwnPages(String host) {
        assertThat(guard.rejection(new Sender(host, "http://" + host, "same-origin", JSON, false), true, true))
                .isEmpty();
    }

    @Test
    void acceptsProgramsThatSendNoBrowserHeaders() {
        assertThat(guard.rejection(new Sender(HOST, null, null, JSON, false), true, true))
                .isEmpty();
        assertThat(guard.rejection(new Sender(HOST, null, null, null, false), true, false))
                .isEmpty();
    }

    @Test
    void acceptsOtherNamesOnlyFromProgramsAndWithLoginOrInsecure() {
        RequestGuard insecure = new RequestGuard("0.0.0.0", false, ProxySettings.of("", false, true));
        Sender container = new Sender("kafka:8081", null, null, null, false);

        assertThat(insecure.rejectionOfProgram(container, "python-httpx/0.28")).isEmpty();
        assertThat(insecure.rejectionOfProgram(container, "Mozilla/5.0")).isPresent();
        assertThat(insecure.rejectionOfProgram(new Sender("kafka:8081", "http://kafka:8081", null, JSON, false), null))
                .isPresent();
        assertThat(guard.rejectionOfProgram(container, "python-httpx/0.28")).isPresent();
    }

    /** With DNS rebinding, the name of another site points to this address. */
    @ParameterizedTest
    @ValueSource(strings = {"other.example:9080", "127.0.0.1.other.example", "localhost.other.example", ""})
    void rejectsNamesOfOtherSites(String host) {
        assertThat(guard.rejection(new Sender(host, "http://" + host, "same-origin", JSON, false), true, true))
                .isPresent();
        assertThat(guard.rejection(new Sender(host, null, null, null, false), false, false))
                .isPresent();
    }

    @Test
    void rejectsRequestsOfOtherSites() {
        assertRejected("http://other.example", null, JSON);
        assertRejected("http://127.0.0.1:8080", null, JSON);
        assertRejected("null", null, JSON);
        assertRejected(null, "cross-site", JSON);
        assertRejected(null, "same-site", JSON);
    }

    /** Browsers send forms to other sites without asking them first. */
    @Test
    void rejectsForms() {
        assertRejected(null, null, "text/plain");
        assertRejected(null, null, "application/x-www-form-urlencoded");
        assertRejected(null, null, null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Forwarded", "via", "X-Forwarded-For", "x-real-ip"})
    void rejectsProxiesUnlessUsersLogInOrInsecureIsSet(String header) {
        HttpHeaders direct = new DefaultHttpHeaders().add("Host", HOST);
        HttpHeaders headers = direct.copy().add(header, "10.0.0.7");
        for (Sender sender : List.of(Sender.of(headers, "HTTP/1.1"), Sender.of(direct, "HTTP/1.0"))) {
            assertThat(guard.rejection(sender, true, false).orElseThrow()).contains("without a login");
            for (boolean login : List.of(true, false)) {
                assertThat(new RequestGuard("", false, ProxySettings.of("", login, !login))
                                .rejection(sender, true, false))
                        .isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {HOST, "ops.example", "OPS.example:443"})
    void acceptsOnlyThePublicOriginThroughProxy(String host) {
        assertThat(behindProxy.rejection(
                        new Sender(host, "https://ops.example", "same-origin", JSON, true), true, true))
                .isEmpty();
        for (String other :
                List.of("http://" + host, "https://ops.example:8443", "https://ops.example.other", "null")) {
            assertThat(behindProxy.rejection(new Sender(host, other, null, JSON, true), true, true))
                    .isPresent();
        }
        assertThat(behindProxy.rejection(new Sender(host, null, "same-site", null, true), true, false))
                .isPresent();
    }

    @Test
    void keepsDirectAccessAndRejectsOtherNamesWithPublicUrl() {
        assertThat(behindProxy.rejection(new Sender(HOST, "http://" + HOST, null, JSON, false), true, true))
                .isEmpty();
        assertThat(behindProxy.rejection(new Sender("other.example", null, null, null, false), true, false))
                .isPresent();
        assertThat(behindProxy.rejection(
                        new Sender("ops.example", "http://ops.example", null, JSON, false), true, true))
                .isPresent();
    }

    @Test
    void doesNotTakeUsersOfLocalProxyForLocalUsers() {
        InetAddress local = InetAddress.getLoopbackAddress();
        InetAddress remote = InetAddress.ofLiteral("10.0.0.7");
        Sender direct = new Sender(HOST, null, null, null, false);
        Sender proxied = new Sender(HOST, null, null, null, true);
        assertThat(guard.clientAddress(direct, local)).isEqualTo(local);
        assertThat(guard.clientAddress(proxied, local).getHostAddress()).isEqualTo("0.0.0.0");
        assertThat(behindProxy.clientAddress(direct, local).getHostAddress()).isEqualTo("0.0.0.0");
        assertThat(behindProxy.clientAddress(proxied, remote)).isEqualTo(remote);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ops.example/millrace",
                "ftp://ops.example",
                "https://ann:hunter2@ops.example",
                "https://ops.example/?key=hunter2",
                "https://ops.example/#/topics",
                "https://ops.example/a/../b",
                "https://ops.example/\"><script>",
                "https://ops.example:70000",
                "https://ops.example/api/millrace"
            })
    void rejectsInvalidPublicUrl(String url) {
        assertThatThrownBy(() -> ProxySettings.of(url, true, true))
                .hasMessageContaining("Invalid value for configuration console.public.url")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void publicUrlNeedsLoginAndTlsOrInsecure() {
        assertThatThrownBy(() -> ProxySettings.of("https://ops.example", false, false))
                .hasMessageContaining("without a login");
        assertThatThrownBy(() -> ProxySettings.of("http://ops.example", true, false))
                .hasMessageContaining("without TLS");
        assertThat(ProxySettings.of("http://ops.example:8080", false, true).url())
                .isEqualTo(new PublicUrl("http://ops.example:8080", "ops.example", ""));
    }

    private void assertRejected(@Nullable String origin, @Nullable String site, @Nullable String type) {
        assertThat(guard.rejection(new Sender(HOST, origin, site, type, false), true, true))
                .isPresent();
    }
}
