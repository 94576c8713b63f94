package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Set-up and reports of tiered storage, with stores in directories. */
@Timeout(300)
@Tag("system")
class TieredStorageCommandsTest {
    private static final String CREATE =
            "topic create logs -c remote.storage.enable=true -c internal.segment.bytes=1000";

    private final Path directory;
    private final List<BrokerServer> brokers = new ArrayList<>();

    TieredStorageCommandsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stopAll() {
        brokers.reversed().forEach(BrokerServer::closeWithCluster);
        brokers.clear();
    }

    private String url(String store) {
        return "file://" + directory.resolve(store);
    }

    private BrokerServer start(String name, String url, String... more) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of(
                "remote.storage.url", url,
                "remote.log.manager.task.interval.ms", "50",
                "remote.storage.restore.point.interval.ms", "0"));
        for (int at = 0; at < more.length; at += 2) {
            settings.put(more[at], more[at + 1]);
        }
        brokers.add(InProcessCommands.broker(directory.resolve(name), settings));
        return brokers.getLast();
    }

    /** Each record gets a segment of its own. */
    private static void produce(BrokerServer broker, int count) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", InProcessCommands.address(broker));
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            for (int record = 0; record < count; record++) {
                producer.send(new ProducerRecord<>("logs", "x".repeat(630))).get();
            }
        }
    }

    private static void awaitDescription(InProcessCommands commands, String... parts) {
        eventually(() -> assertThat(commands.run("topic describe logs --json")).contains(parts));
    }

    private static String get(InetSocketAddress server, String path) throws Exception {
        try (var http = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:" + server.getPort() + path);
            return http.send(
                            HttpRequest.newBuilder(uri)
                                    .header("Authorization", "Bearer none")
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    @Test
    void reportsBytesLagAndErrorsWhileTheDirectoryIsUnmounted() throws Exception {
        BrokerServer broker = start("a", url("archive"), "console.listen", "0", "metrics.listen", "0");
        InProcessCommands commands = InProcessCommands.of(broker);
        InetSocketAddress console = broker.consoleAddress().join().orElseThrow();
        InetSocketAddress metrics = broker.metricsAddress().orElseThrow();
        commands.run(CREATE);
        produce(broker, 3);
        awaitDescription(commands, "\"localBytes\":2100,\"remoteBytes\":1400,", "\"uploadLagBytes\":0,");
        assertThat(commands.run("topic describe logs"))
                .contains("Tiered storage: 1.4 kB remote, 2.1 kB local on the leaders, 0 B to upload")
                .contains("Restore point: none");
        assertThat(commands.run("doctor")).contains(url("archive") + " works. It has 1.4 kB of records");

        Files.move(directory.resolve("archive"), directory.resolve("unmounted"));
        produce(broker, 1);

        String advice = "Mount the same directory on all brokers";
        awaitDescription(commands, "\"remoteBytes\":1400,", "\"uploadLagBytes\":700,", advice);
        assertThat(directory.resolve("archive")).doesNotExist();
        assertThat(get(console, "/api/topic?topic=logs")).contains("\"remoteBytes\":1400,", advice);
        assertThat(get(console, "/api/overview")).contains(advice);
        assertThat(get(metrics, "/metrics"))
                .containsPattern("millrace_remote_size_bytes\\{topic=\"logs\"} 1400")
                .containsPattern("millrace_remote_upload_lag_bytes\\{topic=\"logs\"} 700")
                .containsPattern("millrace_remote_failing_partitions 1")
                .containsPattern("millrace_remote_requests_total\\{kind=\"put\"} [1-9]");

        Files.move(directory.resolve("unmounted"), directory.resolve("archive"));
        commands.run("config set remote.storage.restore.point.interval.ms=200");

        awaitDescription(commands, "\"remoteBytes\":2100,", "\"uploadError\":\"\"");
        eventually(() -> assertThat(commands.run("topic describe logs")).containsPattern("Restore point: .* old"));
    }

    @Test
    void doctorFindsUnusableStoreBeforeAnyTopicIsTiered() throws Exception {
        Files.createFile(directory.resolve("file"));

        assertThat(InProcessCommands.of(start("a", url("file"))).run(ExitCode.FAILED, "doctor"))
                .contains("The object store does not work for broker 0", "file is not a directory");
    }

    @Test
    void urlCanChangeUntilTheFirstUpload() throws Exception {
        InProcessCommands first = InProcessCommands.of(start("a", url("typo")));
        first.run(CREATE);
        assertThat(first.run("doctor")).contains(url("typo") + " works");
        stopAll();
        assertThatThrownBy(() -> start("a", ""))
                .hasMessageContainingAll("has tiered topics", "remote.storage.url=" + url("typo"));

        BrokerServer corrected = start("a", url("archive"));
        produce(corrected, 2);
        awaitDescription(InProcessCommands.of(corrected), "\"remoteBytes\":700,");
        stopAll();

        assertThatThrownBy(() -> start("a", url("typo")))
                .hasMessageContaining("Start it with remote.storage.url=" + url("archive"));
        InProcessCommands.of(start("a", url("archive") + "/"))
                .run("config set --topic logs remote.storage.enable=false remote.log.delete.on.disable=true");
        stopAll();
        assertThat(InProcessCommands.of(start("a", "")).run("doctor")).doesNotContain("object store");
    }

    @Test
    void rejectsTieredTopicWhileBrokersDiffer() throws Exception {
        BrokerServer first = start("a", url("archive"));
        start("b", url("other"), "join", InProcessCommands.address(first));
        InProcessCommands commands = InProcessCommands.of(first);
        eventually(() -> assertThat(first.image().brokers().values()).hasSize(2).noneMatch(each -> each.fenced()));

        assertThat(commands.run(ExitCode.FAILED, CREATE)).contains("Start all brokers with the same value");
        assertThat(commands.run(ExitCode.FAILED, "doctor"))
                .contains(url("archive") + " on broker 0; " + url("other") + " on broker 1");
    }

    @Test
    void brokerWithoutUrlDoesNotJoinClusterWithTieredTopic() throws Exception {
        BrokerServer first = start("a", url("archive"));
        InProcessCommands commands = InProcessCommands.of(first);
        commands.run(CREATE);

        assertThatThrownBy(() -> start("b", "", "join", InProcessCommands.address(first)))
                .hasMessageContaining("Start it with remote.storage.url=" + url("archive"));

        start("b", url("archive"), "join", InProcessCommands.address(first));
        eventually(() -> commands.run("topic create second -c remote.storage.enable=true"));
    }
}
