package io.millrace.compat.tls;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.RawConnection;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a listener that requires client certificates, with Java, librdkafka and Python clients. */
final class TlsIT {
    @TempDir
    static Path folder = Path.of("");

    private static @Nullable Setup setup;

    /** @param client the only client certificate that the broker trusts */
    private record Setup(StartedBroker broker, Certificate server, Certificate client) {}

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        var client = Certificate.of(folder, "client");
        var server = Certificate.of(folder, "broker");
        var broker = StartedBroker.start(
                "tls",
                Map.of(
                        "listener.security.protocol.map", "PLAINTEXT:SSL",
                        "ssl.client.auth", "required",
                        "ssl.principal.mapping.rules", "RULE:^CN=([^,]+),O=Millrace$/$1/U,DEFAULT",
                        "delegation.token.secret.key", "a secret of the test",
                        "ssl.keystore.location", server.pem().toString(),
                        "ssl.truststore.location", client.certificate().toString(),
                        "group.initial.rebalance.delay.ms", "0"));
        setup = new Setup(broker, server, client);
    }

    @AfterAll
    static void stop() {
        setup().broker.close();
    }

    private static Setup setup() {
        return Objects.requireNonNull(setup, "the broker starts before the first test");
    }

    private static Map<String, Object> trustConfig(StartedBroker broker, Certificate server) {
        return new HashMap<>(Map.of(
                AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG,
                broker.bootstrap(),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                server.certificate().toString()));
    }

    private static Map<String, Object> clientConfig() {
        var config = trustConfig(setup().broker, setup().server);
        config.put("ssl.keystore.type", "PEM");
        config.put("ssl.keystore.location", setup().client.pem().toString());
        return config;
    }

    @Test
    void javaClientWritesTransactionAndReadsItBack() {
        var clients = new JavaClients(setup().broker.bootstrap());
        var topic = BrokerUnderTest.unique("many");
        var config = clientConfig();
        config.put("transactional.id", topic);
        config.put("batch.size", 200_000);
        var padding = "x".repeat(10_000);
        try (var producer = clients.producer(config)) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < 1_000; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i + padding));
            }
            producer.commitTransaction();
        }
        var reader = clientConfig();
        reader.put("isolation.level", "read_committed");
        reader.put("group.id", topic);
        try (var consumer = clients.consumer(reader)) {
            consumer.subscribe(List.of(topic));
            assertThat(JavaClients.poll(consumer, 1_000))
                    .extracting(record -> record.value())
                    .containsExactlyElementsOf(
                            IntStream.range(0, 1_000).mapToObj(i -> i + padding).toList());
        }
    }

    @Test
    void rejectsClientWithoutCertificate() {
        try (var admin = Admin.create(trustConfig(setup().broker, setup().server))) {
            assertThatThrownBy(() -> done(admin.listTopics().names())).isInstanceOf(SslAuthenticationException.class);
        }
    }

    /** A token shows the name of the user that the certificate stands for. */
    @Test
    void rulesMapCertificatesToUsers() {
        try (var admin = Admin.create(clientConfig())) {
            var token = done(admin.createDelegationToken().delegationToken());
            assertThat(token.tokenInfo().owner().getName()).isEqualTo("CLIENT");
        }
    }

    @Test
    void librdkafkaWritesAndReads() {
        Prerequisite.command("kcat");
        var topic = BrokerUnderTest.unique("kcat");
        var input = String.join(
                "\n", IntStream.range(0, 2_000).mapToObj(i -> "line " + i).toList());

        kcat("-P", "-t", topic).input(input).run().assertSucceeded();

        assertThat(kcat("-C", "-t", topic, "-e", "-q").run().assertSucceeded().lines())
                .containsExactlyElementsOf(input.lines().toList());
    }

    private static ForkedCommand kcat(String... options) {
        var command = new ArrayList<>(List.of(
                "kcat",
                "-m",
                "60",
                "-b",
                setup().broker.bootstrap(),
                "-X",
                "security.protocol=ssl",
                "-X",
                "ssl.ca.location=" + setup().server.certificate(),
                "-X",
                "ssl.certificate.location=" + setup().client.certificate(),
                "-X",
                "ssl.key.location=" + setup().client.key()));
        command.addAll(List.of(options));
        return ForkedCommand.of(command);
    }

    /** The Python client uses OpenSSL. */
    @Test
    void pythonWritesAndReads() {
        Prerequisite.probe("python3-kafka", "/usr/bin/python3", "-c", "import kafka");
        var script = """
                import sys, kafka
                tls = dict(bootstrap_servers=sys.argv[1], security_protocol='SSL', ssl_cafile=sys.argv[2],
                           ssl_certfile=sys.argv[3], ssl_keyfile=sys.argv[4], api_version_auto_timeout_ms=30000)
                producer = kafka.KafkaProducer(**tls)
                for i in range(200):
                    producer.send('python', b'%d' % i)
                producer.flush(30)
                consumer = kafka.KafkaConsumer('python', auto_offset_reset='earliest', consumer_timeout_ms=20000, **tls)
                for i in range(200):
                    assert next(consumer).value == b'%d' % i
                """;
        ForkedCommand.of(
                        "/usr/bin/python3",
                        "-c",
                        script,
                        setup().broker.bootstrap(),
                        setup().server.certificate().toString(),
                        setup().client.certificate().toString(),
                        setup().client.key().toString())
                .run()
                .assertSucceeded();
    }

    @Test
    void reloadsCertificateWithoutRestart() throws IOException, GeneralSecurityException {
        var first = Certificate.of(folder, "first");
        var second = Certificate.of(folder, "second");
        var file = Files.copy(first.pem(), folder.resolve("broker-key-store"));
        var settings =
                Map.of("listener.security.protocol.map", "PLAINTEXT:SSL", "ssl.keystore.location", file.toString());
        try (var broker = StartedBroker.start("certificate-reload", settings)) {
            canListTopics(trustConfig(broker, first));
            Files.copy(second.pem(), file, StandardCopyOption.REPLACE_EXISTING);
            Awaitility.await()
                    .atMost(JavaClients.LIMIT)
                    .ignoreExceptionsInstanceOf(SslAuthenticationException.class)
                    .until(() -> canListTopics(trustConfig(broker, second)));
        }
    }

    /** The cluster's certificate authority issues the certificate. */
    @Test
    void createsCertificateWhenNoneIsConfigured() throws IOException {
        try (var broker =
                StartedBroker.start("issued-certificate", Map.of("listener.security.protocol.map", "PLAINTEXT:SSL"))) {
            var authority = broker.home().resolve("data/meta/ca.pem");
            canListTopics(trustConfig(broker, new Certificate(authority, authority, authority)));
            var permissions = Files.getPosixFilePermissions(broker.home().resolve("data/meta/broker.pem"));
            assertThat(PosixFilePermissions.toString(permissions)).isEqualTo("rw-------");
        }
    }

    /** The broker's log is checked for buffers that were released twice or not at all. */
    @Test
    void consumersMayDisconnectDuringALargeFetch() throws IOException, GeneralSecurityException {
        try (var broker = StartedBroker.start("tls-fetch", Map.of("listener.security.protocol.map", "PLAINTEXT:SSL"))) {
            var authority = broker.home().resolve("data/meta/ca.pem");
            var config = trustConfig(broker, new Certificate(authority, authority, authority));
            try (var producer = new JavaClients(broker.bootstrap()).producer(config)) {
                for (int i = 0; i < 40; i++) {
                    var _ = producer.send(new ProducerRecord<>("large", "x".repeat(500_000)));
                }
            }
            var partition = new FetchRequestData.FetchPartition().setPartitionMaxBytes(Integer.MAX_VALUE);
            var fetch = new FetchRequestData()
                    .setTopics(List.of(
                            new FetchRequestData.FetchTopic().setTopic("large").setPartitions(List.of(partition))));
            var tls = RawConnection.trusting(authority);
            for (int i = 1; i <= 60; i++) {
                try (var connection = new RawConnection(broker.port(), tls)) {
                    connection.sendOnly(ApiKeys.FETCH, (short) 12, fetch);
                    connection.skip(i * 20_000);
                }
            }
        }
    }

    private static boolean canListTopics(Map<String, Object> config) {
        try (var admin = Admin.create(config)) {
            return done(admin.listTopics().names()).isEmpty();
        }
    }
}
