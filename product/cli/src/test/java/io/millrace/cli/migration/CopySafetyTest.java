package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.cli.command.ExitCode;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaType;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.CopySettings;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.live.MigrationRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses a migrated or restored cluster as one would after the loss of its source. */
@Timeout(300)
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CopySafetyTest {
    private LocalCluster source;
    private LocalCluster target;
    private LocalCluster third;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        source = new LocalCluster(data.resolve("source"), Map.of());
        target = new LocalCluster(data.resolve("target"), Map.of());
        third = new LocalCluster(data.resolve("third"), Map.of());
    }

    @AfterAll
    void stop() {
        source.close();
        target.close();
        third.close();
    }

    private String migrate(int exitCode, String options) {
        return target.run(exitCode, "migrate --once --from " + source.bootstrap() + ' ' + options);
    }

    @Test
    void keepsTheCopyOfATopicThatWasCreatedAgainBetweenRuns(@TempDir Path directory) throws Exception {
        source.produce("reborn", "only copy");
        migrate(ExitCode.DONE, "--topic reborn");
        source.run("topic delete reborn");
        source.run("topic create reborn");
        source.produce("reborn", "x", "y");
        source.run("topic purge reborn"); // leaves no record to compare
        source.run("backup " + directory + " --topic reborn");

        assertThat(migrate(ExitCode.FAILED, "--topic reborn")).contains("created again", "Not ready to switch");
        assertThat(target.run(ExitCode.FAILED, "restore --no-schemas " + directory))
                .contains("created again", "Verified nothing");

        assertThat(target.read("reborn")).containsExactly("0:only copy");
    }

    @Test
    void olderBackupLeavesTheRetentionAndTheGroupsOfTheTarget(@TempDir Path directory) throws Exception {
        String backup = directory.resolve("backup").toString();
        String newer = directory.resolve("newer").toString();
        try (var cluster = new LocalCluster(directory.resolve("old"), Map.of());
                var later = new LocalCluster(directory.resolve("later"), Map.of())) {
            cluster.run("config set log.retention.ms=7200000");
            cluster.run("topic create quiet --partitions 1 -c retention.ms=3600000");
            cluster.run("topic create empty reset -c retention.ms=2000");
            cluster.produce("quiet", "a", "b");
            cluster.run("consume quiet --group billing --until-end");
            cluster.run("backup " + backup);
            later.run("restore " + backup);
            assertThat(later.run("config get log.retention.ms")).contains("7200000");
            later.run("config set --topic quiet retention.ms=-1");
            later.run("config set --topic empty retention.ms=-1");
            later.run("config reset --topic reset retention.ms");
            later.run("config reset log.retention.ms");
            cluster.produce("quiet", "c");
            cluster.run("backup " + newer);
            later.run("group reset billing --from beginning --yes");

            assertThat(later.run("restore " + newer))
                    .contains(
                            "keeps its own value instead of the saved retention.ms=3600000",
                            "keeps its own value instead of log.retention.ms=7200000",
                            "Group billing keeps its earlier offsets");

            assertThat(later.run("config get --topic quiet retention.ms")).contains("-1");
            assertThat(later.run("config get --topic empty retention.ms")).contains("-1");
            assertThat(later.run("config get --topic reset retention.ms")).contains("604800000");
            assertThat(later.run("config get log.retention.ms")).doesNotContain("7200000");
            assertThat(later.run("consume quiet --group billing --until-end")).contains("a\nb\nc\n");
            later.run("restore " + newer + " --config retention.ms=86400000");
            assertThat(later.run("config get --topic quiet retention.ms")).contains("86400000");
        }
    }

    @Test
    void settingsOfAnExistingTopicDeleteNoRestoredRecord(@TempDir Path directory) throws Exception {
        source.run("topic create kept.long kept.all -c retention.ms=-1");
        source.produce("kept.long", "a");
        source.produce("kept.all", "a");
        source.run("backup " + directory + " --topic kept.*");
        target.run("topic create kept.long -c retention.ms=1000");
        target.run("topic create kept.all -c cleanup.policy=compact");
        String restore = "restore --no-schemas " + directory;

        assertThat(target.run(ExitCode.FAILED, restore)).contains("kept.all has cleanup.policy=compact in the target");

        assertThat(target.run("config get --topic kept.long retention.ms")).contains("-1");
        assertThat(target.read("kept.all")).isEmpty();
        target.run(restore + " --topic kept.all --config cleanup.policy=delete");
        assertThat(target.read("kept.all")).containsExactly("0:a");
    }

    @Test
    void refusesAnotherClusterAsTheSourceOfACopiedTopic(@TempDir Path directory) throws Exception {
        source.produce("orders", "a");
        migrate(ExitCode.DONE, "--topic orders");
        try (var other = new LocalCluster(directory, Map.of())) {
            String migrate = "migrate --once --from " + other.bootstrap();
            assertThat(target.run(ExitCode.FAILED, migrate)).contains("has no topics", "keep it");

            other.run("topic create orders");
            assertThat(target.run(ExitCode.FAILED, migrate))
                    .contains(
                            "copied topic orders from the cluster "
                                    + source.image().clusterId(),
                            "keep it");
        }
    }

    @Test
    void hidesTheOriginFromToolsAndLetsAnOperatorRemoveIt() throws Exception {
        source.run("topic create reused");
        migrate(ExitCode.DONE, "--topic reused");
        source.run("topic delete reused");
        source.run("topic create reused");
        migrate(ExitCode.FAILED, "--topic reused");
        assertThat(target.run("export")).contains("reused").doesNotContain("copied.from");

        target.run("config reset --topic reused copied.from");

        assertThat(migrate(ExitCode.DONE, "--topic reused")).contains("Ready to switch");
    }

    @Test
    void copiesTheOtherTopicsWhenOneHasAStrayRecord(@TempDir Path directory) throws Exception {
        source.produce("pair-bad", "a", "b");
        source.produce("pair-good", "a");
        for (String topic : List.of("pair-bad", "pair-good")) {
            source.logs()
                    .admin()
                    .alterConsumerGroupOffsets("pair", Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
        }
        source.run("backup " + directory + " --topic pair-*");
        target.produce("pair-bad", "stray");
        third.produce("pair-bad", "stray");

        assertThat(migrate(ExitCode.FAILED, "--topic pair-* --allow-incomplete --json"))
                .contains("\"stoppedTopics\":[\"pair-bad\"]", "\"readyToSwitch\":false");
        assertThat(third.run(ExitCode.FAILED, "restore --no-schemas --topic pair-* " + directory))
                .contains("not copied completely: pair-bad.");

        for (LocalCluster copy : List.of(target, third)) {
            assertThat(copy.read("pair-good")).containsExactly("0:a");
            assertThat(copy.read("pair-bad")).containsExactly("0:stray");
            assertThat(copy.logs()
                            .admin()
                            .listConsumerGroupOffsets("pair")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsOnlyKeys(new TopicPartition("pair-good", 0));
        }
    }

    @Test
    void redrivesDeadLettersInACopyOfACopy(@TempDir Path directory) throws Exception {
        source.produce("jobs", "job");
        source.run("queue create workers --topic jobs");
        source.run("consume jobs --share workers --reject --count 1");
        source.run("consume dlq.workers --from beginning --count 1");
        assertThat(migrate(ExitCode.DONE, "--topic jobs")).contains("Ready to switch");
        target.run("backup " + directory + " --topic jobs");
        third.run("restore --no-schemas --topic jobs " + directory);

        for (LocalCluster copy : List.of(target, third)) {
            copy.run("queue create workers --topic jobs");
            assertThat(copy.run("queue redrive workers --copied-since beginning"))
                    .contains("Gave 1 ");
            assertThat(copy.run("consume jobs --share workers --count 1")).isEqualTo("job\n");
        }
    }

    @Test
    void keepsUnfinishedJobsThatAreOlderThanTheRetention(@TempDir Path directory) throws Exception {
        source.run("queue create slow --topic backlog --attempts 3");
        source.produceAt("backlog", Instant.now().minus(Duration.ofDays(8)), "job");
        source.run("backup " + directory.resolve("saved.backup"));

        for (String command : List.of(
                "migrate --once --topic backlog --from " + source.bootstrap(),
                "restore --topic backlog " + directory.resolve("saved.backup"))) {
            try (var copy = new LocalCluster(
                    Files.createTempDirectory(directory, "copy"), Map.of("log.retention.check.interval.ms", "10"))) {
                assertThat(copy.run(command)).doesNotContain("retention.ms");
                copy.awaitRetention();

                assertThat(copy.read("backlog")).containsExactly("0:job");
                assertThat(copy.run("config get --group slow share.delivery.count.limit"))
                        .contains("3");
            }
        }
    }

    @Test
    void leavesAQueueOfTheTargetAsItIs() throws Exception {
        source.run("queue create both --topic shared-jobs --attempts 3");
        source.produce("shared-jobs", "done", "waiting");
        migrate(ExitCode.DONE, "--topic shared-jobs");
        target.run("queue create both --attempts 4");
        target.run("group reset both --topic shared-jobs --from 1");

        migrate(ExitCode.DONE, "--topic shared-jobs");

        assertThat(target.run("config get --group both share.delivery.count.limit"))
                .contains("4");
        assertThat(target.run("consume shared-jobs --share both --count 1")).isEqualTo("waiting\n");
    }

    @Test
    void redriveInACopyRepeatsNoLetterThatTheSourceHasRedriven() throws Exception {
        source.produce("mails", "repaired");
        source.run("queue create mailer --topic mails");
        source.run("consume mails --share mailer --reject --count 1");
        source.run("consume dlq.mailer --from beginning --count 1");
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> source.run("queue redrive mailer"));
        source.run("consume mails --share mailer --count 1");
        long redrivenMs = System.currentTimeMillis();
        source.produce("mails", "waiting");
        source.run("consume mails --share mailer --reject --count 1");
        source.run("consume dlq.mailer --from beginning --count 2");
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(
                        () -> assertThat(source.run("group describe mailer")).containsPattern("mails +0 +2 +0 "));
        assertThat(migrate(ExitCode.DONE, "--topic mails,dlq.mailer"))
                .containsOnlyOnce("which dead letters")
                .contains("--copied-since");
        target.run("queue create mailer --topic mails");

        assertThat(target.run(ExitCode.FAILED, "queue redrive mailer")).contains("queue redrive mailer --copied-since");
        assertThat(target.run("queue redrive mailer --copied-since end --dry-run"))
                .contains("gives 0 ");
        assertThat(target.run("queue redrive mailer --copied-since @" + redrivenMs))
                .contains("Gave 1 ", "handled before: 1.");

        assertThat(target.run("consume mails --share mailer --reject --count 1"))
                .isEqualTo("waiting\n");
        target.run("consume dlq.mailer --from beginning --count 3");
        assertThat(target.run("queue redrive mailer --dry-run")).contains("gives 1 ", "handled before: 2.");
        assertThat(target.run("queue redrive mailer --dry-run --copied-since end"))
                .contains("gives 1 ");
    }

    @Test
    void doctorNamesACopiedOpenTransactionWithTheCommandThatEndsIt() throws Exception {
        var producer = source.producer(Map.of("transactional.id", "app", "transaction.timeout.ms", 600_000));
        try {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "open")).get();
            assertThat(source.run("doctor")).doesNotContain("copied from another cluster");
            migrate(ExitCode.DONE, "--topic payments");
        } finally {
            producer.close(Duration.ZERO);
        }
        target.produce("payments", "later");

        Matcher advice = Pattern.compile("(?s)open in payments-0.*?millrace (transaction abort [^\n]*)")
                .matcher(target.run("doctor"));
        assertThat(advice.find()).isTrue();
        target.run(advice.group(1));

        assertThat(target.read("payments")).containsExactly("1:later");
        assertThat(target.run("doctor")).doesNotContain("copied from another cluster");
    }

    @Test
    void commitsUnchangedOffsetsAgainSoThatTheirRetentionStartsAnew() throws Exception {
        source.produce("quiet", "a");
        source.logs()
                .admin()
                .alterConsumerGroupOffsets("idle", Map.of(new TopicPartition("quiet", 0), new OffsetAndMetadata(1)))
                .all()
                .get();
        migrate(ExitCode.DONE, "--topic quiet");
        var commits = new TopicPartition("__consumer_offsets", 0);
        long before = target.logs().endOffset(commits);

        migrate(ExitCode.DONE, "--topic quiet");

        assertThat(target.logs().endOffset(commits)).isGreaterThan(before);
    }

    /** Takes over a minute, which is the shortest retention. */
    @Test
    void keepsTheOffsetsOfAnIdleGroupBeyondTheRetentionOfTheTarget(@TempDir Path data) throws Exception {
        var shortRetention = Map.of("offsets.retention.minutes", "1", "offsets.retention.check.interval.ms", "200");
        var offsets = Map.of(new TopicPartition("waiting", 0), new OffsetAndMetadata(1));
        source.produce("waiting", "a");
        source.logs()
                .admin()
                .alterConsumerGroupOffsets("sleeper", offsets)
                .all()
                .get();
        try (var copy = new LocalCluster(data, shortRetention)) {
            Admin admin = copy.logs().admin();
            var selection = new TopicSelection(List.of("waiting"), List.of());
            var settings = new CopySettings(Optional.empty(), Map.of(), false, false);
            var run = new MigrationRun(
                    source.logs(), Optional.empty(), copy.logs(), selection, settings, false, new Silent());
            var following = CompletableFuture.supplyAsync(
                    run::follow, task -> Thread.ofPlatform().start(task));
            try {
                var slowly = await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofSeconds(1));
                slowly.until(() -> committed(admin, "sleeper").equals(offsets));
                admin.alterConsumerGroupOffsets("later", offsets).all().get();
                slowly.until(() -> committed(admin, "later").isEmpty());

                assertThat(committed(admin, "sleeper")).isEqualTo(offsets);
            } finally {
                run.stop();
            }
            assertThat(following.get().hasFailed()).isFalse();
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> committed(Admin admin, String group) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    private static final class Silent implements TransferListener {
        @Override
        public void progress(String status) {}

        @Override
        public void warning(String warning) {}
    }

    private static SchemaSource fixed(int size) {
        return new SchemaSource(SchemaType.AVRO, "{\"type\":\"fixed\",\"name\":\"F\",\"size\":" + size + '}');
    }

    @Test
    void givesNoSchemaIdThatTheSourceAssignsAfterTheCopy() throws Exception {
        source.run("topic create typed");
        source.registry().register("first", fixed(1), false);
        migrate(ExitCode.DONE, "--topic typed");

        int inSource = source.registry().register("second", fixed(2), false);
        int inTarget = target.registry().register("third", fixed(3), false);

        assertThat(inTarget).isNotEqualTo(inSource);
        assertThat(migrate(ExitCode.DONE, "--topic typed")).contains("Ready to switch");
    }
}
