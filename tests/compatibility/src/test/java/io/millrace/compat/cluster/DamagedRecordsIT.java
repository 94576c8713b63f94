package io.millrace.compat.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Changes bytes in the segments of three running brokers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DamagedRecordsIT {
    private static final List<String> VALUES =
            IntStream.range(0, 10).mapToObj(i -> "amount=" + i + "000").toList();

    /** Answers when the file with the answer exists. */
    private static final String ANSWER_ON_A_TERMINAL = """
        (until cat answer 2>/dev/null | grep .; do sleep 0.1; done) | script --quiet --command '"$MILLRACE" $ARGUMENTS' /dev/null""";

    private StartedCluster cluster;

    @BeforeAll
    void start() {
        cluster = StartedCluster.start("damaged", 3, Map.of("log.verify.interval.ms", "-1"));
        cluster.brokers().forEach(broker -> broker.expectFailures("are damaged"));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void consumersGetEveryRecordWhenEachReplicaIsDamagedElsewhere() throws Exception {
        String topic = filledTopic();
        for (int broker = 0; broker < 3; broker++) {
            damage(broker, topic, 2 * broker + 1);
        }

        await().atMost(JavaClients.LIMIT.multipliedBy(2))
                .untilAsserted(() -> assertThat(
                                millrace("consume", topic, "--until-end").lines())
                        .isEqualTo(VALUES));
        millrace("cluster", "verify", "--topic", topic).assertSucceeded();

        assertThat(cluster.clients().readAll(topic, 1))
                .extracting(ConsumerRecord::value)
                .isEqualTo(VALUES);
        for (int broker = 1; broker < 3; broker++) {
            assertThat(segment(broker, topic)).hasSameBinaryContentAs(segment(0, topic));
        }
        assertThat(millrace("cluster", "changes").out())
                .contains(
                        "leads, because broker",
                        "offsets 3 to 3 were damaged on broker 1, and were repaired from broker");
    }

    @Test
    void backupWaitsForTheRepair(@TempDir Path backups) throws Exception {
        String topic = filledTopic();
        for (int broker = 0; broker < 3; broker++) {
            damage(broker, topic, 2 * broker + 1);
        }

        millrace("backup", backups.resolve("t.backup").toString(), "--topic", topic)
                .assertSucceeded();

        assertThat(backups.resolve("t.backup")).content(ISO_8859_1).contains(VALUES);
    }

    @Test
    void givesUpOnlyWhatNoReplicaHas() throws Exception {
        String topic = filledTopic();
        for (int broker = 0; broker < 3; broker++) {
            damage(broker, topic, 4);
        }
        assertThat(millrace("consume", topic, "--until-end").assertFailed().err())
                .contains("Run 'millrace cluster verify'");
        millrace("cluster", "verify", "--topic", topic).assertFailed();

        cluster.broker(2).stop();
        await().atMost(JavaClients.LIMIT)
                .untilAsserted(() -> assertThat(
                                millrace("topic", "give-up", topic, "--dry-run").out())
                        .contains("also needs --force"));
        assertThat(millrace("topic", "give-up", topic, "--execute")
                        .assertFailed()
                        .err())
                .contains("[2] may have an intact copy", "--force", "still damaged: [0]");
        assertThat(millrace("topic", "give-up", topic, "--execute", "--force")
                        .assertSucceeded()
                        .out())
                .contains("given up");
        cluster.broker(2).startAgain();
        cluster.awaitInSync(topic);
        millrace("cluster", "verify", "--topic", topic).assertSucceeded();

        assertThat(cluster.clients().readAll(topic, 1))
                .extracting(ConsumerRecord::offset)
                .containsExactly(0L, 1L, 2L, 3L, 5L, 6L, 7L, 8L, 9L);
        assertThat(segment(2, topic)).hasSameBinaryContentAs(segment(0, topic));
    }

    @Test
    void keepsASingleBatchBetweenTwoThatNoReplicaHas() throws Exception {
        String topic = filledTopic();
        damage(0, topic, 4);
        for (int broker = 0; broker < 3; broker++) {
            damage(broker, topic, 3);
            damage(broker, topic, 5);
        }
        await().atMost(JavaClients.LIMIT).until(() -> {
            millrace("cluster", "verify", "--topic", topic).assertFailed();
            return !millrace("topic", "give-up", topic, "--dry-run").out().matches("(?s).* 3 +5 +0 .*");
        });

        assertThat(millrace("topic", "give-up", topic, "--yes")
                        .assertSucceeded()
                        .out())
                .containsPattern("3 +3 +0 +given up")
                .containsPattern("5 +5 +0 +given up")
                .doesNotContain("copied");

        millrace("cluster", "verify", "--topic", topic).assertSucceeded();
        assertThat(cluster.clients().readAll(topic, 1))
                .extracting(ConsumerRecord::offset)
                .containsExactly(0L, 1L, 2L, 4L, 6L, 7L, 8L, 9L);
        assertThat(segment(1, topic)).hasSameBinaryContentAs(segment(0, topic));
    }

    @Test
    void givesUpOnlyThePartOfARangeThatAReturnedReplicaLacksToo(@TempDir Path directory) throws Exception {
        Prerequisite.command("script");
        String topic = filledTopic();
        cluster.broker(2).stop();
        damage(2, topic, 4);
        for (int broker = 0; broker < 2; broker++) {
            damage(broker, topic, 4);
            damage(broker, topic, 5);
        }
        millrace("cluster", "verify", "--topic", topic).assertFailed();
        ForkedCommand.Running question = ForkedCommand.of("sh", "-c", ANSWER_ON_A_TERMINAL)
                .environment("MILLRACE", Checkout.root().resolve("millrace").toString())
                .environment(
                        "ARGUMENTS",
                        "topic give-up " + topic + " --timeout 60 --bootstrap "
                                + cluster.broker(0).bootstrap())
                .directory(directory)
                .start();
        String result;
        try {
            await().atMost(JavaClients.LIMIT).until(() -> question.outSoFar().contains("on broker 1: 4 to 5"));
        } finally {
            cluster.broker(2).startAgain();
            Files.writeString(directory.resolve("answer"), "y\n");
            result = question.result(JavaClients.LIMIT).out();
        }

        for (int broker = 0; broker < 2; broker++) {
            assertThat(result)
                    .containsPattern("4 +4 +" + broker + " +given up")
                    .containsPattern("5 +5 +" + broker + " +copied from replica");
        }
        cluster.awaitInSync(topic);
        millrace("cluster", "verify", "--topic", topic).assertSucceeded();
        assertThat(cluster.clients().readAll(topic, 1))
                .extracting(ConsumerRecord::offset)
                .containsExactly(0L, 1L, 2L, 3L, 5L, 6L, 7L, 8L, 9L);
    }

    private String filledTopic() throws Exception {
        String topic = cluster.createTopic("t", 1, Map.of("min.insync.replicas", "3"));
        try (KafkaProducer<String, String> producer = cluster.clients().producer()) {
            for (String value : VALUES) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
        return topic;
    }

    private Path segment(int broker, String topic) {
        return cluster.broker(broker).home().resolve("data/topics/" + topic + "-0/00000000000000000000.log");
    }

    private void damage(int broker, String topic, int offset) throws IOException {
        Path segment = segment(broker, topic);
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(
                    ByteBuffer.wrap(new byte[] {'X'}),
                    Files.readString(segment, ISO_8859_1).indexOf(VALUES.get(offset)));
        }
    }

    private ForkedCommand.Result millrace(String... command) {
        return cluster.broker(0).millrace(command);
    }
}
