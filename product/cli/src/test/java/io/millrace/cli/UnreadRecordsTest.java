package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the lag that the commands show. Each of two brokers leads two partitions, so that both local and remote logs are read. */
@Timeout(300)
@Tag("system")
class UnreadRecordsTest {
    private static final List<TopicPartition> PARTITIONS = IntStream.range(0, 4)
            .mapToObj(index -> new TopicPartition("t", index))
            .toList();

    @Test
    void markersAndAbortedAndDeletedRecordsAreNoLag(@TempDir Path data) throws Exception {
        try (var first = InProcessCommands.broker(data.resolve("a"), Map.of());
                var second =
                        InProcessCommands.broker(data.resolve("b"), Map.of("join", InProcessCommands.address(first)))) {
            Map<String, Object> config = Map.of(
                    "bootstrap.servers",
                    InProcessCommands.address(first),
                    "transactional.id",
                    "shop",
                    "transaction.timeout.ms",
                    600_000);
            var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
            try (Admin admin = Admin.create(config)) {
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> admin.describeCluster().nodes().get().size() == 2);
                List<Integer> here = List.of(first.brokerId());
                List<Integer> there = List.of(second.brokerId());
                admin.createTopics(List.of(new NewTopic("t", Map.of(0, here, 1, here, 2, there, 3, there))))
                        .all()
                        .get();
                check(InProcessCommands.of(first), admin, producer);
            } finally {
                producer.close(Duration.ZERO);
            }
        }
    }

    @Test
    void describesAGroupWithAPartitionWithoutLeader(@TempDir Path data) throws Exception {
        try (var first = InProcessCommands.broker(
                        data.resolve("a"),
                        Map.of("offsets.topic.num.partitions", "1", "offsets.topic.replication.factor", "1"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", InProcessCommands.address(first)))) {
            InProcessCommands commands = InProcessCommands.of(first);
            commands.run("topic create t --partitions 1");
            admin.alterConsumerGroupOffsets("g", Map.of(PARTITIONS.getFirst(), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            Map<String, String> join = Map.of("join", InProcessCommands.address(first));
            try (var _ = InProcessCommands.broker(data.resolve("b"), join)) {
                try (var third = InProcessCommands.broker(data.resolve("c"), join)) {
                    await().atMost(Duration.ofSeconds(60))
                            .ignoreExceptions()
                            .until(() -> admin.describeMetadataQuorum()
                                            .quorumInfo()
                                            .get()
                                            .voters()
                                            .size()
                                    == 3);
                    admin.createTopics(List.of(new NewTopic("u", Map.of(0, List.of(third.brokerId())))))
                            .all()
                            .get();
                    await().atMost(Duration.ofSeconds(60))
                            .ignoreExceptions()
                            .untilAsserted(() -> admin.alterConsumerGroupOffsets(
                                            "g", Map.of(new TopicPartition("u", 0), new OffsetAndMetadata(0)))
                                    .all()
                                    .get());
                }
                await().atMost(Duration.ofSeconds(60))
                        .ignoreExceptions()
                        .until(() -> admin.describeCluster().nodes().get().size() == 2);

                await().atMost(Duration.ofSeconds(150))
                        .untilAsserted(() -> assertThat(commands.run("group describe g"))
                                .contains("without a leader: [u-0]")
                                .containsPattern("t +0 +0 +0 +0 ")
                                .containsPattern("u +0 +0 +- +- "));
            }
        }
    }

    private static void check(InProcessCommands commands, Admin admin, KafkaProducer<String, String> producer)
            throws Exception {
        String doctor = "doctor --group flink --observe 1";
        producer.initTransactions();
        write(producer, Duration.ZERO);
        producer.commitTransaction();
        admin.alterConsumerGroupOffsets("flink", inAll(new OffsetAndMetadata(1)))
                .all()
                .get();
        assertLag(commands, 2, 0);

        write(producer, Duration.ofHours(5));
        assertLag(commands, 3, 1);
        eventually(() -> assertThat(commands.run("group lag")).containsPattern("flink +t +4 +5 h"));
        eventually(() -> assertThat(commands.run(doctor)).contains("unread records and no new commit"));
        producer.abortTransaction();
        assertLag(commands, 4, 0);
        eventually(() -> assertThat(commands.run(doctor))
                .contains("has read all records")
                .doesNotContain("deleted"));

        write(producer, Duration.ZERO);
        producer.commitTransaction();
        assertLag(commands, 6, 2);
        eventually(() -> assertThat(commands.run(doctor)).contains("without joining", "less than 10 min old"));

        admin.deleteRecords(inAll(RecordsToDelete.beforeOffset(6))).all().get();
        assertLag(commands, 6, 0);
    }

    private static <T> Map<TopicPartition, T> inAll(T value) {
        return PARTITIONS.stream().collect(Collectors.toMap(partition -> partition, _ -> value));
    }

    private static void write(KafkaProducer<String, String> producer, Duration age) throws Exception {
        producer.beginTransaction();
        for (TopicPartition partition : PARTITIONS) {
            producer.send(new ProducerRecord<>(
                            "t", partition.partition(), System.currentTimeMillis() - age.toMillis(), "k", "v"))
                    .get();
        }
    }

    private static void assertLag(InProcessCommands commands, long end, long lag) {
        for (String command : List.of("group lag flink", "group describe flink")) {
            eventually(() -> assertThat(commands.run(command).lines().filter(line -> line.startsWith("t ")))
                    .hasSameSizeAs(PARTITIONS)
                    .allMatch(line -> line.matches("t +\\d +1 +" + end + " +" + lag + " .*")));
        }
    }
}
