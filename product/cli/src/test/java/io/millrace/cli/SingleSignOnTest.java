package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.oauth2.sdk.util.MultivaluedMapUtils;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import io.millrace.server.logging.ConsoleLogging;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The console's routes and {@code millrace login} with a provider that fails or sends unusual tokens. The broker has started without it. */
@Timeout(300)
@Tag("system")
class SingleSignOnTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final InProcessCommands PERSON = new InProcessCommands("");

    private static Path folder;
    private static FakeOidcProvider provider;
    private static BrokerServer broker;
    private static HttpClient http;

    private record Answer(int status, JsonNode body) {
        String text(String field) {
            return body.path(field).asText();
        }
    }

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        System.setProperty(
                Contexts.DIRECTORY_PROPERTY, folder.resolve("contexts").toString());
        provider = new FakeOidcProvider();
        provider.isDown = true;
        broker = InProcessCommands.broker(
                folder.resolve("data"),
                Map.of("admin.password", "secret"),
                Map.of(
                        "listen",
                        "SASL_PLAINTEXT://127.0.0.1:0",
                        "console.listen",
                        "0",
                        "oidc.issuer",
                        provider.issuer(),
                        "oidc.scopes",
                        "openid,teams",
                        "sasl.oauthbearer.sub.claim.name",
                        "preferred_username",
                        "sasl.oauthbearer.user.prefix",
                        "sso:",
                        "sasl.oauthbearer.groups.claim.required",
                        "none",
                        "sasl.oauthbearer.groups.claim.name",
                        "groups"));
        http = HttpClient.newHttpClient();
    }

    @AfterAll
    static void stop() {
        System.clearProperty(Contexts.DIRECTORY_PROPERTY);
        http.shutdownNow();
        broker.close();
        provider.close();
    }

    @BeforeEach
    void resetProvider() {
        provider.isDown = false;
        provider.claims = Map.of();
        provider.refusal = "";
        provider.refusesScopes = false;
    }

    private static Answer call(String route, String token, Map<String, String> body) {
        try {
            var request = HttpRequest.newBuilder(
                            URI.create(broker.registryUrl().join().orElseThrow())
                                    .resolve("/api/" + route))
                    .header("Content-Type", "application/json");
            if (!token.isEmpty()) {
                request.header("Authorization", "Bearer " + token);
            }
            if (!body.isEmpty()) {
                request.POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)));
            }
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Answer(response.statusCode(), JSON.readTree(response.body()));
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Repeats the request while the flood of another test drains. */
    private static Answer endLogin(String nonce) {
        var request = Map.of("redirect", "http://localhost/", "code", "n", "nonce", nonce, "verifier", "v".repeat(43));
        return await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(60))
                .until(() -> call("sso-end", "", request), answer -> answer.status() != 429);
    }

    private static Answer session(String token) {
        return call("session", token, Map.of());
    }

    @Test
    void personNamedAdminIsAnotherUser() {
        provider.claims = Map.of("preferred_username", "admin");

        Answer session = session(endLogin("n").text("token"));

        assertThat(session.text("user")).isEqualTo("sso:admin");
        assertThat(session.body().get("onCluster")).isEmpty();
    }

    @Test
    void refusesTokensOfAnotherLoginClientOrIssuer() throws IOException {
        assertThat(endLogin("other").text("error")).contains("does not belong to this login");
        assertThat(session(provider.token(Map.of())).status()).isEqualTo(200);
        assertThat(session(provider.token(Map.of("aud", "wiki", "azp", "millrace")))
                        .status())
                .isEqualTo(401);
        assertThat(session(provider.token(Map.of("iss", "https://other.example.com")))
                        .status())
                .isEqualTo(401);
    }

    @Test
    void acceptsManyGroupsAndExplainsALinkInTheirPlace() {
        provider.claims = Map.of(
                "groups", IntStream.range(0, 200).mapToObj("/%036d"::formatted).toList());
        String token = endLogin("n").text("token");
        assertThat(token).hasSizeGreaterThan(8 << 10);
        assertThat(session(token).status()).isEqualTo(200);

        provider.claims = Map.of("_claim_names", Map.of("groups", "src1"));
        assertThat(endLogin("n").text("error")).contains("has a link in place of its claim groups");
    }

    @Test
    void passwordsAndSessionsOutlastTheProvider() {
        Answer login = endLogin("n");
        Map<String, String> renewal = Map.of("refreshToken", login.text("refreshToken"));
        provider.isDown = true;

        assertThat(call("sso-renew", login.text("token"), renewal).status()).isEqualTo(503);
        assertThat(session(login.text("token")).status()).isEqualTo(200);
        String admin =
                call("login", "", Map.of("user", "admin", "password", "secret")).text("token");
        assertThat(session(admin).text("user")).isEqualTo("admin");

        provider.isDown = false;
        assertThat(call("sso-renew", login.text("token"), renewal).status()).isEqualTo(200);
        assertThat(call("sso-renew", login.text("token"), renewal).status()).isEqualTo(401);
    }

    @Test
    void floodStopsAtTheBrokerAndLeavesUsersTheirRenewal() {
        Answer login = endLogin("n");
        Map<String, String> guess = Map.of("refreshToken", "guess");
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(() -> {
                    int before = provider.requests.get();
                    return call("sso-renew", "", guess).status() == 429 && provider.requests.get() == before;
                });

        assertThat(call("sso-renew", login.text("token"), Map.of("refreshToken", login.text("refreshToken")))
                        .status())
                .isEqualTo(200);
    }

    private static Path logIn(String context) {
        assertThat(PERSON.run("login -X security.protocol=SASL_PLAINTEXT --context " + context + " -b "
                        + InProcessCommands.address(broker) + " --issuer " + provider.issuer()))
                .contains("confirm the code U", "as ann");
        return folder.resolve("contexts/" + context + ".tokens");
    }

    /** Moves one of the saved times into the past. */
    private static void pass(Path tokens, String time) throws IOException {
        Files.writeString(tokens, Files.readString(tokens).replaceFirst(time + ".time.ms=\\d+", time + ".time.ms=1"));
    }

    @Test
    void concurrentCommandsRenewOnceAndLogoutRevokes() throws IOException {
        provider.refreshTokens.clear();
        Path tokens = logIn("renewed");
        List<String> first = List.copyOf(provider.refreshTokens);
        pass(tokens, "expiry");

        assertThat(IntStream.range(0, 4)
                        .mapToObj(_ -> PERSON.start("topic list --timeout 60", new PrintWriter(new StringWriter())))
                        .toList())
                .extracting(CompletableFuture::join)
                .containsOnly(ExitCode.DONE);
        assertThat(provider.refreshTokens).hasSize(1).doesNotContainAnyElementsOf(first);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(tokens)))
                .isEqualTo("rw-------");

        PERSON.run("logout");
        assertThat(provider.refreshTokens).isEmpty();
        assertThat(PERSON.run(ExitCode.FAILED, "topic list")).contains("Run 'millrace login --context renewed'");
    }

    @Test
    void everyRequestForATokenNamesTheScopesOfTheCluster() throws IOException {
        Path tokens = logIn("scopes");
        assertThat(provider.lastScope).isEqualTo("openid teams");
        provider.lastScope = "";
        pass(tokens, "expiry");
        PERSON.run("topic list --timeout 60");
        assertThat(provider.lastScope).isEqualTo("openid teams");

        Answer login = endLogin("n");
        Answer renewed = call("sso-renew", login.text("token"), Map.of("refreshToken", login.text("refreshToken")));
        assertThat(renewed.status()).isEqualTo(200);
        assertThat(provider.lastScope).isEqualTo("openid teams");
    }

    @Test
    void renewsALoginThatWasGrantedFewerScopes() throws IOException {
        pass(logIn("fewer"), "expiry");
        provider.refusesScopes = true;

        PERSON.run("topic list --timeout 60");
        assertThat(provider.lastScope).isEmpty();
    }

    @Test
    void loginWithoutRequiredGroupsIsRefusedAndDoctorAsksToRequireThem(@TempDir Path data) throws IOException {
        for (boolean isRequired : List.of(true, false)) {
            Map<String, String> settings = new HashMap<>(Map.of(
                    "listen",
                    "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                    "oidc.issuer",
                    provider.issuer(),
                    "sasl.oauthbearer.groups.claim.name",
                    "groups"));
            if (!isRequired) {
                settings.put("sasl.oauthbearer.groups.claim.required", "none");
            }
            try (var other = InProcessCommands.broker(data.resolve("required-" + isRequired), settings)) {
                var admin = new InProcessCommands("--timeout 60 -b " + InProcessCommands.address(other, "PLAINTEXT"));
                admin.run("acl add --principal Group:guests --deny --read --topic secret");
                assertThat(admin.run(ExitCode.FAILED, "doctor --production").contains("without groups escapes"))
                        .isEqualTo(!isRequired);
                String login = "login --context groups -X security.protocol=SASL_PLAINTEXT --issuer "
                        + provider.issuer() + " -b " + InProcessCommands.address(other, "SASL_PLAINTEXT");
                assertThat(PERSON.run(isRequired ? ExitCode.FAILED : ExitCode.DONE, login))
                        .contains(isRequired ? "the token names no groups" : "Logged in");
            }
        }
    }

    @Test
    void whoamiShowsTheNamesThatTheBrokerUses() throws IOException {
        provider.claims = Map.of("groups", List.of("b", "a"));
        logIn("who");

        assertThat(PERSON.run("whoami --timeout 60"))
                .contains("User:sso:ann\n", "Groups:   a, b\n", "by ACLs", "Commands renew the token");
        assertThat(JSON.readTree(PERSON.run("whoami --json --timeout 60"))
                        .path("expiryMs")
                        .asLong())
                .isGreaterThan(System.currentTimeMillis());
    }

    /** Runs a login through the browser. The argument gets the request to the provider, and returns the query of the redirect. */
    private static String logInWithBrowser(int exitCode, Function<Map<String, String>, String> redirect)
            throws Exception {
        var text = new StringWriter();
        var login = PERSON.start(
                "login --context browser --flow browser --redirect-port 0 -X security.protocol=SASL_PLAINTEXT -b "
                        + InProcessCommands.address(broker) + " --issuer " + provider.issuer(),
                new PrintWriter(text, true));
        await().atMost(Duration.ofSeconds(60)).until(() -> text.toString().contains(" in a browser"));
        Map<String, String> request = MultivaluedMapUtils.toSingleValuedMap(URLUtils.parseParameters(
                URI.create(text.toString().split(" ", -1)[1]).getRawQuery()));
        assertThat(request).containsEntry("code_challenge_method", "S256").containsEntry("scope", "openid teams");
        String address = request.get("redirect_uri");
        for (String forged :
                List.of("", "?code=c", "?code=c&state=", "?error=access_denied&state=guess", "?state=%zz")) {
            assertThat(status(address + forged)).as(forged).isEqualTo(400);
        }
        assertThat(status(address + "?state=" + request.get("state") + '&' + redirect.apply(request)))
                .isEqualTo(200);
        assertThat(login.get()).as(text::toString).isEqualTo(exitCode);
        return text.toString();
    }

    private static int status(String address) throws IOException {
        URI root = URI.create(address.replaceFirst("\\?.*", ""));
        try (var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), root.getPort())) {
            String target = address.substring(root.toString().length() - 1);
            socket.getOutputStream().write(Utils.utf8("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n"));
            return Integer.parseInt(
                    Utils.utf8(socket.getInputStream().readNBytes(12)).substring(9));
        }
    }

    @Test
    void browserLoginAcceptsOnlyTheAnswerToItsOwnRequest() throws Exception {
        assertThat(logInWithBrowser(ExitCode.FAILED, _ -> "code=another")).contains("does not belong to this login");
        assertThat(logInWithBrowser(ExitCode.FAILED, request -> "iss=other&code=" + request.get("nonce")))
                .contains("The answer comes from other");
        assertThat(logInWithBrowser(ExitCode.FAILED, _ -> "error=access_denied"))
                .contains("has refused: access_denied");
        assertThat(Contexts.ofUser().names()).doesNotContain("browser");

        assertThat(logInWithBrowser(ExitCode.DONE, request -> "code=" + request.get("nonce")))
                .contains("as ann");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --flow code            | must be device or browser
            --redirect-port 70000  | must be from 0 to 65535
            --issuer-ca missing    | Cannot read PEM certificates
            """)
    void loginRefusesInvalidOptions(String option, String problem) {
        assertThat(PERSON.run(
                        ExitCode.USAGE,
                        "login --context bad -b 127.0.0.1:1 --issuer " + provider.issuer() + ' ' + option))
                .contains(problem);
    }

    @Test
    void commandsUseTheirTokenWhileTheProviderIsDown() throws IOException {
        Path tokens = logIn("outage");
        provider.isDown = true;
        pass(tokens, "renewal");
        PERSON.run("topic list --timeout 60");
        pass(tokens, "expiry");
        assertThat(PERSON.run(ExitCode.UNREACHABLE, "topic list")).contains("Cannot renew", "status 503");

        provider.isDown = false;
        PERSON.run("topic list --timeout 60");
        provider.refreshTokens.clear();
        pass(tokens, "expiry");
        assertThat(PERSON.run(ExitCode.FAILED, "topic list")).contains("has ended", "invalid_grant");
    }

    @Test
    void runningClientWaitsForTheProvider() throws IOException {
        Path tokens = logIn("waiting");
        var options = CommandLine.populateCommand(new ClientOptions(), "--context=waiting", "--timeout=60");
        Map<String, Object> settings = options.withUserProperties(options.connect());
        provider.isDown = true;
        pass(tokens, "expiry");
        int before = provider.requests.get();

        try (Admin admin = Admin.create(settings)) {
            var cluster = admin.describeCluster().clusterId();
            await().atMost(Duration.ofSeconds(60)).until(() -> provider.requests.get() > before + 1);
            provider.isDown = false;
            assertThat(cluster).succeedsWithin(Duration.ofSeconds(60));
        }
    }

    @Test
    void loginKeepsASavedPasswordAndReportsARefusedToken() {
        String options = " -X security.protocol=SASL_PLAINTEXT -b " + InProcessCommands.address(broker);
        PERSON.run("context set ops -X sasl.jaas.config=password" + options);
        assertThat(PERSON.run(ExitCode.USAGE, "login --context ops --issuer " + provider.issuer()))
                .contains("another login");

        provider.claims = Map.of("aud", "wiki");
        assertThat(PERSON.run(ExitCode.FAILED, "login --client-id wiki --issuer " + provider.issuer() + options))
                .contains("The broker has refused the token for wiki");
    }

    @Test
    void refusedLoginLeavesTheWorkingOne() {
        logIn("working");
        provider.claims = Map.of("aud", "wiki");
        PERSON.run(ExitCode.FAILED, "login --client-id wiki");

        PERSON.run("topic list --timeout 60");
        assertThat(Contexts.ofUser().read("working")).doesNotContainKey("oidc.client.id");
    }

    @Test
    void loginRefusesAContextOfAnotherClusterOrWithoutSasl() {
        String options = " --issuer " + provider.issuer();
        PERSON.run("context set localhost -b localhost:1 -X security.protocol=SSL");

        assertThat(PERSON.run(ExitCode.USAGE, "login -b localhost:2" + options))
                .contains("Context localhost is for localhost:1, not for localhost:2");
        assertThat(PERSON.run(ExitCode.USAGE, "login -b localhost:1,localhost:2" + options))
                .contains("security.protocol=SSL, which sends no token");
    }

    @Test
    void loginReportsAProviderThatIsDownAndHidesKafkasLog() {
        provider.isDown = true;
        System.clearProperty(ConsoleLogging.LEVEL_PROPERTY);
        String command = "login --context down -b " + InProcessCommands.address(broker) + " --issuer ";

        assertThat(PERSON.run(ExitCode.UNREACHABLE, command + provider.issuer()))
                .contains("status 503");
        assertThat(System.getProperty(ConsoleLogging.LEVEL_PROPERTY)).isEqualTo("OFF");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            oidc.issuer                      | http://login.example.com  | must be an https URL
            oidc.client.id                   | a,b                       | must be one id
            listen                           | 127.0.0.1:9092            | needs a listener that accepts tokens
            sasl.enabled.mechanisms          | SCRAM-SHA-512             | needs a listener that accepts tokens
            sasl.oauthbearer.expected.issuer | https://other.example.com | contradicts oidc.issuer
            sasl.oauthbearer.sub.claim.name  | preferred_username        | Set sasl.oauthbearer.user.prefix
            oidc.login.parameters            | redirect_uri=elsewhere    | none of those that the console sets
            oidc.ca.file                     | missing.pem               | Correct oidc.ca.file
            sasl.oauthbearer.other.issuers   | b=http://b.example.com    | must be an https URL
            """)
    void refusesUnsafeSettings(String key, String value, String problem) {
        Map<String, String> settings = new HashMap<>(
                Map.of("listen", "SASL_SSL://127.0.0.1:9092", "oidc.issuer", "https://login.example.com"));
        settings.put(key, value);

        assertThatThrownBy(() -> BrokerConfig.of(settings, Map.of(), Map.of())).hasMessageContaining(problem);
    }

    @Test
    void emptyPrefixMakesATokenTheUserWithThatPassword(@TempDir Path data) throws IOException {
        provider.claims = Map.of("sub", "admin");
        Map<String, String> settings = Map.of(
                "listen",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "oidc.issuer",
                provider.issuer(),
                "sasl.oauthbearer.user.prefix",
                "");
        try (var other = InProcessCommands.broker(data, settings)) {
            assertThat(PERSON.run("login --context same -X security.protocol=SASL_PLAINTEXT --issuer "
                            + provider.issuer() + " -b " + InProcessCommands.address(other, "SASL_PLAINTEXT")))
                    .contains("Logged in");
            assertThat(PERSON.run("whoami --timeout 60")).contains("User:admin");
        }
    }
}
