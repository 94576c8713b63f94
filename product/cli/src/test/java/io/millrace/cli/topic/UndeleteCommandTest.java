package io.millrace.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.migration.LocalCluster;
import io.millrace.cli.report.AdminChangeFacts;
import io.millrace.client.ClusterAdmin;
import io.millrace.insight.change.TopicHarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deletes and restores topics of a broker in this process. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class UndeleteCommandTest {
    private Path data;
    private LocalCluster cluster;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        data = directory;
        open(Map.of());
    }

    private void open(Map<String, String> settings) throws IOException {
        cluster = new LocalCluster(data, settings);
        admin = new ClusterAdmin(Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    @AfterAll
    void stop() {
        admin.close();
        cluster.close();
    }

    private void restart(Map<String, String> settings) throws IOException {
        stop();
        open(settings);
    }

    private void create(String topic, String... values) throws Exception {
        cluster.run("topic create " + topic);
        cluster.produce(topic, values);
    }

    private String delete(String topic) throws Exception {
        String id = admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .topicId()
                .toString();
        admin.deleteTopics(List.of(topic)).all().get();
        return id;
    }

    private void commit(String group, String topic, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private Map<String, Long> offsets(String group) throws Exception {
        return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().entrySet().stream()
                .collect(Collectors.toMap(
                        entry -> entry.getKey().topic(),
                        entry -> entry.getValue().offset()));
    }

    private boolean hasFiles(String topicId) throws IOException {
        try (Stream<Path> logs = Files.list(data.resolve("topics"))) {
            return logs.anyMatch(log -> log.toString().contains(topicId));
        }
    }

    @Test
    void restoresRecordsConfigurationAndOffsetsAfterARestart() throws Exception {
        cluster.run("topic create orders --config retention.ms=123456789");
        cluster.produce("orders", "a", "b");
        commit("billing", "orders", 1);

        assertThat(cluster.run("topic delete orders"))
                .contains("Deleted topic orders.", "millrace topic undelete orders");
        assertThat(admin.listTopics().names().get()).doesNotContain("orders");
        assertThat(offsets("billing")).isEmpty();
        assertThat(admin.describeLogDirs(List.of(0)).allDescriptions().get().toString())
                .doesNotContain("orders", "deleted");
        restart(Map.of());
        assertThat(cluster.run("topic deleted orders --json"))
                .containsPattern("\"remainingMs\":3\\d{6},\"sizeBytes\":[1-9]");

        cluster.run("topic undelete orders");

        cluster.produce("orders", "c");
        assertThat(cluster.read("orders")).containsExactly("0:a", "1:b", "2:c");
        assertThat(offsets("billing")).isEqualTo(Map.of("orders", 1L));
        assertThat(cluster.run("topic describe orders")).contains("123456789");
        assertThat(cluster.run("cluster changes")).contains("undeleted");
        cluster.run(ExitCode.NOT_FOUND, "topic undelete orders");
    }

    @Test
    void restoresAnyOfSeveralTopicsBesideANewOneOfTheirName() throws Exception {
        create("reused", "first", "first");
        commit("readers", "reused", 2);
        String first = delete("reused");
        create("reused", "second");
        delete("reused");
        create("reused", "third");
        commit("readers", "reused", 1);

        assertThat(cluster.run(ExitCode.FAILED, "topic undelete reused")).contains("--as");
        cluster.run("topic undelete reused --as latest");
        cluster.run("topic undelete reused --as earliest --id=" + first);

        assertThat(cluster.read("reused")).containsExactly("0:third");
        assertThat(cluster.read("latest")).containsExactly("0:second");
        assertThat(cluster.read("earliest")).containsExactly("0:first", "1:first");
        assertThat(offsets("readers")).isEqualTo(Map.of("reused", 1L, "earliest", 2L));
    }

    @Test
    void nowFreesTheExistingTopicOrElseTheDeletedOnes() throws Exception {
        create("secret", "old");
        String old = delete("secret");
        create("secret", "new");

        cluster.run("topic delete secret --now");
        assertThat(cluster.run("topic deleted secret --json").lines())
                .singleElement()
                .asString()
                .contains(old);
        await().until(() -> hasFiles(old));

        assertThat(cluster.run(ExitCode.NOT_FOUND, "topic delete secret --now")).contains("--now --id=" + old);
        assertThat(cluster.run("topic delete secret --now --if-exists --json")).contains("\"deleted\":false");
        assertThat(cluster.run("topic deleted secret")).contains(old);

        cluster.run("topic delete secret --now --id=" + old);
        await().until(() -> !hasFiles(old));
        cluster.run(ExitCode.NOT_FOUND, "topic undelete secret");
        cluster.run(ExitCode.NOT_FOUND, "topic delete secret --now");
        cluster.run("topic delete secret --now --if-exists");
    }

    @Test
    void refusesToRestoreOnlyExpiredRecordsUntilTheRetentionIsChosen() throws Exception {
        create("brief", "a");
        cluster.run("config set --topic brief retention.ms=1");
        delete("brief");

        assertThat(cluster.run(ExitCode.FAILED, "topic undelete brief"))
                .contains("retention.ms=1", "--retention-ms=-1");
        cluster.run(ExitCode.FAILED, "topic undelete brief --retention-ms=0");
        cluster.run("topic undelete brief --retention-ms=-1");

        assertThat(cluster.run("config list --topic brief")).containsPattern("retention.ms\\W+-1");
        assertThat(cluster.read("brief")).containsExactly("0:a");
    }

    @Test
    void idFreesOnlyThatDeletedTopic() throws Exception {
        create("chosen", "first");
        String first = delete("chosen");
        create("chosen", "second");
        String second = delete("chosen");
        create("chosen", "third");
        create("unrelated");
        String unrelated = delete("unrelated");
        await().until(() -> hasFiles(first));

        cluster.run(ExitCode.USAGE, "topic delete chosen --id=" + first);
        cluster.run(ExitCode.NOT_FOUND, "topic delete chosen --now --id=" + unrelated);
        assertThat(cluster.run("topic delete chosen --now --id=" + first))
                .isEqualTo("Freed the deleted topic chosen.\n");

        await().until(() -> !hasFiles(first));
        assertThat(cluster.run("topic deleted"))
                .containsPattern("chosen +" + second + " +1 ")
                .contains(unrelated)
                .doesNotContain(first);
        assertThat(cluster.read("chosen")).containsExactly("0:third");
        assertThat(cluster.run("topic delete chosen --now --if-exists --json --id=" + first))
                .contains("\"deleted\":false");
    }

    @Test
    void lowerRetentionFreesDeletedTopicsAndZeroKeepsNone() throws Exception {
        create("expires", "a");
        String id = delete("expires");
        await().until(() -> hasFiles(id));
        var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
        var key = new ConfigEntry("deleted.topic.retention.ms", "0");
        try {
            admin.incrementalAlterConfigs(Map.of(brokers, List.of(new AlterConfigOp(key, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            await().until(() -> !hasFiles(id));

            create("expires", "b");
            assertThat(cluster.run("topic delete expires")).isEqualTo("Deleted topic expires.\n");
            cluster.run(ExitCode.NOT_FOUND, "topic undelete expires");
        } finally {
            admin.incrementalAlterConfigs(Map.of(brokers, List.of(new AlterConfigOp(key, AlterConfigOp.OpType.DELETE))))
                    .all()
                    .get();
        }
    }

    @Test
    void diskThatNeedsSpaceFreesDeletedTopicsBeforeItRejectsAppends() throws Exception {
        create("large", "a");
        String id = delete("large");
        await().until(() -> hasFiles(id));
        long almostAll = Files.getFileStore(data).getUsableSpace() - (256 << 20);
        try {
            restart(Map.of("log.dir.reserve.bytes", Long.toString(Math.max(0, almostAll))));

            await().until(() -> !hasFiles(id));
            cluster.run(ExitCode.NOT_FOUND, "topic undelete large");
            await().untilAsserted(
                            () -> assertThat(cluster.run("cluster changes")).contains("needs the space"));
        } finally {
            restart(Map.of());
        }
    }

    @ParameterizedTest
    @CsvSource({"true, same", "false, same", "true, other", "false, other"})
    void transactionThatEndsWhileTheTopicIsDeletedKeepsItsOutcome(boolean commit, String newName) throws Exception {
        String topic = "tx-" + commit + "-" + newName;
        String restored = newName.equals("same") ? topic : topic + "-restored";
        cluster.run("topic create " + topic);
        var producer = cluster.producer(Map.of("transactional.id", topic));
        try {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "open")).get();
            delete(topic);
            if (commit) {
                producer.commitTransaction();
            } else {
                producer.abortTransaction();
            }
            await().until(() -> admin.describeTransactions(List.of(topic))
                    .description(topic)
                    .get()
                    .state()
                    .toString()
                    .startsWith("Complete"));

            cluster.run("topic undelete " + topic + " --as " + restored);
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(restored, "next")).get();
            producer.commitTransaction();
        } finally {
            producer.close(Duration.ZERO);
        }

        assertThat(cluster.read(restored)).isEqualTo(commit ? List.of("0:open", "2:next") : List.of("2:next"));
    }

    @Test
    void transactionThatIsStillOpenEndsInTheRenamedTopic() throws Exception {
        cluster.run("topic create ongoing");
        var producer = cluster.producer(Map.of("transactional.id", "ongoing"));
        try {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ongoing", "open")).get();
            delete("ongoing");
            cluster.run("topic undelete ongoing --as renamed");
            producer.commitTransaction();
        } finally {
            producer.close(Duration.ZERO);
        }

        assertThat(cluster.read("renamed")).containsExactly("0:open");
    }

    @Test
    void findsRecentWritesAndGroupsWithMembers() throws Exception {
        cluster.run("topic create unused");
        create("used", "a");
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "group.id",
                "members",
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("used"));
            await().pollInSameThread()
                    .until(() -> !consumer.poll(Duration.ofMillis(50)).isEmpty());

            var changes = new TopicHarm(new AdminChangeFacts(admin));

            assertThat(changes.deletion("unused", false)).isEqualTo("This deletes topic unused.");
            assertThat(changes.deletion("used", false)).contains("members.", "wrote to it");
        }
    }
}
