package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

class BrokerConfigTest {
    @Test
    void parsesAddressesOfBrokersToJoin() {
        assertThat(parse(Map.of("join", "a:1, [::1]:2")).node().join()).containsExactly("a:1", "[::1]:2");
        assertThat(parse(Map.of()).node().join()).isEmpty();
        for (String address : List.of("a", "a:0", ":9092", "0.0.0.0:9092", "a:99999", "PLAINTEXT://a:1")) {
            assertRejected(Map.of("join", address), address);
        }
    }

    @Test
    void listensOnLoopbackByDefault() {
        BrokerConfig config = parse(Map.of());
        assertThat(config.listeners()).containsExactly(new ListenerConfig("PLAINTEXT", "127.0.0.1", 9092));
        assertThat(config.directories()).containsExactly(Path.of("data"));
        assertThat(config.node().nodeId()).isEmpty();
    }

    @Test
    void keepsMetricsEndpointOnLoopbackUnlessInsecure() {
        assertThat(parse(Map.of()).metrics()).isEmpty();
        assertThat(parse(Map.of("metrics.listen", "9464")).metrics())
                .contains(new ListenerConfig("HTTP", "127.0.0.1", 9464));
        assertThat(parse(Map.of("metrics.listen", "[::1]:9464")).metrics())
                .contains(new ListenerConfig("HTTP", "::1", 9464));
        assertThatThrownBy(() -> parse(Map.of("metrics.listen", "0.0.0.0:9464")))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("metrics.listen")
                .hasMessageContaining("--insecure");
        assertThat(parse(Map.of("metrics.listen", "0.0.0.0:9464", "insecure", "true"))
                        .metrics())
                .contains(new ListenerConfig("HTTP", "0.0.0.0", 9464));
    }

    @Test
    void opensOnlyTheMetricsWithMetricsInsecure() {
        assertThatThrownBy(() -> parse(Map.of("metrics.listen", "0.0.0.0:9464")))
                .hasMessageContaining("metrics.insecure=true");
        assertThat(parse(Map.of("metrics.listen", "0.0.0.0:9464", "metrics.insecure", "true"))
                        .metrics())
                .contains(new ListenerConfig("HTTP", "0.0.0.0", 9464));
        for (String key : List.of("listen", "console.listen", "http.listen", "schema.registry.listen")) {
            assertThatThrownBy(() -> parse(Map.of(key, "0.0.0.0:9000", "metrics.insecure", "true")))
                    .hasMessageContaining("other machines could connect without TLS");
        }
    }

    @Test
    void servesConsoleToOtherMachinesOnlyWithTlsAndAuthentication() {
        assertThat(parse(Map.of()).console()).contains(new ListenerConfig("HTTP", "127.0.0.1", 9080));
        assertThat(parse(Map.of("console.listen", "off")).console()).isEmpty();
        assertThat(parse(Map.of("listen", "SASL_SSL://127.0.0.1:0", "console.listen", "0.0.0.0:9080"))
                        .console())
                .isPresent();
        for (String protocol : List.of("PLAINTEXT", "SASL_PLAINTEXT", "SSL")) {
            assertThatThrownBy(() ->
                            parse(Map.of("listen", protocol + "://127.0.0.1:0", "console.listen", "0.0.0.0:9080")))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("console.listen");
        }
    }

    @Test
    void optionsOverrideEnvironmentAndEnvironmentOverridesFile() {
        Map<String, String> file = Map.of("num.partitions", "1", "default.replication.factor", "2", "node.id", "3");
        Map<String, String> environment =
                Map.of("MILLRACE_NUM_PARTITIONS", "5", "MILLRACE_DEFAULT_REPLICATION_FACTOR", "6", "OTHER", "7");
        BrokerConfig config = BrokerConfig.of(file, environment, Map.of("num.partitions", "8"));
        assertThat(config.values().intValue("num.partitions")).isEqualTo(8);
        assertThat(config.values().intValue("default.replication.factor")).isEqualTo(6);
        assertThat(config.node().nodeId()).hasValue(3);
    }

    @Test
    void aliasOverridesKafkaKeyOfOtherSource() {
        Map<String, String> file = Map.of("log.dirs", "/a,/b", "listeners", "PLAINTEXT://127.0.0.1:1");
        BrokerConfig config = BrokerConfig.of(file, Map.of(), Map.of("data.dir", "/c", "listen", "[::1]:2"));
        assertThat(config.directories()).containsExactly(Path.of("/c"));
        assertThat(config.listeners()).containsExactly(new ListenerConfig("PLAINTEXT", "::1", 2));
    }

    @Test
    void rejectsDifferentValuesForKeyAndItsAlias() {
        assertRejected(Map.of("log.dirs", "/a", "data.dir", "/b"), "log.dirs=/a contradicts data.dir=/b");
        assertThat(parse(Map.of("log.dirs", "/a", "data.dir", "/a")).directories())
                .containsExactly(Path.of("/a"));
    }

    @Test
    void rejectsListenersWithSameName() {
        assertThat(parse(Map.of("listen", "127.0.0.1:1,SASL_SSL://127.0.0.1:2")).listeners())
                .extracting(ListenerConfig::name)
                .containsExactly("PLAINTEXT", "SASL_SSL");
        assertRejected(Map.of("listen", "127.0.0.1:1,127.0.0.1:2"), "listener.security.protocol.map=SECOND:PLAINTEXT");
    }

    @Test
    void keepsMetadataInFirstDirectory() {
        BrokerConfig config = parse(Map.of("log.dirs", "/a, /b"));
        assertThat(config.directories()).containsExactly(Path.of("/a"), Path.of("/b"));
        assertThat(config.metadataDirectory()).isEqualTo(Path.of("/a/meta"));
    }

    @Test
    void rejectsUnprotectedListenersForOtherMachinesUnlessInsecure() {
        for (String address : new String[] {"0.0.0.0:9092", ":9092", "[::]:9092", "192.0.2.1:9092"}) {
            assertThatThrownBy(() -> parse(Map.of("listen", address)))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("listeners")
                    .hasMessageContaining("--insecure");
            assertThat(parse(Map.of("listen", address, "insecure", "true")).listeners())
                    .hasSize(1);
        }
        assertThat(parse(Map.of("listen", "localhost:0")).listeners().getFirst().port())
                .isZero();
    }

    @Test
    void acceptsSaslOverTlsForOtherMachines() {
        assertThat(parse(Map.of("listen", "SASL_SSL://0.0.0.0:9092")).listeners())
                .hasSize(1);
        assertRejected(Map.of("listen", "SASL_PLAINTEXT://0.0.0.0:9092"), "--insecure");
        assertRejected(Map.of("listen", "SASL_PLAINTEXT://127.0.0.1:0", "join", "127.0.0.1:1"), "Use SASL_SSL");
        assertRejected(
                Map.of("listen", "SASL_SSL://127.0.0.1:0", "sasl.enabled.mechanisms", "GSSAPI"), "SCRAM-SHA-256");
        assertRejected(Map.of("admin.password", "secret"), "MILLRACE_ADMIN_PASSWORD");
    }

    @Test
    void rejectsUnknownSecurityProtocol() {
        assertRejected(Map.of("listeners", "OTHER://127.0.0.1:9092"), "PLAINTEXT");
        assertRejected(
                Map.of("listeners", "IN://127.0.0.1:9092", "listener.security.protocol.map", "IN:KERBEROS"),
                "SASL_SSL");
        assertThat(parse(Map.of("listeners", "IN://127.0.0.1:9092", "listener.security.protocol.map", "IN:PLAINTEXT"))
                        .listeners())
                .containsExactly(new ListenerConfig("IN", "127.0.0.1", 9092));
    }

    @Test
    void rejectsTlsWithoutAuthenticationForOtherMachines() {
        Map<String, String> withoutClientAuth = Map.of("listen", "SSL://192.0.2.1:9092");
        assertRejected(withoutClientAuth, "ssl.client.auth=required");

        Map<String, String> mutual = new HashMap<>(withoutClientAuth);
        mutual.put("listener.name.ssl.ssl.client.auth", "required");
        mutual.put("ssl.truststore.location", "clients.pem");
        assertThat(parse(mutual).listeners())
                .containsExactly(new ListenerConfig("SSL", "192.0.2.1", 9092, SecurityProtocol.SSL));
    }

    /** Otherwise the JDK's trust store would accept certificates of all public authorities. */
    @Test
    void requiresTrustStoreForClientCertificates() {
        for (String clientAuth : List.of("required", "requested")) {
            assertRejected(
                    Map.of("listen", "SSL://192.0.2.1:9092", "ssl.client.auth", clientAuth, "insecure", "true"),
                    "ssl.truststore.location");
        }
    }

    @Test
    void firstListenerDecidesAboutTlsBetweenBrokers() {
        Map<String, String> plaintextFirst = Map.of("listeners", "PLAINTEXT://127.0.0.1:1,SSL://127.0.0.1:2");
        Map<String, String> tlsFirst = Map.of("listeners", "SSL://127.0.0.1:2,PLAINTEXT://127.0.0.1:1");
        assertThat(parse(plaintextFirst).hasTlsBetweenBrokers()).isFalse();
        assertThat(parse(tlsFirst).hasTlsBetweenBrokers()).isTrue();
    }

    @Test
    void rejectsSecretsAsOptions() {
        String secret = "hidden-from-all";
        for (String key : List.of("ssl.keystore.password", "listener.name.a.ssl.key.password", "join.key")) {
            assertThatThrownBy(() -> parse(Map.of(key, secret)))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining(key)
                    .hasMessageNotContaining(secret);
        }
    }

    @Test
    void rejectsMalformedListeners() {
        for (String listeners :
                new String[] {"127.0.0.1:9092", "A://host", "A://host:99999", "A://h:-1", "A://h:1,A://h:2"}) {
            assertRejected(
                    Map.of("listeners", listeners, "listener.security.protocol.map", "A:PLAINTEXT"), "listeners");
        }
    }

    @Test
    void rejectsAdvertisedAddressWithoutListenerOrHost() {
        assertRejected(Map.of("advertised.listeners", "OTHER://example.org:1"), "advertised.listeners");
        assertRejected(Map.of("advertised.listeners", "PLAINTEXT://0.0.0.0:1"), "advertised.listeners");
        assertThat(parse(Map.of("advertised.listeners", "PLAINTEXT://example.org:1"))
                        .advertised())
                .containsEntry("PLAINTEXT", new ListenerConfig("PLAINTEXT", "example.org", 1));
    }

    @Test
    void ignoresControllersInKafkaServerProperties() {
        BrokerConfig config = BrokerConfig.of(
                Map.of(
                        "process.roles", "broker,controller",
                        "node.id", "1",
                        "controller.quorum.bootstrap.servers", "localhost:9093",
                        "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                        "advertised.listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                        "controller.listener.names", "CONTROLLER",
                        "log.dirs", "/tmp/kraft-combined-logs",
                        "num.io.threads", "8",
                        "log.retention.hours", "168"),
                Map.of(),
                Map.of());
        assertThat(config.listeners()).containsExactly(new ListenerConfig("PLAINTEXT", "localhost", 9092));
        assertThat(config.advertised()).containsOnlyKeys("PLAINTEXT");
        assertThat(config.properties().withoutEffect()).contains("process.roles", "num.io.threads");
    }

    @Test
    void rejectsUnknownKeysAndInvalidValues() {
        assertRejected(Map.of("num.partition", "1"), "num.partition");
        assertRejected(Map.of("num.partitions", "0"), "num.partitions");
        assertRejected(Map.of("insecure", "maybe"), "insecure");
    }

    private static void assertRejected(Map<String, String> options, String mentioned) {
        assertThatThrownBy(() -> parse(options))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining(mentioned);
    }

    private static BrokerConfig parse(Map<String, String> options) {
        return BrokerConfig.of(Map.of(), Map.of(), options);
    }
}
