package io.millrace.compat.languages;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.token.IdentityProvider;
import io.millrace.compat.token.TokenLogin;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Clients in Java, Python and Node log in with every mechanism, write where an ACL allows it, and get Kafka's error elsewhere. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PermissionErrorsIT {
    private static final List<String> MECHANISMS = List.of("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN", "OAUTHBEARER");
    private static final String PASSWORD = "secret";

    private static final String PYTHON = """
        import sys, time, confluent_kafka
        address, password, token, *mechanisms = sys.argv[1:]
        for mechanism in mechanisms:
            config = {'bootstrap.servers': address, 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': mechanism}
            if mechanism == 'OAUTHBEARER':
                config.update({'oauth_cb': lambda _: (token, time.time() + 300), 'sasl.oauthbearer.config': 'ann'})
            else:
                config.update({'sasl.username': 'ann', 'sasl.password': password})
            producer = confluent_kafka.Producer(config)
            for topic in 'allowed', 'denied':
                producer.produce(topic, b'hello', partition=0,
                                 on_delivery=lambda error, _: print(mechanism, topic, error.name() if error else 'NONE'))
                producer.flush(60)
        """;

    private static final String NODE = """
        import kafkajs from 'kafkajs'
        const [address, password, token, ...mechanisms] = process.argv.slice(1)
        const oauthBearerProvider = async () => ({ value: token })
        for (const mechanism of mechanisms) {
          const sasl = { mechanism: mechanism.toLowerCase(), username: 'ann', password, oauthBearerProvider }
          const limits = { connectionTimeout: 60000, authenticationTimeout: 60000 }
          const producer = new kafkajs.Kafka({ brokers: [address], logLevel: 0, sasl, ...limits }).producer()
          await producer.connect()
          for (const topic of ['allowed', 'denied']) {
            const sent = producer.send({ topic, messages: [{ value: 'hello' }] })
            console.log(mechanism, topic, await sent.then(() => 'NONE', error => error.type))
          }
          await producer.disconnect()
        }
        """;

    private final IdentityProvider provider = new IdentityProvider();
    private final StartedBroker broker = StartedBroker.start(
            "permissions",
            Map.ofEntries(
                    Map.entry("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT"),
                    Map.entry("sasl.enabled.mechanisms", String.join(",", MECHANISMS)),
                    Map.entry("sasl.oauthbearer.jwks.endpoint.url", provider.keysUrl()),
                    Map.entry("sasl.oauthbearer.expected.audience", IdentityProvider.AUDIENCE),
                    Map.entry("sasl.oauthbearer.user.prefix", ""),
                    Map.entry("sasl.oauthbearer.expected.issuer", IdentityProvider.ISSUER),
                    Map.entry("sasl.oauthbearer.sub.claim.name", "name")));

    @BeforeAll
    void createUserTopicsAndAcls() throws IOException {
        try (var admin = Admin.create(
                Utils.loadProps(broker.home().resolve("data/client.properties").toString()))) {
            done(admin.createAcls(List.of(acl("allowed", AclOperation.WRITE), acl("denied", AclOperation.READ)))
                    .all());
            for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
                var credential = new ScramCredentialInfo(mechanism, 4096);
                done(admin.alterUserScramCredentials(
                                List.of(new UserScramCredentialUpsertion("ann", credential, PASSWORD)))
                        .all());
            }
            for (String topic : List.of("allowed", "denied")) {
                done(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                        .all());
                JavaClients.awaitLeaders(admin, topic, 1);
            }
        }
    }

    private static AclBinding acl(String topic, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:ann", "*", operation, AclPermissionType.ALLOW));
    }

    @AfterAll
    void stop() {
        try (provider) {
            broker.close();
        }
    }

    @Test
    void javaClientWritesOnlyWhereItMay() throws Exception {
        for (String mechanism : MECHANISMS) {
            Map<String, Object> login = mechanism.equals("OAUTHBEARER")
                    ? TokenLogin.config("permissions", () -> provider.token("ann"))
                    : SaslLoginIT.saslConfig(mechanism, "ann", PASSWORD);
            try (var producer = new JavaClients(broker.bootstrap()).producer(login)) {
                assertThat(producer.send(new ProducerRecord<>("allowed", "hello"))
                                .get()
                                .offset())
                        .isNotNegative();
                assertThatThrownBy(producer.send(new ProducerRecord<>("denied", "hello"))::get)
                        .as(mechanism)
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
            }
        }
    }

    @Test
    void pythonClientWritesOnlyWhereItMay() {
        Python.requireModules("python3-confluent-kafka", "confluent_kafka");
        assertResults(client("/usr/bin/python3", "-c", PYTHON));
    }

    @Test
    void nodeClientWritesOnlyWhereItMay() {
        Node.requirePackages(20, 0);
        assertResults(client("node", "--input-type=module", "-e", NODE).directory(Node.home()));
    }

    private ForkedCommand client(String... program) {
        var command = new ArrayList<>(List.of(program));
        command.addAll(List.of(broker.bootstrap(), PASSWORD, provider.token("ann")));
        command.addAll(MECHANISMS);
        return ForkedCommand.of(command).timeout(Duration.ofMinutes(2));
    }

    private static void assertResults(ForkedCommand client) {
        assertThat(client.run().assertSucceeded().lines())
                .isEqualTo(MECHANISMS.stream()
                        .flatMap(mechanism -> Stream.of(
                                mechanism + " allowed NONE", mechanism + " denied TOPIC_AUTHORIZATION_FAILED"))
                        .toList());
    }
}
