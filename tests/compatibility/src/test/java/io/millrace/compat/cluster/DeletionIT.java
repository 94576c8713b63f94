package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Deletes records, and deletes and restores topics, in a cluster whose brokers are killed in between. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeletionIT {
    private static final String ORDERS = "orders";
    private static final int PARTITIONS = 2;
    private static final int RECORDS = 100;

    private final StartedCluster cluster = StartedCluster.start(
            "deletion",
            3,
            Map.of(
                    "offsets.topic.num.partitions",
                    "2",
                    "auto.create.topics.enable",
                    "false",
                    "auto.balance.enable",
                    "false"));

    @BeforeEach
    void awaitRestartedBrokers() {
        cluster.awaitAllInSync();
        ClusterMetadata.awaitThreeVoters(cluster.clients());
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void brokerThatMissedEverythingStillHasItsRecordsAndRunningClientsContinue() throws Exception {
        JavaClients clients = cluster.clients();
        try (var admin = clients.admin();
                var producer = clients.producer()) {
            // Only broker 2 has the first topic.
            done(admin.createTopics(List.of(
                            new NewTopic(ORDERS, Map.of(0, List.of(2), 1, List.of(2))),
                            new NewTopic("replicated", Map.of(0, List.of(2, 0, 1)))))
                    .all());
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>(ORDERS, partition, null, "old"))
                        .get();
            }
            producer.send(new ProducerRecord<>("replicated", "before")).get();
            var offset = Map.of(new TopicPartition(ORDERS, 1), new OffsetAndMetadata(1));
            done(admin.alterConsumerGroupOffsets("billing", offset).all());

            StartedBroker first = cluster.broker(0);
            assertThat(inTerminal(first, "n", "topic delete orders")
                            .assertFailed()
                            .out())
                    .contains("Topic orders is in use", "Nothing was changed");
            cluster.broker(2).kill();
            assertThat(inTerminal(first, "y", "topic delete orders replicated")
                            .assertSucceeded()
                            .out())
                    .contains("Deleted topic orders.", "millrace topic undelete");
            run(first, "topic undelete orders --as orders-old");
            cluster.broker(2).startAgain();
            done(admin.createTopics(List.of(new NewTopic(ORDERS, Map.of(0, List.of(2), 1, List.of(2)))))
                    .all());
            producer.send(new ProducerRecord<>(ORDERS, 0, null, "new")).get();

            first.kill();
            run(cluster.broker(1), "topic undelete replicated");
            first.startAgain();
            producer.send(new ProducerRecord<>("replicated", "after")).get();
            cluster.awaitInSync("replicated");

            assertThat(values(clients, "orders-old", PARTITIONS)).containsExactly("old", "old");
            assertThat(values(clients, ORDERS, PARTITIONS)).containsExactly("new");
            assertThat(values(clients, "replicated", 1)).containsExactly("before", "after");
            assertThat(done(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata()))
                    .isEqualTo(Map.of(new TopicPartition("orders-old", 1), new OffsetAndMetadata(1)));
        }
    }

    /** The paused broker leads the topic. If it still did afterwards, it would take records without knowing of the deletion. */
    @Test
    void undeleteWaitsUntilABrokerThatHasMissedTheDeletionIsFenced() {
        try (var admin = cluster.clients().admin()) {
            int controller = done(admin.describeMetadataQuorum().quorumInfo()).leaderId();
            int paused = (controller + 1) % 3;
            done(admin.createTopics(List.of(new NewTopic("paused", Map.of(0, List.of(paused, controller)))))
                    .all());
            cluster.awaitInSync("paused");
            StartedBroker running = cluster.broker(controller);
            cluster.broker(paused).pause();
            try {
                run(running, "topic delete paused --yes");
                run(running, "topic undelete paused");

                assertThat(done(admin.describeTopics(List.of("paused")).allTopicNames())
                                .values())
                        .flatExtracting(TopicDescription::partitions)
                        .singleElement()
                        .matches(partition -> partition.leader().id() == controller);
            } finally {
                cluster.broker(paused).resume();
            }
        }
    }

    private static List<String> values(JavaClients clients, String topic, int partitions) {
        return clients.readAll(topic, partitions).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private static String commandLine(StartedBroker broker, String arguments) {
        String program = Checkout.root().resolve("millrace").toString().replace("'", "'\\''");
        return "'" + program + "' " + arguments + " --timeout 60 --bootstrap " + broker.bootstrap();
    }

    private static void run(StartedBroker broker, String arguments) {
        ForkedCommand.of("sh", "-c", commandLine(broker, arguments)).run().assertSucceeded();
    }

    private static ForkedCommand.Result inTerminal(StartedBroker broker, String answer, String arguments) {
        Prerequisite.command("script");
        return ForkedCommand.of(
                        "script", "--quiet", "--return", "--command", commandLine(broker, arguments), "/dev/null")
                .input(answer + "\n")
                .run();
    }

    /** The leader is killed right after it has acknowledged the deletion (KIP-107). */
    @Test
    void deletedRecordsStayDeletedAfterFailover() throws Exception {
        try (Admin admin = cluster.clients().admin()) {
            TopicPartition partition = new TopicPartition(cluster.createTopic("t", 1, Map.of()), 0);
            for (int round = 1; round <= 2; round++) {
                produce(partition);
                int leader = leader(admin, partition);
                long deleted = (long) RECORDS * round - 1;
                long lowWatermark = JavaClients.done(JavaClients.at(
                                admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(deleted)))
                                        .lowWatermarks(),
                                partition))
                        .lowWatermark();
                cluster.broker(leader).kill();

                assertThat(lowWatermark).isEqualTo(deleted);
                Awaitility.await("a new leader")
                        .atMost(Duration.ofMinutes(2))
                        .until(() -> leader(admin, partition) != leader);
                assertThat(earliestOffset(admin, partition)).isEqualTo(deleted);
                cluster.broker(leader).startAgain();
                cluster.awaitInSync(partition.topic());
            }
        }
    }

    private void produce(TopicPartition partition) {
        try (KafkaProducer<String, String> producer = cluster.clients().producer()) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(partition.topic(), 0, null, "v" + i));
            }
        }
    }

    private static int leader(Admin admin, TopicPartition partition) {
        var leader = JavaClients.at(
                        JavaClients.done(
                                admin.describeTopics(List.of(partition.topic())).allTopicNames()),
                        partition.topic())
                .partitions()
                .getFirst()
                .leader();
        return leader == null ? -1 : leader.id();
    }

    private static long earliestOffset(Admin admin, TopicPartition partition) {
        return JavaClients.done(admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                        .partitionResult(partition))
                .offset();
    }
}
