package io.millrace.compat.token;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import io.millrace.compat.KafkaTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.common.errors.DelegationTokenNotFoundException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Java clients that log in with a delegation token, and Apache Kafka's tool for such tokens. */
final class DelegationTokenIT {
    private static final long HOUR_MS = 3_600_000;

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.with(Map.of(
            "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT",
            "delegation.token.secret.key", "a secret of the test"));

    private static Path loginFile() {
        return BROKER.broker().home().resolve("data/client.properties");
    }

    private static Admin admin() throws IOException {
        Properties login = new Properties();
        try (var text = Files.newBufferedReader(loginFile())) {
            login.load(text);
        }
        return Admin.create(login);
    }

    private static Admin admin(String mechanism, DelegationToken token) {
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", BROKER.bootstrap());
        config.put("security.protocol", "SASL_PLAINTEXT");
        config.put("sasl.mechanism", mechanism);
        config.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\""
                        + token.tokenInfo().tokenId() + "\" password=\"" + token.hmacAsBase64String()
                        + "\" tokenauth=\"true\";");
        return Admin.create(config);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512"})
    void clientUsesATokenUntilItExpires(String mechanism) throws IOException {
        try (Admin admin = admin()) {
            DelegationToken token =
                    done(admin.createDelegationToken(new CreateDelegationTokenOptions().maxLifetimeMs(10 * HOUR_MS))
                            .delegationToken());
            assertThat(done(admin.describeDelegationToken().delegationTokens())).contains(token);
            try (Admin withToken = admin(mechanism, token)) {
                done(withToken.listTopics().names());
                assertThatThrownBy(() -> done(withToken.createDelegationToken().delegationToken()))
                        .isInstanceOf(UnsupportedByAuthenticationException.class);

                long renewed = done(admin.renewDelegationToken(
                                token.hmac(), new RenewDelegationTokenOptions().renewTimePeriodMs(HOUR_MS))
                        .expiryTimestamp());
                assertThat(renewed).isLessThan(token.tokenInfo().expiryTimestamp());

                done(admin.expireDelegationToken(
                                token.hmac(), new ExpireDelegationTokenOptions().expiryTimePeriodMs(-1))
                        .expiryTimestamp());
                await().atMost(JavaClients.LIMIT)
                        .untilAsserted(() -> assertThatThrownBy(
                                        () -> done(withToken.listTopics().names()))
                                .isInstanceOf(SaslAuthenticationException.class));
            }
            assertThatThrownBy(
                            () -> done(admin.renewDelegationToken(token.hmac()).expiryTimestamp()))
                    .isInstanceOf(DelegationTokenNotFoundException.class);
        }
    }

    @Test
    void kafkaDelegationTokensCreatesTokens() throws IOException {
        KafkaTool.command(
                        "org.apache.kafka.tools.DelegationTokenCommand",
                        "--bootstrap-server",
                        BROKER.bootstrap(),
                        "--command-config",
                        loginFile().toString(),
                        "--create",
                        "--max-life-time-period",
                        "-1",
                        "--renewer-principal",
                        "User:ann")
                .run()
                .assertSucceeded();
        try (Admin admin = admin()) {
            assertThat(done(admin.describeDelegationToken().delegationTokens()))
                    .anySatisfy(token -> assertThat(token.tokenInfo().renewers())
                            .isEqualTo(List.of(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "ann"))));
        }
    }
}
