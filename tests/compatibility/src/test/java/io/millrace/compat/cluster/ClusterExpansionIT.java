package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Brokers that join get replicas automatically. Commands rebalance the cluster and drain a broker. Millrace only. */
class ClusterExpansionIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int PARTITIONS = 6;
    private static final int RECORDS = 600;

    private static final Map<String, String> SETTINGS =
            Map.of("broker.heartbeat.interval.ms", "300", "auto.balance.enable", "false");

    private final List<StartedBroker> brokers = new ArrayList<>();

    private StartedBroker startBroker() {
        Map<String, String> settings = new TreeMap<>(SETTINGS);
        if (!brokers.isEmpty()) {
            settings.put("join", brokers.getFirst().bootstrap());
        }
        StartedBroker broker = StartedBroker.start("expansion-" + brokers.size(), settings);
        brokers.add(broker);
        return broker;
    }

    @AfterEach
    void stop() {
        brokers.reversed().forEach(StartedBroker::close);
    }

    @Test
    void expandedClusterSurvivesLossOfFirstBrokerAndCanDrainIt() {
        StartedBroker first = startBroker();
        String topic = new JavaClients(first.bootstrap()).createTopic("expanded", PARTITIONS);
        String group = BrokerUnderTest.unique("group");
        produce(first, topic);
        consumeAndCommit(first, topic, group);
        StartedBroker second = startBroker();
        startBroker();
        awaitReplicas(second, topic, 3);
        awaitReplicas(second, "__consumer_offsets", 3);

        ClusterMetadata.awaitThreeVoters(new JavaClients(second.bootstrap()));
        first.kill();
        assertThat(new JavaClients(second.bootstrap()).readAll(topic, PARTITIONS))
                .hasSize(RECORDS);
        assertThat(committedOffsets(second, topic, group)).isEqualTo(RECORDS);
        first.startAgain();
        awaitReplicas(second, "__consumer_offsets", 3);
        awaitReplicas(second, topic, 3);

        StartedBroker fourth = startBroker();
        assertThat(millrace(second, "rebalance")).contains("again with --execute");
        assertThat(millrace(second, "rebalance", "--execute", "--throttle", "100"))
                .contains("Done.");
        assertThat(replicasOn(fourth, 3)).isGreaterThan(30);
        assertThat(millrace(second, "drain", "0")).contains("Broker 0 has no replicas");
        assertThat(replicasOn(second, 0)).isZero();
        first.stop();
        assertThat(new JavaClients(second.bootstrap()).readAll(topic, PARTITIONS))
                .hasSize(RECORDS);
    }

    private static void produce(StartedBroker broker, String topic) {
        try (KafkaProducer<String, String> producer = new JavaClients(broker.bootstrap()).producer()) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, "v" + i));
            }
        }
    }

    private static void consumeAndCommit(StartedBroker broker, String topic, String group) {
        try (var consumer = new JavaClients(broker.bootstrap()).consumer(Map.of("group.id", group))) {
            consumer.subscribe(List.of(topic));
            JavaClients.poll(consumer, RECORDS);
            consumer.commitSync();
        }
    }

    private static long committedOffsets(StartedBroker broker, String topic, String group) {
        try (Admin admin = new JavaClients(broker.bootstrap()).admin()) {
            return done(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()).entrySet().stream()
                    .filter(entry -> entry.getKey().topic().equals(topic))
                    .mapToLong(entry -> entry.getValue().offset())
                    .sum();
        }
    }

    private static void awaitReplicas(StartedBroker broker, String topic, int count) {
        try (Admin admin = new JavaClients(broker.bootstrap()).admin()) {
            Awaitility.await(count + " replicas of " + topic)
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(100))
                    .untilAsserted(() -> assertThat(partitions(admin, topic))
                            .allSatisfy(partition -> assertThat(partition.isr()).hasSize(count)));
        }
    }

    private static List<TopicPartitionInfo> partitions(Admin admin, String topic) {
        return JavaClients.at(done(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                .partitions();
    }

    private long replicasOn(StartedBroker broker, int id) {
        ClusterMetadata.awaitApplied(brokers);
        try (Admin admin = new JavaClients(broker.bootstrap()).admin()) {
            return Stream.concat(
                            partitions(admin, "__consumer_offsets").stream(),
                            done(admin.listTopics().names()).stream().flatMap(name -> partitions(admin, name).stream()))
                    .flatMap(partition -> partition.replicas().stream())
                    .map(Node::id)
                    .filter(replica -> replica == id)
                    .count();
        }
    }

    private String millrace(StartedBroker broker, String... command) {
        ClusterMetadata.awaitApplied(brokers);
        List<String> all =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString(), "cluster"));
        all.addAll(List.of(command));
        all.addAll(List.of("--timeout", "60", "--bootstrap", broker.bootstrap()));
        return ForkedCommand.of(all).run().assertSucceeded().out();
    }
}
