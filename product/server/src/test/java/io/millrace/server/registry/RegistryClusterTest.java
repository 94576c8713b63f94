package io.millrace.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.millrace.broker.audit.AuditLog;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.PartitionImage;
import io.millrace.server.BrokerServer;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.core.ThrowingRunnable;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The registry of three brokers with TLS, users and ACLs. Users reach a broker that does not lead it. */
@Timeout(240)
@Tag("system")
class RegistryClusterTest {
    private static final String PASSWORD = "pässword: of the test";
    private static final String STORE_PASSWORD = "store-password";
    private static final List<BrokerServer> BROKERS = new ArrayList<>();
    private static final Queue<String> AUDIT = new ConcurrentLinkedQueue<>();

    private static Path folder;
    private static RsaJsonWebKey issuer;
    private static HttpClient http;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        Process keytool = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/keytool",
                        "-genkeypair",
                        "-keystore",
                        store(),
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=ops",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-storepass",
                        STORE_PASSWORD)
                .start();
        issuer = RsaJwkGenerator.generateJwk(2048);
        Files.writeString(folder.resolve("keys.json"), new JsonWebKeySet(issuer).toJson());
        assertThat(keytool.waitFor()).isZero();
        http = https();
        recordAudit();

        BROKERS.add(startBroker("0", Map.of("admin.password", PASSWORD)));
        assertThat(RegistryCalls.of(http, BROKERS.getFirst())
                        .as("admin", PASSWORD)
                        .register("hidden", "Hidden"))
                .startsWith("200 {'id':1");
        Map<String, String> join = Map.of(
                "join",
                RegistryCalls.address(BROKERS.getFirst()),
                "join.key.file",
                folder.resolve("0/meta/cluster.key").toString());
        BROKERS.add(startBroker("1", join));
        BROKERS.add(startBroker("2", join));
        Map<String, Object> client = new HashMap<>(storeSettings("ssl.truststore"));
        client.putAll(Map.of(
                "bootstrap.servers",
                String.join(",", BROKERS.stream().map(RegistryCalls::address).toList()),
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=admin password=\"" + PASSWORD
                        + "\";"));
        admin = Admin.create(client);
        eventually(() -> {
            assertThat(partition().inSync()).hasSize(3);
            assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters())
                    .hasSize(3);
        });
    }

    private static String store() {
        return folder.resolve("keys.p12").toString();
    }

    private static Map<String, String> storeSettings(String kind) {
        return Map.of(kind + ".location", store(), kind + ".type", "PKCS12", kind + ".password", STORE_PASSWORD);
    }

    private static BrokerServer startBroker(String name, Map<String, String> settings) throws IOException {
        Map<String, String> all = new HashMap<>(Map.of(
                "listen", "SASL_SSL://127.0.0.1:0",
                "console.public.url", "https://ops.example/a/b",
                "sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url",
                        folder.resolve("keys.json").toUri().toString(),
                "sasl.oauthbearer.user.prefix", "",
                "sasl.oauthbearer.expected.issuer", "issuer",
                "sasl.oauthbearer.expected.audience", "streams"));
        all.putAll(storeSettings("ssl.keystore"));
        all.putAll(storeSettings("ssl.truststore"));
        all.putAll(settings);
        return RegistryCalls.startBroker(folder.resolve(name), all);
    }

    private static HttpClient https() throws Exception {
        KeyStore keys = KeyStore.getInstance(new File(store()), STORE_PASSWORD.toCharArray());
        KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        own.init(keys, STORE_PASSWORD.toCharArray());
        trusted.init(keys);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(tls).build();
    }

    private static void recordAudit() {
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                AUDIT.add(event.getFormattedMessage().replace('"', '\''));
            }
        };
        appender.setName("recorded");
        appender.start();
        audit().setLevel(Level.INFO);
        audit().addAppender(appender);
    }

    private static Logger audit() {
        return (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
    }

    @AfterAll
    static void close() {
        audit().detachAppender("recorded");
        admin.close(Duration.ZERO);
        http.shutdownNow();
        BROKERS.forEach(BrokerServer::closeWithCluster);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(RegistryCalls.PATIENCE)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    private static PartitionImage partition() {
        return InternalTopics.schemas(BROKERS.getFirst().image())
                .orElseThrow()
                .partitions()
                .getFirst();
    }

    private static BrokerServer broker(boolean isLeader) {
        return BROKERS.stream()
                .filter(broker -> (broker.brokerId() == partition().leader()) == isLeader)
                .findFirst()
                .orElseThrow();
    }

    private static RegistryCalls follower() {
        return RegistryCalls.of(http, broker(false));
    }

    private static RegistryCalls setUser(String name, String password) throws Exception {
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(name, credential, password)))
                .all()
                .get();
        awaitMetadata();
        return follower().as(name, password);
    }

    private static void allow(String user, AclOperation operation, String topic) throws Exception {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                        new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW))))
                .all()
                .get();
    }

    private static void awaitMetadata() {
        long version = BROKERS.stream()
                .mapToLong(broker -> broker.image().version())
                .max()
                .orElseThrow();
        eventually(() -> assertThat(BROKERS).allMatch(broker -> broker.image().version() >= version));
    }

    private static String token(String user, String audience) throws Exception {
        JwtClaims claims = new JwtClaims();
        claims.setSubject(user);
        claims.setIssuer("issuer");
        claims.setAudience(audience);
        claims.setIssuedAtToNow();
        claims.setExpirationTimeMinutesInTheFuture(60);
        JsonWebSignature signature = new JsonWebSignature();
        signature.setAlgorithmHeaderValue("RS256");
        signature.setKey(issuer.getPrivateKey());
        signature.setPayload(claims.toJson());
        return "Bearer " + signature.getCompactSerialization();
    }

    @Test
    void requiresALoginAndForgetsAChangedPassword() throws Exception {
        assertThat(follower().get("/subjects")).startsWith("401 {'error_code':40101");
        assertThat(follower().with("Authorization", "Basic %%").get("/subjects"))
                .startsWith("401");
        RegistryCalls before = setUser("changing", "first");
        assertThat(before.get("/subjects")).isEqualTo("200 []");
        assertThat(follower().as("changing", "wrong").get("/subjects")).startsWith("401");
        assertThat(before.get("/subjects")).isEqualTo("200 []");

        RegistryCalls after = setUser("changing", "second");

        assertThat(before.get("/subjects")).startsWith("401");
        assertThat(after.get("/subjects")).isEqualTo("200 []");
    }

    @Test
    void acceptsOAuthTokensAndSessionsOfTheConsole() throws Exception {
        RegistryCalls registry = follower();
        assertThat(registry.with("Authorization", token("admin", "streams")).get("/subjects"))
                .contains("hidden");
        assertThat(registry.with("Authorization", token("nobody", "streams")).get("/subjects"))
                .isEqualTo("200 []");
        assertThat(registry.with("Authorization", token("admin", "other")).get("/subjects"))
                .startsWith("401");

        String console = registry.url().replace("/registry", "/a/b");
        String login = registry.at(console)
                .with("Content-Type", "application/json")
                .send("POST", "/api/login", "{'user':'admin','password':'" + PASSWORD + "'}");
        RegistryCalls session =
                registry.at(console + "/registry").with("Authorization", "Bearer " + login.split("'", -1)[3]);
        assertThat(session.with("X-Forwarded-For", "10.0.0.7").get("/subjects")).contains("hidden");
    }

    @Test
    void leaderAppliesTheAclsOfTheUserAndWritesTheAuditLog() throws Exception {
        RegistryCalls ann = setUser("ann", PASSWORD);
        allow("ann", AclOperation.WRITE, "orders");
        eventually(() -> assertThat(ann.register("orders-value", "Order")).startsWith("200"));

        assertThat(ann.get("/subjects")).isEqualTo("200 ['orders-value']");
        assertThat(ann.get("/schemas/ids/1")).startsWith("403");
        assertThat(ann.register("hidden", "Hidden")).startsWith("403 {'error_code':40301");
        assertThat(ann.send("PUT", "/config", "{'compatibility':'NONE'}")).startsWith("403");
        assertThat(ann.send("DELETE", "/subjects/orders-value", "")).startsWith("403");
        allow("ann", AclOperation.DELETE, "/subjects/orders-value");
        eventually(() ->
                assertThat(ann.send("DELETE", "/subjects/orders-value", "")).isEqualTo("200 [1]"));

        assertThat(AUDIT)
                .filteredOn(line -> line.contains("'User:ann'") && line.contains("'clientId':'schema-registry'"))
                .anyMatch(
                        line -> line.contains("'event':'change'") && line.contains("'resource':'subject orders-value'"))
                .anyMatch(line -> line.contains("'operation':'write','resource':'subject hidden','result':'denied'"))
                .anyMatch(line -> line.contains("'resource':'cluster kafka-cluster','result':'denied'"));
    }

    @Test
    void refusesRequestsAboveTheQuota() throws Exception {
        RegistryCalls limited = setUser("limited", PASSWORD);
        var quota = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of("user", "limited")),
                List.of(new ClientQuotaAlteration.Op("request_percentage", 0.0001)));
        admin.alterClientQuotas(List.of(quota)).all().get();

        for (RegistryCalls calls :
                List.of(limited, limited.at(RegistryCalls.of(http, broker(true)).url()))) {
            eventually(() -> assertThat(calls.get("/subjects")).startsWith("429 {'error_code':42901"));
        }
        assertThat(follower().as("admin", PASSWORD).get("/subjects")).startsWith("200");
    }

    @Test
    void requestsSucceedWhileTheLeaderStops() throws Exception {
        RegistryCalls registry = follower().as("admin", PASSWORD);
        BrokerServer leader = broker(true);
        BROKERS.remove(leader);

        leader.closeWithCluster();

        assertThat(registry.register("after-failover", "After"))
                .startsWith("200")
                .doesNotContain("'id':1,", "'id':1}");
        assertThat(registry.get("/schemas/ids/1")).contains("Hidden");
    }

    @Test
    void listenerWithOnlyTokensServesTheRegistryWithoutConsoleOrPasswords() throws Exception {
        startBroker("tokens", Map.of("admin.password", PASSWORD)).close();
        try (BrokerServer broker = startBroker("tokens", Map.of("sasl.enabled.mechanisms", "OAUTHBEARER"))) {
            RegistryCalls registry = RegistryCalls.of(http, broker);

            assertThat(broker.consoleAddress().join()).isEmpty();
            assertThat(registry.with("Authorization", token("admin", "streams")).register("s", "A"))
                    .startsWith("200");
            assertThat(registry.as("admin", PASSWORD).get("/subjects")).startsWith("401");
        }
    }

    @Test
    void userOfAListenerWithoutSaslIsTheClientCertificate() throws Exception {
        Map<String, String> settings = Map.of(
                "listen",
                "SSL://127.0.0.1:0",
                "ssl.client.auth",
                "required",
                "super.users",
                "User:root",
                "console.public.url",
                "",
                "schema.registry.listen",
                "0");
        try (BrokerServer broker = startBroker("certificates", settings)) {
            assertThat(RegistryCalls.of(http, broker).register("by-certificate", "A"))
                    .startsWith("403");
            assertThat(AUDIT)
                    .anyMatch(line -> line.contains("'User:CN=ops'") && line.contains("subject by-certificate"));
        }
    }
}
