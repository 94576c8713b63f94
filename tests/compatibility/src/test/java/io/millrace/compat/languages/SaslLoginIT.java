package io.millrace.compat.languages;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SASL authentication of every client library with SCRAM and PLAIN. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SaslLoginIT {
    private static final String USER = "ann";
    private static final String PASSWORD = "pass, word=1";

    private final StartedBroker broker = start(0);

    /** Only for the Java clients. Some others do not reauthenticate, and fail if they take longer than a session. */
    private final StartedBroker withShortSessions = start(1_500);

    private static StartedBroker start(int sessionMs) {
        return StartedBroker.start(
                "sasl",
                Map.of(
                        "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT",
                        "sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512,PLAIN",
                        "listener.name.plaintext.plain.sasl.jaas.config",
                                "org.apache.kafka.common.security.plain.PlainLoginModule required user_dora=\"hers\";",
                        "connections.max.reauth.ms", Integer.toString(sessionMs),
                        "super.users", "User:" + USER + ";User:dora",
                        "group.initial.rebalance.delay.ms", "0"));
    }

    /** Creates the user with the administrator's credentials, which the broker writes to client.properties at its first start. */
    @BeforeAll
    void createUsers() throws IOException {
        createUser(broker);
        createUser(withShortSessions);
    }

    private static void createUser(StartedBroker broker) throws IOException {
        var config = new Properties();
        try (Reader text = Files.newBufferedReader(adminConfig(broker))) {
            config.load(text);
        }
        try (var admin = Admin.create(config)) {
            for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
                var credential =
                        new UserScramCredentialUpsertion(USER, new ScramCredentialInfo(mechanism, 8192), PASSWORD);
                done(admin.alterUserScramCredentials(List.of(credential)).all());
            }
        }
    }

    private static Path adminConfig(StartedBroker broker) {
        return broker.home().resolve("data/client.properties");
    }

    @AfterAll
    void stop() {
        try (broker;
                withShortSessions) {
            assertThat(broker.log() + withShortSessions.log()).doesNotContain(PASSWORD);
        }
    }

    static Map<String, Object> saslConfig(String mechanism, String user, String password) {
        var module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return new HashMap<>(Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                "org.apache.kafka.common.security." + module + " required username=\"" + user + "\" password=\""
                        + password + "\";"));
    }

    /** The producer runs longer than a session, so that it has to reauthenticate (KIP-368). */
    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"})
    void javaClientsAuthenticateAndReauthenticate(String mechanism) {
        var clients = new JavaClients(withShortSessions.bootstrap());
        var topic = BrokerUnderTest.unique("java");
        var config = saslConfig(mechanism, USER, PASSWORD);
        int sent = 0;
        try (var producer = clients.producer(config)) {
            while (reauthentications(producer) < 2) {
                var _ = produce(producer, topic, "record " + sent++);
            }
        }
        config.put("group.id", topic);
        try (var consumer = clients.consumer(config)) {
            consumer.subscribe(List.of(topic));
            assertThat(JavaClients.poll(consumer, sent)).hasSize(sent);
        }
    }

    private static long produce(KafkaProducer<String, String> producer, String topic, String value) {
        try {
            return producer.send(new ProducerRecord<>(topic, value)).get().offset();
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(value, e);
        }
    }

    private static double reauthentications(KafkaProducer<String, String> producer) {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("successful-reauthentication-total"))
                .mapToDouble(metric -> (double) metric.getValue().metricValue())
                .sum();
    }

    @Test
    void userOfKafkasConfigurationLogsIn() {
        var clients = new JavaClients(broker.bootstrap());
        try (var producer = clients.producer(saslConfig("PLAIN", "dora", "hers"))) {
            assertThat(produce(producer, BrokerUnderTest.unique("dora"), "hello"))
                    .isZero();
        }
    }

    @Test
    void wrongPasswordAndUnknownUserGetSameError() {
        var messages = new ArrayList<String>();
        for (var config :
                List.of(saslConfig("SCRAM-SHA-256", USER, "wrong"), saslConfig("SCRAM-SHA-256", "bob", PASSWORD))) {
            config.put("bootstrap.servers", broker.bootstrap());
            try (var admin = Admin.create(config)) {
                assertThatThrownBy(() -> done(admin.listTopics().names()))
                        .isInstanceOfSatisfying(
                                SaslAuthenticationException.class, e -> messages.add(String.valueOf(e.getMessage())));
            }
        }
        assertThat(messages).hasSize(2);
        assertThat(messages.getFirst()).isEqualTo(messages.getLast());
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"})
    void librdkafkaAuthenticates(String mechanism) {
        Prerequisite.command("kcat");
        var topic = BrokerUnderTest.unique("kcat");
        kcat(mechanism, "-P", "-t", topic).input("one\ntwo").run().assertSucceeded();
        assertThat(kcat(mechanism, "-C", "-t", topic, "-e", "-q")
                        .run()
                        .assertSucceeded()
                        .lines())
                .containsExactly("one", "two");
    }

    private ForkedCommand kcat(String mechanism, String... options) {
        var command = new ArrayList<>(List.of("kcat", "-m", "60", "-b", broker.bootstrap()));
        for (var property : List.of(
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=" + mechanism,
                "sasl.username=" + USER,
                "sasl.password=" + PASSWORD)) {
            command.addAll(List.of("-X", property));
        }
        command.addAll(List.of(options));
        return ForkedCommand.of(command);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"})
    void kafkaPythonAuthenticates(String mechanism) {
        Python.requireModules("python3-kafka", "kafka");
        ForkedCommand.of("/usr/bin/python3", "-c", """
                        import sys, kafka
                        address, mechanism, user, password = sys.argv[1:]
                        login = dict(bootstrap_servers=address, security_protocol='SASL_PLAINTEXT', sasl_mechanism=mechanism,
                                     sasl_plain_username=user, sasl_plain_password=password, api_version_auto_timeout_ms=30000)
                        producer = kafka.KafkaProducer(**login)
                        assert producer.send('python', b'hello').get(30).offset >= 0
                        consumer = kafka.KafkaConsumer('python', auto_offset_reset='earliest', consumer_timeout_ms=20000, **login)
                        assert next(consumer).value == b'hello'
                        """, broker.bootstrap(), mechanism, USER, PASSWORD)
                .run()
                .assertSucceeded();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"})
    void kafkaJsAuthenticates(String mechanism) {
        Node.requirePackages(20, 0);
        ForkedCommand.of("node", "--input-type=module", "-e", """
                        import kafkajs from 'kafkajs'
                        const [address, mechanism, username, password] = process.argv.slice(1)
                        const client = new kafkajs.Kafka({
                          brokers: [address], logLevel: 0, connectionTimeout: 30000, sasl: { mechanism: mechanism.toLowerCase(), username, password }
                        })
                        const producer = client.producer()
                        await producer.connect()
                        await producer.send({ topic: 'node', messages: [{ value: 'hello' }] })
                        await producer.disconnect()
                        """, broker.bootstrap(), mechanism, USER, PASSWORD)
                .directory(Node.home())
                .run()
                .assertSucceeded();
    }

    @Test
    void deletedUserIsRejected() {
        var millrace = List.of(
                Checkout.root().resolve("millrace").toString(),
                "user",
                "create",
                "carl",
                "--client-config",
                adminConfig(broker).toString());
        ForkedCommand.of(millrace).input("secret\n").run().assertSucceeded();
        var config = saslConfig("SCRAM-SHA-512", "carl", "secret");
        config.put("bootstrap.servers", broker.bootstrap());
        try (var admin = Admin.create(config)) {
            done(admin.listTopics().names());
            var delete = new ArrayList<>(millrace);
            delete.set(2, "delete");
            ForkedCommand.of(delete).run().assertSucceeded();
            Awaitility.await()
                    .atMost(JavaClients.LIMIT)
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> done(admin.listTopics().names()))
                            .isInstanceOf(SaslAuthenticationException.class));
        }
    }
}
