package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sets up queues with the command, and works on them with Kafka's share consumer. A group has the name of its topic. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class QueueCommandsTest {
    private Path data;
    private BrokerServer broker;
    private InProcessCommands commands;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        data = directory;
        broker = InProcessCommands.broker(
                data,
                Map.of(
                        "num.partitions",
                        "1",
                        "console.listen",
                        "0",
                        "group.share.min.heartbeat.interval.ms",
                        "200",
                        "group.share.heartbeat.interval.ms",
                        "200",
                        "group.share.assignment.interval.ms",
                        "0"));
        commands = InProcessCommands.of(broker);
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    @Test
    void failedJobHoldsUpOnlyItsKeyAndKeepsItsTimeOverARestart() throws Exception {
        commands.run("queue create mails --topic mails --backoff 1h --order key");
        produce("mails", "a1", "b1", "a2", "b2", "a3");
        assertThat(work("mails", 3, "a1", AcknowledgeType.RELEASE)).containsExactly("a1#1", "b1#1", "b2#1");
        long dueMs = nextDueMs("mails");
        stop();
        start(data);

        InProcessCommands.eventually(
                () -> assertThat(commands.run("group describe mails")).containsPattern("mails +0 +a +2 +0 +1 +20"));
        assertThat(nextDueMs("mails")).isBetween(dueMs - 100, dueMs + 100);
        String verdict = "Records with the key a that wait for offset 0 of mails-0: 2";
        assertThat(commands.run("doctor --group mails --observe 1")).contains(verdict);
        InProcessCommands.eventually(() -> assertThat(groupPage("mails")).contains(verdict, "\"retrying\":1"));

        assertThat(commands.run("queue create mails --backoff 10ms")).contains("share.delivery.order=key");
        assertThat(work("mails", 3, "", AcknowledgeType.ACCEPT)).containsExactly("a1#2", "a2#1", "a3#1");
    }

    @Test
    void attemptsWaitForTheDelayAndTheBackoff() {
        commands.run("queue create slow --topic slow --delay 1500ms --backoff 500ms");
        long startMs = System.currentTimeMillis();
        produce("slow", "a1");
        assertThat(work("slow", 3, "a1", AcknowledgeType.RELEASE)).containsExactly("a1#1", "a1#2", "a1#3");
        assertThat(System.currentTimeMillis() - startMs).isGreaterThanOrEqualTo(3_000);
    }

    @Test
    void redrivesLettersWithoutACopyOnceAndReportsDeletedRecords() throws Exception {
        commands.run("queue create jobs --topic jobs");
        commands.run("config set --group jobs errors.deadletterqueue.copy.record.enable=false");
        produce("jobs", "a1", "a2", "b1", "a3");
        assertThat(work("jobs", 4, "a.", AcknowledgeType.REJECT)).hasSize(4);
        InProcessCommands.eventually(
                () -> assertThat(commands.run("group describe jobs --json")).contains("\"start\":4"));
        try (Admin admin = Admin.create(client())) {
            admin.deleteRecords(Map.of(new TopicPartition("jobs", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }

        assertThat(groupPage("jobs")).contains("\"count\":3", "Dead letters of group jobs in topic dlq.jobs: 3");
        assertThat(commands.run("queue redrive jobs --dry-run")).contains("this gives 2 records");
        assertThat(commands.run("queue redrive jobs")).contains("Gave 2 records", "record is deleted: 1");
        assertThat(commands.run("cluster changes")).containsOnlyOnce("dead letters redriven: 2");
        stop();
        start(data);
        assertThat(work("jobs", 2, "a3", AcknowledgeType.REJECT)).containsExactly("a2#1", "a3#1");

        InProcessCommands.eventually(
                () -> assertThat(commands.run("group describe jobs --json")).contains("\"start\":4"));
        assertThat(commands.run("queue redrive jobs --json")).contains("\"returned\":1,\"skipped\":3");
        assertThat(work("jobs", 1, "", AcknowledgeType.ACCEPT)).containsExactly("a3#1");
        assertThat(commands.run("queue redrive jobs")).contains("Gave 0 records");
    }

    @Test
    void refusesATopicThatDeletesJobsWhileTheyWait() {
        String create = "queue create late --topic late ";
        commands.run("topic create late -c cleanup.policy=compact");

        assertThat(commands.run(ExitCode.FAILED, create.strip())).contains("cleanup.policy=delete");
        assertThat(commands.run("topic list")).doesNotContain("dlq.late");
        assertThat(commands.run(create + "--allow-loss")).contains("cleanup.policy=delete");
        commands.run("config set --topic late cleanup.policy=delete");
        assertThat(commands.run(create + "--delay 90d")).doesNotContain("deletes");
        commands.run("config set --topic late retention.bytes=5000000");
        assertThat(commands.run(ExitCode.FAILED, create.strip())).contains("retention.bytes=-1");
    }

    @Test
    void doctorFindsRetentionThatIsShorterThanTheWaits() {
        commands.run("queue create brief --topic brief");
        produce("brief", "a1");
        assertThat(work("brief", 1, "", AcknowledgeType.ACCEPT)).hasSize(1);
        assertThat(commands.run("doctor --group brief --observe 1")).containsPattern("ok +retention");

        commands.run("config set --topic brief retention.ms=500000");
        commands.run("config set --group brief errors.deadletterqueue.topic.name=");
        String warning = "group brief can wait 511000 ms, but topic brief deletes it after 500000 ms";
        assertThat(commands.run("doctor --group brief --observe 1")).contains(warning);
        InProcessCommands.eventually(() -> assertThat(commands.run("doctor")).contains(warning));
        InProcessCommands.eventually(() -> assertThat(groupPage("brief")).contains(warning));
    }

    @Test
    void resetAndPurgeIgnoreTheTimesOfTransactionMarkers() {
        commands.run("topic create replayed -c retention.ms=-1");
        Map<String, Object> config = client();
        config.put("transactional.id", "replay");
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (long timeMs : List.of(1L, 2L, 4L, 3L)) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("replayed", 0, timeMs, null, "at" + timeMs));
                producer.commitTransaction();
            }
        }
        commands.run("consume replayed --group replayed -n 1");
        assertThat(commands.run("group reset replayed --from @4 --dry-run")).containsPattern("replayed +0 +4");
        assertThat(commands.run("topic purge replayed --before @4")).startsWith("Purged 4 offsets of topic replayed.");
        assertThat(commands.run("consume replayed --to end"))
                .contains("at4", "at3")
                .doesNotContain("at2");
        assertThat(commands.run("topic purge replayed --before @4 --json")).containsPattern("\"deletedRecords\" ?: ?0");
    }

    @Test
    void invalidOptionsCreateNothing() {
        assertThat(commands.run(ExitCode.USAGE, "queue create bad --topic bad --backoff 5"))
                .contains("--backoff");
        assertThat(commands.run(ExitCode.USAGE, "queue create bad --topic bad --dead-letters bad2"))
                .contains("dlq.");
        assertThat(commands.run(ExitCode.FAILED, "queue create bad --topic bad --attempts 99"))
                .contains("between");
        assertThat(commands.run(ExitCode.FAILED, "queue redrive bad")).contains("has no dead-letter topic");
        assertThat(commands.run("topic list")).doesNotContain("bad");
    }

    private long nextDueMs(String group) throws IOException {
        return new JsonMapper()
                .readTree(commands.run("group describe --json " + group))
                .at("/partitions/0/waits/nextDueMs")
                .asLong();
    }

    private String groupPage(String group) {
        URI page = URI.create("http://127.0.0.1:"
                + broker.consoleAddress().join().orElseThrow().getPort() + "/api/group?group=" + group);
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.sendAsync(
                            HttpRequest.newBuilder(page)
                                    .header("Authorization", "Bearer none")
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join()
                    .body();
        }
    }

    private Map<String, Object> client() {
        return new HashMap<>(Map.of("bootstrap.servers", InProcessCommands.address(broker)));
    }

    /** The first character of a job is its key. */
    private void produce(String topic, String... jobs) {
        try (var producer = new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
            for (String job : jobs) {
                var _ = producer.send(new ProducerRecord<>(topic, job.substring(0, 1), job));
            }
        }
    }

    /** Accepts the jobs that do not match a pattern. Returns all with their delivery counts. */
    private List<String> work(String name, int count, String failing, AcknowledgeType failure) {
        Map<String, Object> config = client();
        config.putAll(Map.of("group.id", name, "share.acknowledgement.mode", "explicit"));
        List<String> jobs = new ArrayList<>();
        try (var worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of(name));
            while (jobs.size() < count) {
                for (ConsumerRecord<String, String> job : worker.poll(Duration.ofMillis(100))) {
                    jobs.add(job.value() + '#' + job.deliveryCount().orElseThrow());
                    worker.acknowledge(job, job.value().matches(failing) ? failure : AcknowledgeType.ACCEPT);
                }
                worker.commitSync();
            }
        }
        return jobs;
    }
}
