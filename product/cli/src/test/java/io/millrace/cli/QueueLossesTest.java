package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.api.queues.ListDeadLettersCall;
import io.millrace.api.queues.ListDeadLettersCall.Letter;
import io.millrace.api.queues.RedriveCall;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.migration.LocalCluster;
import io.millrace.client.ClusterAdmin;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.security.scram.ScramLoginModule;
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

/** Checks that a queue shows its backlog, its dead letters and the states in which it drops jobs. A group has the name of its topic. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class QueueLossesTest {
    private static final String DELETED_JOBS = "millrace_share_group_deleted_records_total ";
    private static final String LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    private final HttpClient http = HttpClient.newHttpClient();
    private Path data;
    private BrokerServer broker;
    private InProcessCommands commands;

    @BeforeAll
    void start(@TempDir Path directory, @TempDir Path bucket) throws IOException {
        data = directory;
        broker = InProcessCommands.broker(
                data,
                Map.of(
                        "listen", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                        "super.users", "User:ANONYMOUS",
                        "num.partitions", "1",
                        "http.listen", "127.0.0.1:0",
                        "metrics.listen", "0",
                        "remote.storage.url", "file://" + bucket,
                        "remote.log.manager.task.interval.ms", "200",
                        "log.retention.check.interval.ms", "200",
                        "group.share.assignment.interval.ms", "0"));
        commands = new InProcessCommands("--timeout 60 --bootstrap " + address("PLAINTEXT"));
        addUser("worker");
        commands.run("acl add --user worker --all --topic * --group *");
    }

    @AfterAll
    void stop() {
        http.close();
        broker.close();
    }

    @Test
    void showsTheBacklogBeforeTheFirstWorkerAndKeepsOffsetsWhenCreatedAgain() {
        commands.run("topic create early");
        send("early", 4);
        deleteBefore("early", 1);

        commands.run("queue create early --topic early --lock 20m");

        assertThat(commands.run("group describe early")).containsPattern("early +0 +1 +3 +0 ");
        awaitMetric("millrace_consumer_lag_records{group=\"early\",topic=\"early\"} 3.0");
        commands.run("group reset early --from 3");
        commands.run("queue create early --topic early");
        JsonNode job = post("queues/early/receive?wait=50s&topic=early", "");
        assertThat(job.at("/records/0/offset").asInt()).isEqualTo(3);
        assertThat(job.get("lockMs").asInt()).isEqualTo(1_200_000);
        assertThat(commands.run(ExitCode.FAILED, "queue create early --lock 2h"))
                .contains("3600000");
    }

    @Test
    void countsTheLettersOfOneGroupUntilTheyAreRedrivenOrDeleted() {
        commands.run("topic create counted --partitions 2");
        commands.run("queue create counted --topic counted");
        commands.run("queue create other --topic counted --dead-letters dlq.counted");
        post("topics/counted/records?format=lines&partition=0", "a\nb\n");
        post("topics/counted/records?partition=1", "c");
        settle("other", "counted", "reject", 1);
        awaitLetters("other", 1);
        settle("counted", "counted", "reject", 3);

        awaitLetters("counted", 3);
        assertThat(commands.run("doctor --group counted --observe 1"))
                .contains("Dead letters of group counted in topic dlq.counted: 3.");
        awaitMetric("millrace_share_group_dead_letter_records{group=\"counted\",topic=\"dlq.counted\"} 3.0");

        assertThat(commands.run("queue redrive counted"))
                .contains("Gave 3 records")
                .doesNotContain("deleted");
        awaitLetters("counted", 0);
        awaitLetters("other", 1);
        settle("counted", "counted", "reject", 2);
        awaitLetters("counted", 2);

        deleteBefore("dlq.counted", 4);
        assertThat(commands.run("queue redrive counted --dry-run"))
                .contains("this gives 2 records")
                .doesNotContain("deleted");
        deleteBefore("dlq.counted", 5);
        awaitLetters("counted", 1);
        assertThat(commands.run("queue redrive counted")).contains("Gave 1 record", "before a redrive: up to 1.");
    }

    @Test
    void countsJobsThatAreDeletedBeforeTheyAreFinished() {
        double before = metrics()
                .lines()
                .filter(line -> line.startsWith(DELETED_JOBS))
                .mapToDouble(line -> Double.parseDouble(line.substring(DELETED_JOBS.length())))
                .sum();
        commands.run("queue create purged --topic purged");
        send("purged", 7);
        settle("purged", "purged", "accept", 2);

        deleteBefore("purged", 6);

        assertThat(commands.run("group describe purged")).containsPattern("purged +0 +2 +1 +\\d +0 +0 +1\n");
        assertThat(commands.run(ExitCode.FAILED, "doctor --group purged --observe 1"))
                .contains("They get no dead letter");
        settle("purged", "purged", "accept", 1);
        awaitMetric(DELETED_JOBS + (before + 4));
    }

    @Test
    void marksTheLagThatLeavesOutAnAddedPartition() {
        commands.run("queue create grown --topic grown");
        commands.run("topic alter grown --partitions 2");
        post("topics/grown/records?format=lines&partition=1", "a\nb\n");

        awaitMetric("millrace_consumer_uncommitted_partitions{group=\"grown\",topic=\"grown\"} 1.0");
        assertThat(commands.run("group lag")).containsPattern("grown .* 0\\+");
        assertThat(commands.run(ExitCode.FAILED, "doctor --group grown --observe 1"))
                .contains("their queue leaves out: grown-1");

        commands.run("queue create grown --topic grown");
        awaitMetric("millrace_consumer_lag_records{group=\"grown\",topic=\"grown\"} 2.0");
    }

    @Test
    void migrationIsIncompleteWhileGivenUpJobsHaveNoDeadLetterTopic(@TempDir Path directory) throws IOException {
        commands.run("topic create unheld");
        commands.run("config set --group unheld share.auto.offset.reset=earliest");
        send("unheld", 1);
        settle("unheld", "unheld", "reject", 1);
        String migrate = "migrate --once --no-schemas --topic unheld --from " + address("PLAINTEXT");

        try (var copy = new LocalCluster(directory, Map.of())) {
            assertThat(copy.run(ExitCode.FAILED, migrate)).contains("no dead-letter topic: unheld.");

            commands.run("queue create unheld");
            awaitLetters("unheld", 1);

            assertThat(copy.run(migrate)).contains("Ready to switch");
            assertThat(copy.read("dlq.unheld")).hasSize(1);
        }
    }

    @Test
    void refusesANewQueueWithoutATopic() {
        assertThat(commands.run(ExitCode.USAGE, "queue create blind")).contains("again with --topic");
        assertThat(commands.run("topic list")).doesNotContain("dlq.blind");
        commands.run("queue create reckless --allow-loss");
        commands.run("queue create blind --topic blind");
        commands.run("queue create blind --attempts 3");

        commands.run("topic delete blind --yes");
        InProcessCommands.eventually(() ->
                assertThat(commands.run("doctor --group blind --observe 1")).contains("knows no topic"));
    }

    @Test
    void warnsOfLettersThatStayInThePreviousDeadLetterTopic() {
        commands.run("queue create moved --topic moved");
        send("moved", 1);
        settle("moved", "moved", "reject", 1);
        awaitLetters("moved", 1);
        assertThat(commands.run("queue create moved --attempts 3")).doesNotContain("stay in");

        assertThat(commands.run("queue create moved --dead-letters dlq.next"))
                .contains("stay in topic dlq.moved: 1.", "queue create moved --dead-letters dlq.moved");

        assertThat(commands.run("queue create moved --dead-letters dlq.moved")).doesNotContain("stay in");
        assertThat(commands.run("queue redrive moved")).contains("Gave 1 record");
    }

    @Test
    void jobStaysUnfinishedUntilItsDeadLetterTopicIsBack() {
        commands.run("topic create kept -c max.message.bytes=3000000");
        commands.run("queue create kept --topic kept");
        commands.run("topic delete dlq.kept --yes");
        send("kept", 2);
        settle("kept", "kept", "reject", 1);
        settle("kept", "kept", "accept", 1);
        assertThat(commands.run("group describe kept")).contains("New ones wait. It does not exist");

        commands.run("queue create kept --topic kept");

        awaitLetters("kept", 1);
        assertThat(commands.run("config list --topic dlq.kept")).contains("3000000");
    }

    @Test
    void depthDoesNotCountJobsThatWaitForTheirLetterAsReady() {
        send("stuck", 3);

        settle("stuck", "stuck", "reject", 2);

        InProcessCommands.eventually(() -> assertThat(call(request("queues/stuck/depth?topic=stuck")))
                .contains("\"unfinished\":3,\"locked\":0,\"ready\":1"));
    }

    @Test
    void emptyDeadLetterTopicDropsTheJobsThatHttpWorkersGiveUp() {
        send("dropping", 2);
        settle("dropping", "dropping", "reject", 1);
        awaitDescription("dropping", "stay unfinished");

        commands.run("config set --group dropping " + LETTER_TOPIC + '=');
        settle("dropping", "dropping", "reject", 1);

        awaitDescription("dropping", "dropping +0 +2 +0 ");
    }

    @Test
    void kafkaClientDropsTheJobsThatItGivesUpBesideHttpWorkers() {
        send("mixed", 2);
        settle("mixed", "mixed", "accept", 1);

        commands.run("consume mixed --share mixed --reject --count 1");

        awaitDescription("mixed", "mixed +0 +2 +0 ");
    }

    @Test
    void lettersStayAsLongAsTheirJobs() {
        commands.run("topic create lasting -c retention.ms=900000000");

        assertThat(commands.run("queue create lasting --topic lasting")).doesNotContain("expire");

        commands.run("config set --topic lasting retention.ms=-1");
        String warning = "expire after 900000000 ms, before their jobs in topic lasting";
        assertThat(commands.run(ExitCode.FAILED, "queue create lasting --topic lasting"))
                .contains(warning);
        assertThat(commands.run("doctor --group lasting --observe 1"))
                .contains(warning, "--topic dlq.lasting retention.ms=-1");
    }

    @Test
    void doctorNamesTheStatesInWhichJobsAreDropped() {
        String doctor = "doctor --group lossy --observe 1";
        commands.run("queue create lossy --topic lossy");
        assertThat(commands.run(doctor)).containsPattern("ok +retention").containsPattern("ok +dead letters");

        commands.run("config set --topic lossy cleanup.policy=compact,delete retention.bytes=5000000");
        commands.run("config set --topic dlq.lossy retention.bytes=7000000 errors.deadletterqueue.group.enable=false");
        assertThat(commands.run(ExitCode.FAILED, doctor))
                .contains(
                        "unfinished jobs of group lossy when a later record has their key",
                        "unfinished jobs of group lossy when a partition exceeds 5000000 bytes",
                        "dead letters of group lossy when a partition exceeds 7000000 bytes",
                        "group lossy gives up stay unfinished",
                        "errors.deadletterqueue.group.enable=true");
        commands.run("topic delete dlq.lossy --yes");
        commands.run("topic alter lossy --partitions 2");
        post("topics/lossy/records?key=k&partition=1", "a");
        InProcessCommands.eventually(() -> assertThat(commands.run(ExitCode.FAILED, "doctor"))
                .contains("group lossy gives up stay unfinished", "It does not exist", "lossy-1 of group lossy"));
        assertThat(commands.run("group describe lossy")).contains("New ones wait");

        commands.run("config set --group lossy share.auto.offset.reset=latest " + LETTER_TOPIC + '=');
        assertThat(commands.run(ExitCode.FAILED, doctor))
                .contains("without a dead-letter topic", "that a new partition gets");
    }

    @Test
    void doctorWarnsBeforeRetentionDeletesABacklog() {
        commands.run("queue create old --topic old");
        sendAged("old", 8, "job");

        assertThat(commands.run(ExitCode.FAILED, "doctor --group old --observe 1"))
                .containsPattern(
                        "group old has waited \\d+ ms, and keeps topic old from deleting records after 604800000 ms");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionSparesJobsUntilTheyAreFinished(boolean isTiered) {
        String queue = "held-" + isTiered;
        List<String> topics = List.of(queue, "unread-" + queue);
        for (String topic : topics) {
            commands.run("topic create " + topic
                    + " -c retention.ms=-1 -c segment.bytes=1048576 -c remote.storage.enable=" + isTiered);
            List.of(400, 36, 8, 0).forEach(days -> sendAged(topic, days, "x".repeat(600_000)));
        }
        commands.run("queue create " + queue + " --topic " + queue);

        topics.forEach(topic -> commands.run("config set --topic " + topic + " retention.ms=604800000"));

        awaitLogStart("unread-" + queue, 3);
        settle(queue, queue, "accept", 2);

        awaitLogStart(queue, 2);
        assertThat(post("queues/" + queue + "/receive?wait=50s&topic=" + queue, "")
                        .findValuesAsText("offset"))
                .containsExactly("2");
    }

    @Test
    void givenUpJobIsAsOldAsItsLetter() {
        commands.run("queue create late --topic late");
        sendAged("late", 8, "job");
        settle("late", "late", "reject", 1);
        awaitDescription("late", "late +0 +1 +0 ");
        awaitRetentionCheck();

        assertThat(commands.run("queue redrive late")).contains("Gave 1 record");

        settle("late", "late", "accept", 1);
        commands.run("config set --topic late retention.ms=1");
        awaitLogStart("late", 1);
    }

    @Test
    void findsTheJobOfALetterAmongSeveralPages() {
        commands.run("topic create paged -c segment.bytes=1048576");
        commands.run("queue create paged --topic paged");
        List.of(9, 9).forEach(days -> sendAged("paged", days, "x".repeat(600_000)));
        send("dlq.paged", 2_500);
        settle("paged", "paged", "accept", 1);
        settle("paged", "paged", "reject", 1);
        awaitLetters("paged", 1);
        send("dlq.paged", 2_500);
        awaitRetentionCheck();
        awaitRetentionCheck();
        awaitLogStart("paged", 1);

        commands.run("topic purge dlq.paged --yes");

        awaitLogStart("paged", 2);
    }

    @Test
    void groupWithoutADeadLetterTopicHoldsOnlyJobsThatHttpWorkersHaveGivenUp() {
        commands.run("topic create bare -c retention.ms=-1 -c segment.bytes=1048576");
        List.of(9, 9, 9).forEach(days -> sendAged("bare", days, "x".repeat(600_000)));
        settle("idle", "bare", "release", 1);
        settle("bare", "bare", "accept", 1);
        settle("bare", "bare", "reject", 1);

        commands.run("config set --topic bare retention.ms=604800000");

        awaitRetentionCheck();
        awaitLogStart("bare", 1);
        commands.run("config set --group bare " + LETTER_TOPIC + '=');
        awaitLogStart("bare", 3);
    }

    @Test
    void undeleteKeepsUnfinishedJobsThatAreOlderThanTheRetention() {
        commands.run("queue create spared --topic spared");
        commands.run("config set --topic spared retention.ms=1");
        send("spared", 1);
        commands.run("topic delete spared --yes");

        assertThat(commands.run(ExitCode.FAILED, "topic undelete spared --as spared2"))
                .contains("unfinished jobs", "--retention-ms=-1");
        commands.run("topic undelete spared");

        settle("spared", "spared", "accept", 1);
    }

    @Test
    void undeleteRenamesATopicThatNoQueueReads() {
        commands.run("queue create beside --topic beside");
        awaitRetentionCheck();
        send("plain", 1);
        commands.run("topic delete plain --yes");

        commands.run("topic undelete plain --as plain2");
    }

    /** Returns when retention has had the answers of the coordinators after this call. */
    private void awaitRetentionCheck() {
        String topic = "expired-" + UUID.randomUUID();
        commands.run("topic create " + topic);
        for (int round = 1; round <= 2; round++) {
            sendAged(topic, 8, "old");
            awaitLogStart(topic, round);
        }
    }

    @Test
    void retentionSparesTheJobsOfATopicThatIsAddedWhileWorkersRun() {
        commands.run("queue create growing --topic growing");
        send("growing", 3);
        settle("growing", "growing", "accept", 1);

        commands.run("queue create growing --topic growing2");
        commands.run("queue create growing --topic growing");
        sendAged("growing2", 8, "job");

        awaitRetentionCheck();
        assertThat(post("queues/growing/receive?wait=50s&topic=growing2", "").findValuesAsText("offset"))
                .containsExactly("0");
        assertThat(post("queues/growing/receive?wait=50s&topic=growing", "").findValuesAsText("offset"))
                .containsExactly("1");
    }

    @Test
    void deletingAQueueLetsRetentionDeleteItsJobs() {
        commands.run("queue create abandoned --topic abandoned");
        sendAged("abandoned", 8, "job");

        commands.run("group delete abandoned --yes");

        awaitLogStart("abandoned", 1);
    }

    @Test
    void queueOfAnotherTeamDoesNotUseUpTheStoredBytesOfAPrefix() {
        commands.run("queue create green.workers --topic green.own");
        commands.run("queue create outsider --topic green.read");
        sendAged("green.own", 8, "x".repeat(460_000));
        sendAged("green.read", 8, "x".repeat(460_000));

        commands.run("quota set --prefix green. stored.bytes=1000000");

        awaitLogStart("green.read", 1);
        assertThat(post("queues/green.workers/receive?wait=50s&topic=green.own", "")
                        .findValuesAsText("offset"))
                .containsExactly("0");
    }

    private void awaitLogStart(String topic, long offset) {
        var partition = new TopicPartition(topic, 0);
        try (Admin admin = admin()) {
            InProcessCommands.eventually(() -> assertThat(
                            AdminCommand.await(admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                                            .partitionResult(partition))
                                    .offset())
                    .isEqualTo(offset));
        }
    }

    private void sendAged(String topic, int days, String value) {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", address("PLAINTEXT")),
                new StringSerializer(),
                new StringSerializer())) {
            var _ = producer.send(new ProducerRecord<>(
                    topic, 0, System.currentTimeMillis() - Duration.ofDays(days).toMillis(), null, value));
        }
    }

    @Test
    void undeleteKeepsAcceptedJobsFinishedOrWarns() {
        commands.run("queue create paid --topic paid");
        send("paid", 2);
        settle("paid", "paid", "accept", 1);
        commands.run("topic delete paid --yes");
        InProcessCommands.eventually(
                () -> assertThat(commands.run("group describe paid")).contains("not read any partition"));

        assertThat(commands.run("topic undelete paid")).doesNotContain("Share groups");

        assertThat(commands.run("group describe paid")).containsPattern("paid +0 +1 +1 ");
        assertThat(post("queues/paid/receive?wait=50s&limit=9&topic=paid", "").findValuesAsText("offset"))
                .containsExactly("1");
        commands.run("topic delete paid --yes");
        assertThat(commands.run("topic undelete paid --as paid2 --retention-ms=-1"))
                .contains("can get accepted jobs again");
    }

    @Test
    void receiveWaitsForJobsInTieredStorage() {
        commands.run(
                "topic create cold -c remote.storage.enable=true -c segment.bytes=1048576 -c local.retention.bytes=1");
        for (int i = 0; i < 3; i++) {
            post("topics/cold/records", "x".repeat(600_000));
        }
        InProcessCommands.eventually(() -> assertThat(data.resolve("topics/cold-0/00000000000000000000.log"))
                .doesNotExist());

        assertThat(post("queues/cold/receive?topic=cold", "").findValuesAsText("offset"))
                .containsExactly("0");
    }

    @Test
    void directingDeadLettersNeedsTheRightsToCopyThem() throws Exception {
        commands.run("queue create red --topic red");
        commands.run("config set --group red errors.deadletterqueue.copy.record.enable=false");
        addUser("tuner");
        commands.run("acl add --user tuner --alter-configs --group red");
        try (ClusterAdmin tuner = login("tuner")) {
            configure(tuner, "share.delivery.count.limit", "3");
            configure(tuner, LETTER_TOPIC, "dlq.red");
            assertThatThrownBy(() -> configure(tuner, LETTER_TOPIC, "dlq.blue"))
                    .hasCauseInstanceOf(GroupAuthorizationException.class);

            commands.run("acl add --user tuner --read --group red");
            assertThatThrownBy(() -> configure(tuner, LETTER_TOPIC, "dlq.blue"))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> configure(tuner, "errors.deadletterqueue.copy.record.enable", "true"))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);

            commands.run("acl add --user tuner --write --topic dlq.blue");
            configure(tuner, LETTER_TOPIC, "dlq.blue");
        }
    }

    @Test
    void redriveRefusesALetterThatDoesNotExistOrTheUserMayNotRead() {
        commands.run("queue create real --topic real");
        send("real", 1);
        settle("real", "real", "reject", 1);
        awaitLetters("real", 1);
        addUser("limited");
        commands.run("acl add --user limited --read --group real --topic real");
        try (ClusterAdmin worker = login("worker");
                ClusterAdmin limited = login("limited")) {
            var page = worker.call(
                    ListDeadLettersCall.TYPE, new ListDeadLettersCall.Request("real", 0, 0, 9, Optional.empty()));
            var invented = new RedriveCall.Request(
                    "real", page.bySource().getFirst().source(), page.topicId(), 0, List.of(new Letter(1, 7)), false);

            assertThatThrownBy(() -> limited.call(RedriveCall.TYPE, invented))
                    .isInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> worker.call(RedriveCall.TYPE, invented)).hasMessageContaining("does not have");
        }
        assertThat(commands.run("queue redrive real")).contains("Gave 1 record");
    }

    private static void configure(Admin admin, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "red"), List.of(change)))
                .all()
                .get();
    }

    private String address(String listener) {
        return "127.0.0.1:"
                + Objects.requireNonNull(broker.addresses().get(listener)).getPort();
    }

    private Admin admin() {
        return Admin.create(Map.<String, Object>of("bootstrap.servers", address("PLAINTEXT")));
    }

    private void deleteBefore(String topic, long offset) {
        try (Admin admin = admin()) {
            var _ = AdminCommand.await(
                    admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                            .all());
        }
    }

    private void addUser(String name) {
        try (Admin admin = admin()) {
            var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            var _ = AdminCommand.await(admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion(name, credential, "secret")))
                    .all());
        }
    }

    private ClusterAdmin login(String user) {
        return new ClusterAdmin(Map.of(
                "bootstrap.servers",
                address("SASL_PLAINTEXT"),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                ScramLoginModule.class.getName() + " required username=" + user + " password=secret;"));
    }

    private void awaitLetters(String group, int count) {
        awaitDescription(group, "Dead letters in \\S+: " + count + "\n");
    }

    private void awaitDescription(String group, String pattern) {
        InProcessCommands.eventually(
                () -> assertThat(commands.run("group describe " + group)).containsPattern(pattern));
    }

    private void awaitMetric(String sample) {
        InProcessCommands.eventually(() -> assertThat(metrics()).contains(sample));
    }

    private String metrics() {
        return call(HttpRequest.newBuilder(URI.create(
                "http://127.0.0.1:" + broker.metricsAddress().orElseThrow().getPort() + "/metrics")));
    }

    private void send(String topic, int count) {
        post("topics/" + topic + "/records?format=lines", "job\n".repeat(count));
    }

    private void settle(String group, String topic, String action, int count) {
        for (int i = 0; i < count; i++) {
            JsonNode job = post("queues/" + group + "/receive?wait=50s&topic=" + topic, "");
            post(
                    "queues/" + group + '/' + action + "?receipt="
                            + job.at("/records/0/receipt").asText(),
                    "");
        }
    }

    private HttpRequest.Builder request(String path) {
        URI uri = URI.create(broker.httpUrl().orElseThrow() + "/v1/" + path);
        String login = Base64.getEncoder().encodeToString("worker:secret".getBytes(StandardCharsets.UTF_8));
        return HttpRequest.newBuilder(uri).header("Authorization", "Basic " + login);
    }

    private JsonNode post(String path, String body) {
        try {
            return new JsonMapper().readTree(call(request(path).POST(HttpRequest.BodyPublishers.ofString(body))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String call(HttpRequest.Builder request) {
        var response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
