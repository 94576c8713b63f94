package io.millrace.compat.tls;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.crash.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests a cluster whose brokers listen on other addresses than 127.0.0.1, with TLS and without {@code --insecure}. */
@ResourceLock(Network.INTERFACES)
final class TlsClusterIT {
    private static final String TOPIC = "over-tls";
    private static final int SIZE = 3;

    @TempDir
    Path folder = Path.of("");

    private final List<StartedBroker> brokers = new ArrayList<>();
    private final List<Host> hosts = new ArrayList<>();
    private final Map<String, String> settings = new HashMap<>();
    private final Map<String, Object> clientConfig = new HashMap<>();
    private AutoCloseable network = () -> {};

    @BeforeEach
    void createNetworkAndCertificates() throws IOException, GeneralSecurityException {
        Network.prerequisite();
        var hostNetwork = Network.of(SIZE + 1);
        network = hostNetwork;
        hosts.addAll(hostNetwork.hosts());
        var addresses = hosts.stream().map(Host::address).toArray(String[]::new);
        var brokerCertificate = Certificate.of(folder, "broker", addresses);
        var clientCertificate = Certificate.of(folder, "client");
        settings.putAll(Map.of(
                "listener.security.protocol.map",
                "PLAINTEXT:SSL",
                "ssl.client.auth",
                "required",
                "ssl.keystore.location",
                brokerCertificate.pem().toString(),
                "ssl.truststore.location",
                clientCertificate.certificate().toString()));
        clientConfig.putAll(Map.of(
                "security.protocol", "SSL",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", brokerCertificate.certificate().toString(),
                "ssl.keystore.type", "PEM",
                "ssl.keystore.location", clientCertificate.pem().toString()));
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.forEach(StartedBroker::killIfAlive);
        network.close();
    }

    private Map<String, String> joinSettings(Path key) {
        var all = new HashMap<>(settings);
        all.put("--join", brokers.getFirst().bootstrap());
        all.put("join.key.file", key.toString());
        return all;
    }

    private Map<String, Object> clientConfig() {
        clientConfig.put(
                "bootstrap.servers",
                brokers.stream().map(StartedBroker::bootstrap).collect(Collectors.joining(",")));
        return clientConfig;
    }

    @Test
    void survivesRollingRestartAndRejectsBrokerWithWrongClusterKey() throws IOException {
        brokers.add(StartedBroker.start(hosts.getFirst(), "tls-0", settings));
        var key = brokers.getFirst().home().resolve("data/meta/cluster.key");
        while (brokers.size() < SIZE) {
            brokers.add(StartedBroker.start(hosts.get(brokers.size()), "tls-" + brokers.size(), joinSettings(key)));
        }
        try (var admin = Admin.create(clientConfig());
                var producer = new JavaClients("").producer(clientConfig())) {
            done(admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) SIZE)))
                    .all());
            awaitInSync(admin);
            Awaitility.await("all brokers to be voters")
                    .ignoreExceptions()
                    .until(() -> done(admin.describeMetadataQuorum().quorumInfo())
                                    .voters()
                                    .size()
                            == SIZE);
            var wrongKey = Files.writeString(folder.resolve("wrong.key"), "A".repeat(43));
            var rejected = StartedBroker.launch(hosts.getLast(), "rejected", joinSettings(wrongKey));
            for (int i = 0; i < SIZE; i++) {
                write(producer, i);
                brokers.get(i).stop();
                write(producer, SIZE + i);
                brokers.get(i).startAgain();
                awaitInSync(admin);
            }
            Awaitility.await("the rejection").until(() -> rejected.log().contains("another key"));
            rejected.stop();
            assertThat(rejected.log()).doesNotContain("is ready on");
            Awaitility.await()
                    .untilAsserted(() ->
                            assertThat(done(admin.describeCluster().nodes())).hasSize(SIZE));
        }
        try (var consumer = new JavaClients("").consumer(clientConfig())) {
            consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
            assertThat(JavaClients.poll(consumer, 2 * SIZE)).hasSize(2 * SIZE);
        }
        brokers.reversed().forEach(StartedBroker::close);
    }

    private static void write(KafkaProducer<String, String> producer, int number) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, "record " + number));
        producer.flush();
    }

    private static void awaitInSync(Admin admin) {
        Awaitility.await("all replicas in sync")
                .atMost(JavaClients.LIMIT.multipliedBy(2))
                .ignoreExceptions()
                .until(() ->
                        JavaClients.at(done(admin.describeTopics(List.of(TOPIC)).allTopicNames()), TOPIC)
                                        .partitions()
                                        .getFirst()
                                        .isr()
                                        .size()
                                == SIZE);
    }
}
