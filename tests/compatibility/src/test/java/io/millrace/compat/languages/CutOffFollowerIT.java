package io.millrace.compat.languages;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.crash.Network;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client, librdkafka and KafkaJS read from the follower in their rack, and leave it when it cannot reach its leader. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@ResourceLock(Network.INTERFACES)
final class CutOffFollowerIT {
    private static final String TOPIC = "orders";
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final String RACK = "rack" + FOLLOWER;
    private static final int METRICS_PORT = 9404;
    private static final Duration SESSION = Duration.ofSeconds(45);

    /** Shorter than the five minutes after which the clients ask the leader by themselves. */
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final List<String> readByJava = new ArrayList<>();

    @BeforeAll
    static void requireClients() {
        Network.prerequisite();
        Python.requireModules("python3-confluent-kafka", "confluent_kafka");
        Node.requirePackages(20, 0);
    }

    /** A follower that has lost all brokers also closes the connections of its clients, and is no longer in the metadata. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumersLeaveAFollowerThatHasLostItsLeader(boolean losesAllBrokers) throws IOException {
        try (Network network = Network.of(3)) {
            var cluster = StartedCluster.start("racks", network.hosts().subList(0, 1), settings(network, 0));
            try {
                for (int id : List.of(LEADER, FOLLOWER)) {
                    cluster.addBroker("racks", network.hosts().get(id), settings(network, id));
                }
                ClusterMetadata.awaitThreeVoters(cluster.clients());
                try (var admin = cluster.clients().admin()) {
                    done(admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(LEADER, FOLLOWER, 0)))))
                            .all());
                }
                cluster.awaitInSync(TOPIC);
                readAcrossTheCut(network, cluster, losesAllBrokers ? List.of(LEADER, 0) : List.of(LEADER));
            } finally {
                cluster.killIfAlive();
            }
        }
    }

    private static Map<String, String> settings(Network network, int id) {
        return Map.of(
                "broker.rack", "rack" + id,
                "metrics.listen", metricsAddress(network, id),
                "auto.balance.enable", "false",
                "offsets.topic.num.partitions", "1",
                "group.initial.rebalance.delay.ms", "0");
    }

    private static String metricsAddress(Network network, int id) {
        return network.hosts().get(id).address() + ":" + METRICS_PORT;
    }

    private void readAcrossTheCut(Network network, StartedCluster cluster, List<Integer> lost) throws IOException {
        String bootstrap = cluster.broker(0).bootstrap();
        try (var librdkafka = Python.driver("confluent", bootstrap).memberInRack(RACK, "librdkafka", TOPIC, SESSION);
                var kafkaJs = Node.driver("kafkajs", bootstrap).memberInRack(RACK, "kafkajs", TOPIC, SESSION);
                var java = cluster.clients().consumer(Map.of("client.rack", RACK, "auto.offset.reset", "earliest"))) {
            java.assign(List.of(new TopicPartition(TOPIC, 0)));
            List<Driver.Member> members = List.of(librdkafka, kafkaJs);
            writeAndRead(cluster, "first", java, members);
            long bytesBefore = bytesFromLeader(network);
            writeAndRead(cluster, "from the follower", java, members);
            assertThat(bytesFromLeader(network)).isEqualTo(bytesBefore);

            for (int broker : lost) {
                network.disconnect(broker, FOLLOWER);
                network.disconnect(FOLLOWER, broker);
            }

            writeAndRead(cluster, "from the leader", java, members);
            assertThat(bytesFromLeader(network)).isGreaterThan(bytesBefore);

            for (int broker : lost) {
                network.connect(broker, FOLLOWER);
                network.connect(FOLLOWER, broker);
            }
            cluster.awaitInSync(TOPIC);
            // The fetch that brings the first record may have begun before the follower was back.
            writeAndRead(cluster, "after the return", java, members);
            writeAndRead(cluster, "last", java, members);
        }
    }

    private void writeAndRead(
            StartedCluster cluster, String value, KafkaConsumer<String, String> java, List<Driver.Member> members) {
        try (var producer = cluster.clients().producer()) {
            assertThat(producer.send(new ProducerRecord<>(TOPIC, value))).succeedsWithin(LIMIT);
        }
        await().atMost(LIMIT).pollInSameThread().untilAsserted(() -> {
            java.poll(Duration.ofMillis(200)).forEach(record -> readByJava.add(record.value()));
            assertThat(readByJava).contains(value);
            members.forEach(member -> assertThat(member.values("received"))
                    .as(member::recentErrors)
                    .contains(value));
        });
    }

    /** The bytes that the leader has sent to consumers in other racks. */
    private static long bytesFromLeader(Network network) throws IOException {
        URI metrics = URI.create("http://" + metricsAddress(network, LEADER) + "/metrics");
        try (InputStream page = metrics.toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("millrace_topic_cross_rack_bytes_total"))
                    .filter(line -> line.contains(TOPIC) && line.contains("fetch"))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }
}
