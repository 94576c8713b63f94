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
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Deletes and restores topics in a cluster whose brokers are killed in between. */
class UndeleteIT {
    private static final String ORDERS = "orders";
    private static final int PARTITIONS = 2;

    @Test
    void brokerThatMissedEverythingStillHasItsRecordsAndRunningClientsContinue() throws Exception {
        try (StartedCluster cluster = StartedCluster.start(
                "undelete", 3, Map.of("offsets.topic.num.partitions", "2", "auto.create.topics.enable", "false"))) {
            JavaClients clients = cluster.clients();
            try (var admin = clients.admin();
                    var producer = clients.producer()) {
                ClusterMetadata.awaitThreeVoters(clients);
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
                        .contains("Topic orders is in use", "Nothing was deleted");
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
}
