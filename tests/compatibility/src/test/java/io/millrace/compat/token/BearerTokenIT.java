package io.millrace.compat.token;

import static io.millrace.compat.JavaClients.done;
import static io.millrace.compat.token.IdentityProvider.AUDIENCE;
import static io.millrace.compat.token.IdentityProvider.ISSUER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Java clients with JSON Web Tokens of an identity provider (OAUTHBEARER). */
final class BearerTokenIT {
    private static final IdentityProvider PROVIDER = new IdentityProvider();

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.with(Map.of(
            "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms", "OAUTHBEARER",
            "connections.max.reauth.ms", "1500",
            "sasl.oauthbearer.jwks.endpoint.url", PROVIDER.keysUrl(),
            "sasl.oauthbearer.expected.audience", "other," + AUDIENCE,
            "sasl.oauthbearer.expected.issuer", ISSUER,
            "sasl.oauthbearer.sub.claim.name", "name"));

    @AfterAll
    static void stopProvider() {
        PROVIDER.close();
    }

    private static Admin admin(String name, Supplier<String> tokens) {
        Map<String, Object> config = new HashMap<>(TokenLogin.config(name, tokens));
        config.put("bootstrap.servers", BROKER.bootstrap());
        return Admin.create(config);
    }

    /** Only the user's quota, which finds them by the claim, can slow the producer down. */
    @Test
    void clientBecomesTheUserThatTheTokenNames() {
        Supplier<String> tokens = () -> PROVIDER.token("ann");
        try (Admin admin = admin("admin", tokens);
                KafkaProducer<String, String> producer =
                        new JavaClients(BROKER.bootstrap()).producer(TokenLogin.config("producer", tokens))) {
            done(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ann")),
                            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1000.0)))))
                    .all());
            await().atMost(JavaClients.LIMIT).until(() -> {
                var _ = producer.send(new ProducerRecord<>("tokens", "x".repeat(6000)))
                        .get();
                return metric(producer, "produce-throttle-time-max") > 0;
            });
        }
    }

    @Test
    void clientsLogInAgainBeforeTheirSessionEnds() throws Exception {
        try (KafkaProducer<String, String> producer =
                new JavaClients(BROKER.bootstrap()).producer(TokenLogin.config("again", () -> PROVIDER.token("bob")))) {
            while (metric(producer, "successful-reauthentication-total") < 2) {
                var _ = producer.send(new ProducerRecord<>("sessions", "x")).get();
            }
        }
    }

    /** Runs the program itself, whose libraries and system properties are not those of this test. */
    @Test
    void commandLogsInWithOnlyItsSettingsFile(@TempDir Path folder) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), PROVIDER.token("ann"));
        Path settings = Files.writeString(folder.resolve("client.properties"), """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=OAUTHBEARER
            sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
            sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
            sasl.oauthbearer.token.endpoint.url=\
            """ + token.toUri());

        ForkedCommand.of(
                        Checkout.root().resolve("millrace").toString(),
                        "topic",
                        "list",
                        "--client-config",
                        settings.toString(),
                        "--timeout",
                        "60",
                        "--bootstrap",
                        BROKER.bootstrap())
                .timeout(JavaClients.LIMIT)
                .run()
                .assertSucceeded();
    }

    /** More logins than may send large tokens at the same time. */
    @Test
    void acceptsTokensWithEmptyScopeAndThousandsOfGroups() {
        String claims =
                IdentityProvider.claims("ann", AUDIENCE, ISSUER, Instant.now().plusSeconds(300));
        String token = PROVIDER.signed(
                "{\"scope\":\"\",\"groups\":[" + "\"group\",".repeat(40_000) + "\"last\"]," + claims.substring(1));
        for (int i = 0; i < 5; i++) {
            try (Admin admin = admin("large", () -> token)) {
                assertThat(done(admin.describeCluster().nodes())).hasSize(1);
            }
        }
    }

    private static double metric(KafkaProducer<String, String> producer, String name) {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals(name))
                .mapToDouble(metric -> (double) metric.getValue().metricValue())
                .max()
                .orElseThrow();
    }

    @TestFactory
    Stream<DynamicTest> refusesOtherTokens() {
        Instant later = Instant.now().plusSeconds(300);
        String claims = IdentityProvider.claims("ann", AUDIENCE, ISSUER, later);
        return Map.of(
                        "expired",
                                PROVIDER.token(
                                        "ann", AUDIENCE, ISSUER, Instant.now().minusSeconds(60)),
                        "for another audience", PROVIDER.token("ann", "mail", ISSUER, later),
                        "of another issuer", PROVIDER.token("ann", AUDIENCE, "https://other.test", later),
                        "without the user's claim", PROVIDER.signed(claims.replace("\"name\"", "\"nickname\"")),
                        "signed with another key", IdentityProvider.signed(claims, IdentityProvider.newKey()),
                        "signed with the public key", PROVIDER.signedWithPublicKey(claims),
                        "unsigned", IdentityProvider.unsigned(claims),
                        "no token", "opaque-access-token")
                .entrySet()
                .stream()
                .map(token -> DynamicTest.dynamicTest(token.getKey(), () -> {
                    try (Admin admin = admin(token.getKey(), token::getValue)) {
                        assertThatThrownBy(() -> done(admin.listTopics().names()))
                                .isInstanceOf(SaslAuthenticationException.class);
                    }
                    assertThat(BROKER.broker().log())
                            .contains("Refused to authenticate")
                            .doesNotContain(token.getValue());
                }));
    }
}
