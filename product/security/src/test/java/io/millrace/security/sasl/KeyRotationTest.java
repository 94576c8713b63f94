package io.millrace.security.sasl;

import static io.millrace.security.sasl.TokenIssuer.claims;
import static io.millrace.security.sasl.TokenIssuer.keySet;
import static io.millrace.security.sasl.TokenIssuer.named;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpServer;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.security.ClusterKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.OctJwkGenerator;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.HashTreePMap;
import org.slf4j.LoggerFactory;

/** Logins while an identity provider on loopback changes its keys or fails. */
@Timeout(120)
class KeyRotationTest {
    private static final long HOUR_MS = 3_600_000;

    private final JsonWebKey first = key("first");
    private final JsonWebKey second = key("second");
    private final ExecutorService loginThread = Executors.newSingleThreadExecutor();
    private final AtomicInteger requests = new AtomicInteger();
    private final List<BearerTokens> opened = new ArrayList<>();
    private final HttpServer provider =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, Object> settings = TokenIssuer.settings(
            "http://app:hunter2@127.0.0.1:" + provider.getAddress().getPort() + "/keys?key=hunter2");
    private volatile String published = keySet(first);
    private volatile int status = 200;

    KeyRotationTest() throws IOException, JoseException {
        provider.createContext("/keys", exchange -> {
            requests.incrementAndGet();
            byte[] body = published.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        provider.start();
    }

    @AfterEach
    void close() {
        opened.forEach(BearerTokens::close);
        loginThread.shutdown();
        provider.stop(0);
    }

    private static JsonWebKey key(String id) throws JoseException {
        return named(id, EcJwkGenerator.generateJwk(EllipticCurves.P256));
    }

    private BearerTokens open(long pauseMs) {
        opened.add(new BearerTokens(new ConfigValues(settings::get), pauseMs));
        return opened.getLast();
    }

    private CompletableFuture<String> logIn(BearerTokens tokens, JsonWebKey key) throws JoseException {
        UserCredentials users = new UserCredentials(HashTreePMap::empty, ClusterKey.random());
        SaslExchange exchange =
                new SaslExchange(SaslExchange.OAUTHBEARER, new SaslServers(users, ConfiguredUsers.NONE, tokens, null));
        String token = TokenIssuer.token(key, key.getKeyType().equals("oct") ? "HS256" : "ES256", claims());
        return exchange.evaluate(TokenIssuer.message(token), loginThread).thenApply(_ -> exchange.user());
    }

    @Test
    void acceptsFirstLoginWithNewKeyAndThenRefusesWithdrawnKey() throws Exception {
        BearerTokens tokens = open(1);
        assertThat(logIn(tokens, first).get()).isEqualTo("ann");
        assertThat(requests).hasValue(1);
        assertThatThrownBy(logIn(tokens, second)::get).hasCauseInstanceOf(SaslAuthenticationException.class);

        published = keySet(second);

        assertThat(logIn(tokens, second).get()).isEqualTo("ann");
        assertThatThrownBy(logIn(tokens, first)::get).hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    @Test
    void acceptsFirstLoginWithNewKeyOfTheSameId() throws Exception {
        BearerTokens tokens = open(1);
        published = keySet(named("first", second));
        assertThat(logIn(tokens, second).get()).isEqualTo("ann");
    }

    @Test
    void unknownKeysCauseNoRequestWithinThePauseAndDelayNoOtherLogin() throws Exception {
        BearerTokens tokens = open(HOUR_MS);
        List<CompletableFuture<String>> waiting = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            waiting.add(logIn(tokens, named("unknown-" + i, second)));
        }

        assertThat(logIn(tokens, first).get()).isEqualTo("ann");
        assertThat(requests).hasValue(1);

        tokens.readKeysAgain("").complete(false); // as the end of the waiting time does
        waiting.forEach(login -> assertThatThrownBy(login::get).hasCauseInstanceOf(NetworkException.class));
    }

    @Test
    void keepsKeysWhileProviderFailsAndLetsOtherClientsRetry() throws Exception {
        BearerTokens tokens = open(1);
        status = 503;
        assertThatThrownBy(logIn(tokens, second)::get).hasCauseInstanceOf(NetworkException.class);
        status = 200;
        published = "<html>Maintenance</html>";
        assertThatThrownBy(logIn(tokens, second)::get).hasCauseInstanceOf(NetworkException.class);
        assertThat(logIn(tokens, first).get()).isEqualTo("ann");
    }

    @Test
    void startsWithoutProviderAndLogsItsUrlWithoutSecrets() throws Exception {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(ProviderKeys.class);
        logger.addAppender(log);
        status = 404;
        BearerTokens tokens = open(1);
        status = 200;

        assertThat(logIn(tokens, first).get()).isEqualTo("ann");

        logger.detachAppender(log);
        assertThat(log.list.toString())
                .contains("Cannot read the keys", "/keys?[hidden]")
                .doesNotContain("hunter2");
    }

    @Test
    void readsKeysAtIntervalsAndAfterFailures() {
        settings.put(BrokerBearerTokenKeys.REFRESH_MS, 5L);
        settings.put(BrokerBearerTokenKeys.BACKOFF_MS, 1L);
        settings.put(BrokerBearerTokenKeys.BACKOFF_MS_MAX, 4L);
        var _ = open(1);
        await().atMost(Duration.ofMinutes(1)).until(() -> requests.get() > 3);
        status = 500;
        int before = requests.get();
        await().atMost(Duration.ofMinutes(1)).until(() -> requests.get() > before + 5);
    }

    @Test
    void refusesTokensSignedWithPublishedSecretKey() throws Exception {
        JsonWebKey secret = named("secret", OctJwkGenerator.generateJwk(256));
        published = keySet(secret);
        assertThatThrownBy(logIn(open(1), secret)::get).hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    @Test
    void appliesChangedFileAtOnce(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("the keys+.json"), keySet(first));
        settings.put(BrokerBearerTokenKeys.KEYS_URL, file.toUri().toString());
        BearerTokens tokens = open(HOUR_MS);

        Files.writeString(file, keySet(second));
        assertThatThrownBy(logIn(tokens, first)::get).hasCauseInstanceOf(SaslAuthenticationException.class);
        assertThat(logIn(tokens, second).get()).isEqualTo("ann");

        Files.writeString(file, "{\"keys\":[");
        assertThat(logIn(tokens, second).get()).isEqualTo("ann");
    }
}
