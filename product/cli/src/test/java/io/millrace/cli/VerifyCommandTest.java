package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.admin.GiveUpCall;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.ClusterAdmin;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One broker, so damage has no intact copy. Each topic has three batches with one record. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class VerifyCommandTest {
    private Path data;
    private BrokerServer broker;
    private InProcessCommands commands;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        data = directory;
        broker = InProcessCommands.broker(
                data,
                Map.of(
                        "console.listen",
                        "0",
                        "metrics.listen",
                        "0",
                        "log.verify.interval.ms",
                        "-1",
                        "group.share.min.heartbeat.interval.ms",
                        "200",
                        "group.share.heartbeat.interval.ms",
                        "200"));
        commands = InProcessCommands.of(broker);
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    private void fill(String topic) throws Exception {
        fill(broker, topic);
    }

    private static void fill(BrokerServer broker, String topic) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", InProcessCommands.address(broker));
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            for (String value : List.of("first", "amount=1000", "third")) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
    }

    private void damageSecondRecord(String topic) throws IOException {
        Path segment = data.resolve("topics/" + topic + "-0/00000000000000000000.log");
        int at = Files.readString(segment, ISO_8859_1).indexOf("1000");
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {'9'}), at);
        }
    }

    private static HttpResponse<String> get(InetSocketAddress server, String path) throws Exception {
        try (var http = HttpClient.newHttpClient()) {
            return http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getPort() + path))
                            .header("Authorization", "Bearer none")
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    private String console(String path) throws Exception {
        return get(broker.consoleAddress().join().orElseThrow(), path).body();
    }

    private HttpResponse<String> monitoring(String path) throws Exception {
        return get(broker.metricsAddress().orElseThrow(), path);
    }

    @Test
    void namesDamageEverywhereUntilItsRecordsAreDeleted() throws Exception {
        fill("ledger");
        fill("other");
        assertThat(commands.run("cluster verify --topic ledger")).contains("All records are intact.");
        damageSecondRecord("ledger");
        String finding = "The records of ledger-0 at offsets 1 to 1 are damaged on broker 0";

        assertThat(commands.run("cluster verify --topic other --json")).contains("\"logs\":1,", "\"damagedRanges\":0,");
        assertThat(commands.run(ExitCode.FAILED, "cluster verify"))
                .contains(finding, "No replica has an intact copy", "topic give-up ledger --partition 0");

        assertThat(commands.run(ExitCode.FAILED, "cluster verify -t ledger --json"))
                .contains("\"firstOffset\":1,\"lastOffset\":1,\"cause\":\"checksum\",\"state\":\"no_intact_copy\"");
        assertThat(commands.run(ExitCode.FAILED, "doctor")).containsPattern("ERROR +records +" + finding);
        assertThat(console("/api/overview")).contains(finding);
        assertThat(monitoring("/health/records").statusCode()).isEqualTo(503);
        assertThat(monitoring("/health/records").body()).contains(finding);
        assertThat(monitoring("/health/ready").statusCode()).isEqualTo(200);
        assertThat(monitoring("/metrics").body())
                .containsPattern("millrace_corrupt_batches_total [1-9]")
                .contains("millrace_damaged_offsets{first_offset=\"1\",last_offset=\"1\",partition=\"0\","
                        + "state=\"no_intact_copy\",topic=\"ledger\"} 1.0");
        assertThat(commands.run(ExitCode.FAILED, "consume ledger --until-end")).startsWith("first\n");
        assertThat(commands.run("consume ledger --from 2 --until-end")).isEqualTo("third\n");

        commands.run("topic purge ledger");
        assertThat(commands.run("doctor")).contains("has no damaged records now");
        assertThat(monitoring("/health/records").statusCode()).isEqualTo(200);
    }

    @Test
    void consoleShowsTheRecordsBeforeDamageAndReportsIt() throws Exception {
        fill("viewed");
        damageSecondRecord("viewed");

        assertThat(console("/api/records?from=oldest&topic=viewed"))
                .contains("first")
                .doesNotContain("amount");
        assertThat(console("/api/records?from=offset&value=1&topic=viewed")).doesNotContain("amount");

        eventually(() -> assertThat(commands.run(ExitCode.FAILED, "doctor")).contains("viewed-0 at offsets 1 to 1"));
        assertThat(console("/api/records?from=offset&value=1&topic=viewed")).contains("offsets 1 to 1 are damaged");
        commands.run("topic purge viewed");
    }

    @Test
    void backgroundCheckStartsWhenItIsTurnedOn() throws Exception {
        fill("unread");
        damageSecondRecord("unread");

        commands.run("config set log.verify.interval.ms=0");

        eventually(() -> assertThat(commands.run(ExitCode.FAILED, "doctor")).contains("unread-0 at offsets 1 to 1"));
        commands.run("config set log.verify.interval.ms=-1");
        commands.run("topic purge unread");
    }

    @Test
    void shareGroupGetsNoDamagedRecord() throws Exception {
        fill("jobs");
        damageSecondRecord("jobs");

        commands.run("config set --group workers share.auto.offset.reset=earliest");
        assertThat(commands.run(ExitCode.FAILED, "consume jobs --share workers --count 3"))
                .startsWith("first\n")
                .doesNotContain("third");

        eventually(() -> assertThat(commands.run(ExitCode.FAILED, "doctor")).contains("jobs-0 at offsets 1 to 1"));
        commands.run("topic purge jobs");
    }

    @Test
    void givesUpOnlyTheDamagedOffsets() throws Exception {
        fill("lost");
        assertThat(commands.run("topic give-up lost --execute")).contains("No damaged records are known");
        damageSecondRecord("lost");
        commands.run(ExitCode.FAILED, "cluster verify --topic lost");

        assertThat(commands.run("topic give-up lost"))
                .containsPattern("0 +1 +1 +0 +no intact copy")
                .contains("add --execute.");
        assertThat(commands.run("topic give-up lost --dry-run --yes")).contains("add --execute instead of --dry-run.");
        assertThat(commands.onTerminal("n\n", ExitCode.FAILED, "topic give-up lost"))
                .contains("partition 0 on broker 0: 1 to 1");
        commands.run(ExitCode.USAGE, "topic give-up lost --partition 1");
        commands.run(ExitCode.NOT_FOUND, "topic give-up nothing");
        assertThat(commands.run("topic give-up lost --partition 0 --execute --json"))
                .contains("\"firstOffset\":1,\"lastOffset\":1,\"broker\":0,\"state\":\"given_up\"");

        assertThat(commands.run("consume lost --until-end")).isEqualTo("first\nthird\n");
        commands.run("cluster verify --topic lost");
        assertThat(commands.run("cluster changes")).contains("damaged offsets 1 to 1 given up on broker 0");
        assertThat(monitoring("/metrics").body()).contains("millrace_given_up_offsets_total 1");
    }

    @Test
    void doctorNamesLostFilesOfAnUnusedLogAndReturnedLogs(@TempDir Path other) throws Exception {
        Map<String, String> settings = Map.of("log.verify.interval.ms", "-1");
        try (BrokerServer first = InProcessCommands.broker(other, settings)) {
            fill(first, "unused");
        }
        Files.delete(other.resolve("topics/unused-0/00000000000000000000.log"));
        Files.createDirectories(other.resolve("returned/id/old-0"));

        try (BrokerServer second = InProcessCommands.broker(other, settings)) {
            eventually(() -> assertThat(InProcessCommands.of(second).run(ExitCode.FAILED, "doctor"))
                    .contains("unused-0 at offsets 0 to 2", "returned/id/old-0 on broker 0"));
        }
    }

    @Test
    void rejectsAnUnknownTopicAndAnInvalidRate() {
        commands.run(ExitCode.NOT_FOUND, "cluster verify --topic nothing");
        commands.run(ExitCode.USAGE, "cluster verify --throttle 0");
    }

    @Test
    void needsThePermissionToAlterTheCluster(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of("super.users", "User:root", "allow.everyone.if.no.acl.found", "true");
        try (BrokerServer guarded = InProcessCommands.broker(directory, settings);
                var admin = new ClusterAdmin(Map.of("bootstrap.servers", InProcessCommands.address(guarded)))) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                            new AccessControlEntry(
                                    "User:ANONYMOUS", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
                    .all()
                    .get();

            eventually(() -> assertThat(InProcessCommands.of(guarded).run(ExitCode.FAILED, "cluster verify"))
                    .containsIgnoringCase("alter"));
            var giveUp = new GiveUpCall.Request(0, "t", 0, 1, 1, true, false);
            assertThatThrownBy(() -> admin.call(GiveUpCall.TYPE, giveUp))
                    .hasMessageContaining("needs the operation ALTER on");
        }
    }
}
