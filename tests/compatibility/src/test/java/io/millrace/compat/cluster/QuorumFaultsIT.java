package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults of one broker or one rack that must not take the metadata quorum with them. */
class QuorumFaultsIT {
    private static final int PARTITIONS = 4;

    private final List<AdvertisedPort> ports = new ArrayList<>();

    @AfterEach
    void closePorts() throws IOException {
        for (AdvertisedPort port : ports) {
            port.close();
        }
    }

    @Test
    void acceptsRecordsAfterTheLossOfTheRackWhoseBrokersJoinedFirst() throws Exception {
        try (StartedCluster cluster = StartedCluster.start("rack-a", 2, Map.of("broker.rack", "a"))) {
            cluster.addBroker("rack-b", Map.of("broker.rack", "b"));
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            assertThat(doctor(cluster)).contains("Without rack a, 1 of 3 voters are left");

            cluster.addBroker("rack-c", Map.of("broker.rack", "c"));
            try (Admin admin = cluster.clients().admin()) {
                await("one voter in each rack")
                        .atMost(Duration.ofMinutes(2))
                        .ignoreExceptions()
                        .until(() -> voters(admin), voters -> voters.size() == 3 && voters.containsAll(List.of(2, 3)));
            }
            String topic = cluster.clients().createTopic("t", PARTITIONS);
            cluster.awaitInSync(topic);
            assertThat(doctor(cluster)).contains("Without any one of the racks a, b, c, a majority");
            produceToAll(cluster.clients(), topic, "before");

            cluster.broker(0).kill();
            cluster.broker(1).kill();

            produceToAll(cluster.clients(), topic, "after");
            assertBothRoundsAreStored(cluster.clients(), topic);
        }
    }

    @ParameterizedTest(name = "silent: {0}")
    @ValueSource(booleans = {false, true})
    void acceptsRecordsWhenNobodyCanConnectToTheController(boolean silent) throws Exception {
        List<StartedBroker> brokers = new ArrayList<>();
        try {
            for (int id = 0; id < 3; id++) {
                startBehindPort(brokers);
            }
            JavaClients all = new JavaClients(addresses(-1));
            ClusterMetadata.awaitThreeVoters(all);
            String topic = all.createTopic("t", PARTITIONS);
            produceToAll(all, topic, "before");
            int controller;
            try (Admin admin = all.admin()) {
                controller = done(admin.describeMetadataQuorum().quorumInfo()).leaderId();
            }

            if (silent) {
                ports.get(controller).fallSilent();
            } else {
                ports.get(controller).close();
            }

            JavaClients others = new JavaClients(addresses(controller));
            try (Admin admin = others.admin()) {
                await("the other brokers to fence broker " + controller)
                        .atMost(Duration.ofMinutes(2))
                        .ignoreExceptions()
                        .until(() -> done(admin.describeCluster().nodes()).stream()
                                .noneMatch(node -> node.id() == controller));
            }
            produceToAll(others, topic, "after");
            assertBothRoundsAreStored(others, topic);
        } finally {
            brokers.forEach(StartedBroker::killIfAlive);
        }
    }

    private void startBehindPort(List<StartedBroker> brokers) {
        AdvertisedPort port = new AdvertisedPort();
        ports.add(port);
        Map<String, String> settings = new HashMap<>(Map.of("advertised.listeners", "PLAINTEXT://" + port.address()));
        if (!brokers.isEmpty()) {
            settings.put("join", ports.getFirst().address());
        }
        StartedBroker broker = StartedBroker.launch("behind-port-" + brokers.size(), settings);
        brokers.add(broker);
        port.passOnTo(broker.port());
        broker.awaitReady();
    }

    private String addresses(int exceptId) {
        return ports.stream()
                .filter(port -> ports.indexOf(port) != exceptId)
                .map(AdvertisedPort::address)
                .collect(Collectors.joining(","));
    }

    private static List<Integer> voters(Admin admin) {
        return done(admin.describeMetadataQuorum().quorumInfo()).voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .toList();
    }

    private static String doctor(StartedCluster cluster) {
        return cluster.broker(0).millrace("doctor", "--production").out().replaceAll("\\s+", " ");
    }

    private static void produceToAll(JavaClients clients, String topic, String value)
            throws ExecutionException, InterruptedException {
        try (KafkaProducer<String, String> producer = clients.producer()) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>(topic, partition, null, value))
                        .get();
            }
        }
    }

    private static void assertBothRoundsAreStored(JavaClients clients, String topic) {
        assertThat(clients.readAll(topic, PARTITIONS).stream()
                        .collect(Collectors.groupingBy(ConsumerRecord::value, Collectors.counting())))
                .isEqualTo(Map.of("before", (long) PARTITIONS, "after", (long) PARTITIONS));
    }
}
