package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands for consumer groups and share groups, with a broker whose topic has the records r0 to r4. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class GroupCommandsTest {
    private BrokerServer broker;
    private String bootstrap = "";

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = InProcessCommands.broker(data, Map.of());
        bootstrap = InProcessCommands.address(broker);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("jobs", "r" + i)).get();
            }
        }
    }

    @AfterAll
    void close() {
        broker.close();
    }

    private String run(int exitCode, String command) {
        return InProcessCommands.of(broker).run(exitCode, command);
    }

    private String run(String command) {
        return run(ExitCode.DONE, command);
    }

    @Test
    void shareGroupGetsReleasedRecordsAgainButNotAcceptedAndRejectedOnes() {
        assertThat(run("consume jobs --share workers --count 2")).isEqualTo("r0\nr1\n");
        assertThat(run("consume jobs --share workers --reject --count 1")).isEqualTo("r2\n");
        assertThat(run("consume jobs --share workers --release --count 1")).isEqualTo("r3\n");
        assertThat(run("consume jobs --share workers --accept --count 2")).isEqualTo("r3\nr4\n");

        assertThat(run("group reset workers --from -2 --dry-run"))
                .startsWith("Nothing has changed.")
                .containsPattern("jobs +0 +3 +5\n");
        assertThat(run("group reset workers --from 1")).containsPattern("jobs +0 +1 +5\n");
        assertThat(run("consume jobs --share workers --count 1")).isEqualTo("r1\n");
    }

    @Test
    void describesLockedDeliveredAndWaitingRecordsOfAShareGroup() {
        run("consume jobs --share crew --release --count 1");
        Map<String, Object> config =
                Map.of("bootstrap.servers", bootstrap, "group.id", "crew", "share.acknowledgement.mode", "explicit");
        try (var member = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("jobs"));
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            while (records.isEmpty()) {
                member.poll(Duration.ofSeconds(60)).forEach(records::add);
            }
            member.acknowledge(records.get(2));
            member.acknowledge(records.get(4));
            member.commitSync();

            assertThat(run("group describe crew --json")).contains("\"locked\":3,\"delivered\":2,\"waiting\":0");
        }

        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(run("group describe crew"))
                        .containsPattern("LOCKED +DELIVERED +WAITING\njobs +0 +0 +3 +0 +0 +2 +3\n"));
    }

    @Test
    void consumerGroupContinuesWhereItWasReset() {
        assertThat(run("consume jobs --group readers --until-end").lines()).hasSize(5);
        assertThat(run("group reset readers --from 3 --json"))
                .isEqualTo("{\"group\":\"readers\",\"reset\":true,\"partitions\":"
                        + "[{\"topic\":\"jobs\",\"partition\":0,\"offset\":3,\"previous\":5}]}\n");
        assertThat(run("consume jobs --group readers --until-end")).isEqualTo("r3\nr4\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void consumeLeavesAPositionInPartitionsWithoutRecords(String protocol) throws Exception {
        String topic = "quiet-" + protocol;
        String consume = "consume " + topic + " -X group.protocol=" + protocol + " --until-end --group " + topic;
        run("topic create " + topic + " --partitions 3");
        send(topic, 0, "early");
        assertThat(run(consume + "-all")).isEqualTo("early\n");
        assertThat(run(consume + "-new --from end")).isEmpty();

        send(topic, 1, "late-1");
        send(topic, 2, "late-2");

        assertThat(run("group lag")).containsPattern(topic + "-all +" + topic + " +2 ");
        assertThat(run(consume + "-new --from end").lines()).containsExactlyInAnyOrder("late-1", "late-2");
    }

    @Test
    void consumeCommitsNoRecordThatItHasFetchedButNotPrinted() throws Exception {
        run("topic create counted --partitions 3");
        for (int partition = 0; partition < 3; partition++) {
            send("counted", partition, "p" + partition);
        }

        String first = run("consume counted --group counter --count 1");
        String rest = run("consume counted --group counter --until-end");

        assertThat((first + rest).lines()).containsExactlyInAnyOrder("p0", "p1", "p2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void deletesTheOffsetsInATopicThatARunningGroupHasLeft(String protocol) throws Exception {
        String group = "movers-" + protocol;
        String old = "old-" + protocol;
        send(old, 0, "a");
        run("group reset " + group + " --create --from 1 --topic jobs," + old);
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                group,
                "group.protocol",
                protocol,
                "enable.auto.commit",
                false);
        try (var member = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("jobs"));
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> !member.poll(Duration.ofMillis(50)).isEmpty());
            InProcessCommands.eventually(
                    () -> assertThat(run("group describe " + group)).contains("No member reads " + old + '.'));

            assertThat(run(ExitCode.FAILED, "group delete " + group + " --topic jobs"))
                    .contains("still subscribe to topic jobs");
            assertThat(run(ExitCode.FAILED, "group reset " + group + " --from end"))
                    .contains("has active members");
            run(ExitCode.NOT_FOUND, "group delete " + group + " --topic=");
            assertThat(run("group delete " + group + " --dry-run --topic " + old))
                    .containsPattern(old + "-0 at offset 1\n")
                    .doesNotContain("jobs");
            run("group delete " + group + " --topic " + old);

            assertThat(run("group describe " + group))
                    .containsPattern("jobs +0 +1 ")
                    .doesNotContain(old);
        }
    }

    @Test
    void deletesTheOffsetsOfAShareGroupInOneTopic() throws Exception {
        send("chores", 0, "a");
        run("consume chores --share helpers --count 1");
        run("consume jobs --share helpers --count 1");

        run("group delete helpers --topic chores");

        assertThat(run("group describe helpers")).contains("jobs").doesNotContain("chores");
    }

    private void send(String topic, int partition, String value) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, partition, null, value)).get();
        }
    }

    @Test
    void explainsInvalidOptions() {
        assertThat(run(ExitCode.USAGE, "consume jobs --reject")).contains("add --share GROUP");
        assertThat(run(ExitCode.USAGE, "consume jobs --share w --accept --release"))
                .contains("only one of");
        assertThat(run(ExitCode.USAGE, "consume jobs --share w --from 3")).contains("millrace group reset");
        assertThat(run(ExitCode.NOT_FOUND, "consume none --share w")).contains("Topic 'none' does not exist");
        assertThat(run(ExitCode.NOT_FOUND, "group reset none --from end")).contains("Group 'none' does not exist");
    }
}
