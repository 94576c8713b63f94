package io.millrace.compat.connect;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.JavaClients;
import io.millrace.compat.MillraceWorker;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's way back to Apache Kafka, with the configuration on that page. */
class ReturnToKafkaIT {
    private static final int RECORDS = 50;

    @Test
    void copiesCommittedRecordsAndThePositionOfAGroup(@TempDir Path directory) throws IOException {
        Map<String, String> small =
                Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");
        try (var millrace = StartedBroker.start("return-source", small);
                var kafka = StartedBroker.startOracle("return-target", small);
                var _ = new MillraceWorker(directory, millrace)) {
            var source = new JavaClients(millrace.bootstrap());
            var target = new JavaClients(kafka.bootstrap());
            var partition = new TopicPartition(source.createTopic("orders", 1), 0);
            List<String> values =
                    IntStream.range(0, RECORDS).mapToObj(Integer::toString).toList();
            write(source, partition, values);

            String page = Files.readString(Checkout.root().resolve("docs/migration.md"));
            String settings = page.substring(page.indexOf("## Return to Kafka")).split("```(properties)?", -1)[1];
            Path file = Files.writeString(
                    directory.resolve("mirror.properties"),
                    settings.replace("MILLRACE:9092", millrace.bootstrap()).replace("KAFKA:9092", kafka.bootstrap()));
            millrace.millrace(
                            "connector",
                            "create",
                            file.toString(),
                            "--set",
                            "name=records",
                            "--set",
                            "connector.class=MirrorSourceConnector")
                    .assertSucceeded();
            millrace.millrace(
                            "connector",
                            "create",
                            file.toString(),
                            "--set",
                            "name=groups",
                            "--set",
                            "connector.class=MirrorCheckpointConnector")
                    .assertSucceeded();

            try (Admin admin = target.admin()) {
                await().atMost(Duration.ofMinutes(3)).ignoreExceptions().untilAsserted(() -> {
                    var copied = target.readCommitted(partition.topic(), 1);
                    assertThat(copied).extracting(ConsumerRecord::value).isEqualTo(values);
                    assertThat(done(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata()))
                            .hasEntrySatisfying(
                                    partition,
                                    at -> assertThat(at.offset())
                                            .isEqualTo(copied.getLast().offset() + 1));
                });
            }
        }
    }

    /** Writes an aborted record before the values, and lets a group read to the end. */
    private static void write(JavaClients source, TopicPartition partition, List<String> values) {
        try (var producer = source.producer(Map.of("transactional.id", "shop"));
                Admin admin = source.admin()) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(partition.topic(), "aborted"));
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            values.forEach(value -> {
                var _ = producer.send(new ProducerRecord<>(partition.topic(), value));
            });
            producer.commitTransaction();
            done(admin.alterConsumerGroupOffsets("billing", Map.of(partition, new OffsetAndMetadata(2 + RECORDS)))
                    .all());
        }
    }
}
