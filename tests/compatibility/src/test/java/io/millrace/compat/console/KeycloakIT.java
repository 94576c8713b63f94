package io.millrace.compat.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Person;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.crash.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Keycloak serves two teams on three brokers with TLS, as docs/single-sign-on.md sets it up. The paths of their groups end alike. The console is
 * under a path of a load balancer that sends each request to the next broker.
 */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@ResourceLock(StartedCluster.UNDER_LOAD)
@ResourceLock(Network.INTERFACES) // Chromium aborts its requests when they change
final class KeycloakIT {
    private static final String ANN_ID = "7f3a0c1e-0000-4000-8000-000000000001";

    private final List<Integer> consolePorts = List.of(FreePort.next(), FreePort.next(), FreePort.next());
    private final int publicPort = FreePort.next();
    private final String console = "http://localhost:" + publicPort + "/ops/millrace/";

    @TempDir
    Path folder = Path.of("");

    @Test
    void teamsSeeOnlyTheirRecordsAndALeaverLosesAccess() throws Exception {
        Prerequisite.command("chromium");
        try (var keycloak = new Keycloak(directory("keycloak"), console);
                var cluster = startCluster(keycloak);
                var _ = loadBalancer();
                var browser = new Browser(directory("profile"))) {
            Path data = cluster.broker(0).home().resolve("data");
            createTeams(cluster, data.resolve("client.properties"));
            keycloak.awaitReady();
            Path authority = data.resolve("meta/ca.pem");
            blueApplicationSeesOnlyBlue(cluster, keycloak, authority);

            var ann = new Person(directory("ann"));
            String options = "-b " + cluster.bootstrap() + " --ca " + authority + " --issuer " + keycloak.issuer();
            assertThat(ann.logIn(options, page -> {
                        browser.navigate(page);
                        browser.submitForeignForm("#kc-login[name=login]", password("ann"));
                        browser.submitForeignForm("[name=accept]", Map.of());
                    }))
                    .contains("as ann");
            ann.millrace("produce red.orders --timeout 60")
                    .input("red secret\n")
                    .run()
                    .assertSucceeded();
            assertThat(read(ann, "red.orders").assertSucceeded().lines()).containsExactly("red secret");
            assertThat(read(ann, "blue.orders").assertFailed().err()).contains("Not authorized");

            browser.open(console + "#/messages/red.orders");
            browser.click("form button");
            browser.submitForeignForm("#kc-login", password("ann"));
            browser.awaitArrival("red secret");
            seesOnly(browser, "red", "blue");

            leaverLosesAccess(keycloak, ann, browser);
            browser.press("Log out");
            browser.awaitText("Log in to Millrace");
            assertThat(ann.millrace("logout").run().assertSucceeded().out()).contains("Logged out");

            browser.open(console + "#/messages/blue.orders");
            browser.click("form button");
            browser.submitForeignForm("#kc-login", password("bob"));
            browser.awaitArrival("blue secret");
            seesOnly(browser, "blue", "red");
        }
    }

    private Path directory(String name) throws IOException {
        return Files.createDirectory(folder.resolve(name));
    }

    private static Map<String, String> password(String user) {
        return Map.of("username", user, "password", "secret");
    }

    /** Keycloak is still starting. */
    private StartedCluster startCluster(Keycloak keycloak) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_SSL",
                "console.listen",
                consolePorts.getFirst().toString(),
                "console.public.url",
                console,
                "oidc.issuer",
                keycloak.issuer(),
                "sasl.oauthbearer.groups.claim.name",
                "groups"));
        // Keycloak leaves the claim out for a person who has left her last group.
        settings.put("sasl.oauthbearer.groups.claim.required", "none");
        var cluster = StartedCluster.start("KeycloakIT", 1, settings);
        settings.put(
                "join.key.file",
                cluster.broker(0).home().resolve("data/meta/cluster.key").toString());
        try {
            for (int port : consolePorts.subList(1, consolePorts.size())) {
                settings.put("console.listen", Integer.toString(port));
                cluster.addBroker("KeycloakIT", settings);
            }
        } catch (RuntimeException | Error e) {
            cluster.killIfAlive();
            throw e;
        }
        return cluster;
    }

    private Nginx loadBalancer() throws IOException {
        return new Nginx(
                directory("nginx"),
                publicPort,
                consolePorts.stream()
                        .map(port -> "server 127.0.0.1:" + port + ';')
                        .collect(Collectors.joining(" ", "upstream brokers { ", " }")),
                "location /ops/millrace/ { proxy_pass https://brokers/; }");
    }

    private void createTeams(StartedCluster cluster, Path adminFile) throws IOException {
        cluster.logIn(adminFile);
        var admin = new Person(directory("admin"));
        for (String team : List.of("red", "blue")) {
            for (String command : List.of(
                    "acl add --principal Group:/%1$s/team --role owner --prefix %1$s.",
                    "topic create %s.orders --partitions 1 --replication-factor 3")) {
                admin.millrace(command.formatted(team) + " --timeout 60 --client-config " + adminFile)
                        .run()
                        .assertSucceeded();
            }
            cluster.awaitInSync(team + ".orders");
        }
    }

    private static void blueApplicationSeesOnlyBlue(StartedCluster cluster, Keycloak keycloak, Path authority)
            throws Exception {
        String tokenUrl = keycloak.issuer() + "/protocol/openid-connect/token";
        System.setProperty(BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG, tokenUrl);
        var application = new JavaClients(
                cluster.bootstrap(),
                Map.of(
                        "security.protocol", "SASL_SSL",
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", authority.toString(),
                        "sasl.mechanism", "OAUTHBEARER",
                        "sasl.jaas.config", OAuthBearerLoginModule.class.getName() + " required;",
                        "sasl.login.callback.handler.class", OAuthBearerLoginCallbackHandler.class.getName(),
                        "sasl.oauthbearer.token.endpoint.url", tokenUrl,
                        "sasl.oauthbearer.client.credentials.client.id", "blue-app",
                        "sasl.oauthbearer.client.credentials.client.secret", "secret"));
        try (var producer = application.producer()) {
            producer.send(new ProducerRecord<>("blue.orders", "blue secret")).get();
        }
        assertThat(application.readAll("blue.orders", 1))
                .extracting(ConsumerRecord::value)
                .containsExactly("blue secret");
        assertThatThrownBy(() -> application.readAll("red.orders", 1)).isInstanceOf(TopicAuthorizationException.class);
    }

    private static ForkedCommand.Result read(Person person, String topic) {
        return person.millrace("consume " + topic + " --from beginning --count 1 --timeout 60")
                .run();
    }

    private void seesOnly(Browser browser, String own, String other) {
        openBetweenRenewals(browser, "#/messages/" + other + ".orders");
        browser.awaitText("Ask an administrator for an ACL");
        assertThat(text(browser)).doesNotContain(other + " secret");
        openBetweenRenewals(browser, "#/topics");
        browser.awaitText(own + ".orders");
        assertThat(text(browser)).doesNotContain(other + ".orders");
    }

    /**
     * The realm's tokens last ten seconds, and a refresh token works once. A page that is unloaded during a renewal would lose the next one, so this
     * takes the lock of the renewals first.
     */
    private void openBetweenRenewals(Browser browser, String page) {
        browser.evaluate("""
                new Promise(held => navigator.locks.request(
                    `millrace.renewal:${location.pathname}`, () => new Promise(() => held(true))))""");
        browser.open(console + page);
    }

    private static String text(Browser browser) {
        return browser.evaluate("document.body.innerText").asText();
    }

    /** Neither her open page nor her running command needs a new login to get the next token. */
    private static void leaverLosesAccess(Keycloak keycloak, Person ann, Browser browser) throws Exception {
        ForkedCommand.Running consume =
                ann.millrace("consume red.orders --from beginning --timeout 60").start();
        try {
            await().atMost(JavaClients.LIMIT).until(() -> consume.outSoFar().contains("red secret"));
            assertThat(text(browser)).contains("red.orders");
            keycloak.removeFromGroup(ANN_ID, "red-team");
            assertThat(consume.result(JavaClients.LIMIT).assertFailed().err()).contains("Not authorized");
        } finally {
            consume.process().destroy();
        }
        await().atMost(JavaClients.LIMIT)
                .untilAsserted(() -> assertThat(text(browser)).doesNotContain("red.orders", "Log in to Millrace"));
    }
}
