package io.millrace.compat.tls;

import static io.millrace.compat.JavaClients.done;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import io.millrace.compat.KafkaTool;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Changes the key store and the trust store of a running broker (KIP-226). Apache Kafka passes with {@code -Dcompat.target=kafka}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KeyStoreChangeIT {
    private static final String PREFIX = "listener.name.plaintext.";
    private static final String KEYSTORE = PREFIX + "ssl.keystore.location";
    private static final String TYPE = PREFIX + "ssl.keystore.type";
    private static final String PASSWORD = PREFIX + "ssl.keystore.password";
    private static final String TRUSTSTORE = PREFIX + "ssl.truststore.location";
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "0");

    private Path folder;
    private Certificate first;
    private Certificate renewed;
    private Certificate other;
    /** Has both certificates of the broker, which Kafka presents to itself. */
    private Path trusted;

    private StartedBroker broker;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        first = Certificate.of(folder, "broker", "127.0.0.2");
        renewed = Certificate.of(Files.createDirectory(folder.resolve("renewed")), "broker", "127.0.0.2");
        other = Certificate.of(folder, "other", "127.0.0.2");
        trusted = trustStore("trusted.pem", first, renewed);
        broker = StartedBroker.start(
                "key-store-change",
                Map.of(
                        "listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SSL",
                        "ssl.client.auth", "required",
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.location", first.pem().toString(),
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", trusted.toString()));
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    private Path trustStore(String name, Certificate... certificates) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Certificate certificate : certificates) {
            text.append(Files.readString(certificate.certificate()));
        }
        return Files.writeString(folder.resolve(name), text);
    }

    private Map<String, Object> config(Path trustStore, Certificate client) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                trustStore.toString(),
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                client.pem().toString()));
    }

    private Admin admin() {
        return Admin.create(config(trusted, first));
    }

    private void connect(Path trustStore, Certificate client) {
        try (Admin admin = Admin.create(config(trustStore, client))) {
            done(admin.describeCluster().nodes());
        }
    }

    /** Kafka applies a change shortly after its response, Millrace before it. */
    private void assertConnects(Path trustStore, Certificate client) {
        if (BrokerUnderTest.isApacheKafka()) {
            await().atMost(JavaClients.LIMIT).ignoreExceptions().untilAsserted(() -> connect(trustStore, client));
        } else {
            connect(trustStore, client);
        }
    }

    private static void alter(
            Admin admin, ConfigResource resource, boolean validateOnly, OpType type, Map<String, ?> values) {
        List<AlterConfigOp> ops = new ArrayList<>();
        values.forEach((key, value) -> ops.add(new AlterConfigOp(new ConfigEntry(key, value.toString()), type)));
        done(admin.incrementalAlterConfigs(Map.of(resource, ops), new AlterConfigsOptions().validateOnly(validateOnly))
                .all());
    }

    private static void set(Admin admin, Map<String, ?> values) {
        alter(admin, BROKER, false, OpType.SET, values);
    }

    @AfterEach
    void returnToConfigurationFile() {
        try (Admin admin = admin()) {
            alter(admin, BROKER, false, OpType.DELETE, Map.of(KEYSTORE, "", TYPE, "", PASSWORD, "", TRUSTSTORE, ""));
        }
        assertConnects(first.certificate(), first);
    }

    @Test
    void usesNewKeyStoreWithHiddenPasswordAlsoAfterRestart() {
        Path store = renewed.pem().resolveSibling("broker.p12");
        Map<String, ?> change = Map.of(KEYSTORE, store, TYPE, "PKCS12", PASSWORD, Certificate.PASSWORD);
        try (Admin admin = admin()) {
            alter(admin, BROKER, true, OpType.SET, change);
            connect(first.certificate(), first);

            set(admin, change);

            assertConnects(renewed.certificate(), first);
            Config described = await().atMost(JavaClients.LIMIT)
                    .until(() -> describe(admin), config -> config.get(KEYSTORE) != null);
            assertThat(described.get(KEYSTORE).value()).isEqualTo(store.toString());
            assertThat(described.get(KEYSTORE).source()).isEqualTo(ConfigSource.DYNAMIC_BROKER_CONFIG);
            assertThat(described.get(PASSWORD).value()).isNull();
            assertThat(described.get(PASSWORD).isSensitive()).isTrue();
        }
        broker.stop();
        broker.startAgain();
        assertConnects(renewed.certificate(), first);
        assertThat(broker.log()).doesNotContain(Certificate.PASSWORD);
    }

    private static Config describe(Admin admin) {
        return Objects.requireNonNull(
                done(admin.describeConfigs(List.of(BROKER)).all()).get(BROKER));
    }

    @Test
    void kafkaConfigsReloadsBothStoresAtUnchangedPaths() throws IOException {
        Path keys = Files.copy(first.pem(), folder.resolve("rotated.pem"));
        Path trust = trustStore("rotated-trust.pem", first, renewed);
        List<String> properties = new ArrayList<>();
        config(trusted, first).forEach((key, value) -> properties.add(key + '=' + value));
        Path client = Files.write(folder.resolve("client.properties"), properties);
        try (Admin admin = admin()) {
            set(admin, Map.of(KEYSTORE, keys, TRUSTSTORE, trust));
            assertThatThrownBy(() -> connect(trusted, other)).isInstanceOf(SslAuthenticationException.class);
            replace(keys, renewed.pem());
            replace(trust, trustStore("more.pem", first, renewed, other));

            KafkaTool.command(
                            "org.apache.kafka.tools.ConfigCommand",
                            "--bootstrap-server=" + broker.bootstrap(),
                            "--command-config=" + client,
                            "--entity-type=brokers",
                            "--entity-name=0",
                            "--alter",
                            "--add-config=" + KEYSTORE + '=' + keys + ',' + TRUSTSTORE + '=' + trust)
                    .run()
                    .assertSucceeded();

            assertConnects(renewed.certificate(), other);
        }
    }

    /** Millrace notices a new modification time without any request. Kafka reloads only files that have one. */
    private static void replace(Path file, Path content) throws IOException {
        Path next = Files.copy(content, file.resolveSibling("next"));
        if (!BrokerUnderTest.isApacheKafka()) {
            Files.setLastModifiedTime(next, Files.getLastModifiedTime(file));
        }
        Files.move(next, file, REPLACE_EXISTING, ATOMIC_MOVE);
    }

    @Test
    void refusesInvalidChangesAndKeepsItsStores() throws Exception {
        Certificate fewerNames = Certificate.of(Files.createDirectory(folder.resolve("fewer")), "broker");
        try (Admin admin = admin()) {
            for (Map<String, ?> invalid : List.<Map<String, ?>>of(
                    Map.of(KEYSTORE, folder.resolve("missing.pem")),
                    Map.of(KEYSTORE, first.certificate()),
                    Map.of(KEYSTORE, other.pem()),
                    Map.of(KEYSTORE, fewerNames.pem()),
                    Map.of(KEYSTORE, folder.resolve("broker.p12"), TYPE, "PKCS12", PASSWORD, "hunter2"),
                    Map.of(TRUSTSTORE, first.key()),
                    Map.of("ssl.keystore.location", renewed.pem()))) {
                assertThatThrownBy(() -> set(admin, invalid))
                        .as("%s", invalid)
                        .isInstanceOf(InvalidRequestException.class)
                        .hasMessageNotContaining("hunter2");
            }
            ConfigResource allBrokers = new ConfigResource(ConfigResource.Type.BROKER, "");
            assertThatThrownBy(() -> alter(admin, allBrokers, false, OpType.SET, Map.of(KEYSTORE, renewed.pem())))
                    .isInstanceOf(InvalidRequestException.class);
        }
        connect(first.certificate(), first);
    }
}
