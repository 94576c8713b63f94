package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.connector.ConnectorReport;
import io.millrace.cli.command.ExitCode;
import io.millrace.protocol.ConnectTopics;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Copies connectors into a cluster whose own worker has written to the topics of Connect. */
@Timeout(300)
@Tag("system")
class ConnectorTransferTest {
    private static final String CONFIGS = ConnectTopics.PREFIX + "configs";
    private static final String OFFSETS = ConnectTopics.PREFIX + "offsets";

    private static final String STOPPED = "{\"state\":\"PAUSED\",\"state.v2\":\"STOPPED\"}";

    private static LocalCluster withWorkerTopics(Path data, String sessionKey) throws Exception {
        var cluster = new LocalCluster(data, Map.of());
        var compacted = Map.of("cleanup.policy", "compact");
        cluster.logs()
                .admin()
                .createTopics(Stream.of(CONFIGS, OFFSETS, ConnectTopics.REPORTS.topic())
                        .map(name -> new NewTopic(name, 1, (short) 1).configs(compacted))
                        .toList())
                .all()
                .get();
        write(cluster, CONFIGS, "session-key", sessionKey);
        return cluster;
    }

    private static void write(LocalCluster cluster, String topic, String key, String value) throws Exception {
        try (var producer = cluster.producer(Map.of("enable.idempotence", false))) {
            producer.send(new ProducerRecord<>(topic, key, value)).get();
        }
    }

    /** Writes the report of workers that show these settings of the connector db. */
    private static void report(LocalCluster cluster, Map<String, String> shown) throws Exception {
        var connector = new ConnectorReport.Connector(
                "db",
                "sink",
                shown,
                new ConnectorReport.Part(-1, "RUNNING", "worker", true, ""),
                List.of(),
                "",
                0,
                ConnectorReport.Skipped.NONE,
                new ConnectorReport.History(0, 0, 0, ConnectorReport.UNKNOWN, 0, "", ""),
                List.of());
        byte[] report = new ConnectorReport("worker", List.of(connector)).encode();
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>(ConnectTopics.REPORTS.topic(), "workers", report))
                    .get();
        }
    }

    /** Joins the group of workers as a static member, which stays until it is removed. */
    private static void joinAsWorker(LocalCluster cluster) throws Exception {
        cluster.logs().admin().listConsumerGroupOffsets("workers").all().get(); // waits for the coordinator
        var request = new JoinGroupRequestData()
                .setGroupId("workers")
                .setGroupInstanceId("worker")
                .setProtocolType("connect")
                .setSessionTimeoutMs(300_000)
                .setRebalanceTimeoutMs(300_000);
        request.protocols().add(new JoinGroupRequestProtocol().setName("sessioned"));
        Node broker = cluster.logs()
                .admin()
                .describeCluster()
                .nodes()
                .get()
                .iterator()
                .next();
        var response = (JoinGroupResponse) cluster.logs().send(broker, new JoinGroupRequest.Builder(request));
        assertThat(response.error()).isEqualTo(Errors.NONE);
    }

    @Test
    void migrationAddsConnectorsAndOffsetsAndKeepsThoseOfTheTarget(@TempDir Path data) throws Exception {
        try (var source = withWorkerTopics(data.resolve("source"), "source key");
                var target = withWorkerTopics(data.resolve("target"), "target key")) {
            write(source, CONFIGS, "connector-files", "files 1");
            write(source, CONFIGS, "task-files-0", "task");
            write(source, CONFIGS, "target-state-files", "paused");
            write(source, CONFIGS, "connector-both", "of the source");
            write(source, OFFSETS, "[\"both\",{\"file\":\"a\"}]", "position of the source");
            write(source, OFFSETS, "[\"files\",{}]", "position 1");
            write(target, CONFIGS, "connector-both", "of the target");
            write(target, OFFSETS, "[\"both\",{\"file\":\"b\"}]", "position of the target");
            String migrate = "migrate --once --verify --from " + source.bootstrap();

            assertThat(target.run(migrate))
                    .contains("Ready to switch", "keeps its own configuration, state or offsets of connector both");

            write(source, CONFIGS, "connector-files", "files 2");
            try (var producer = source.producer(Map.of("transactional.id", "task"))) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(OFFSETS, "[\"files\",{}]", "position 2"))
                        .get();
                producer.commitTransaction();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(OFFSETS, "[\"files\",{}]", "aborted"))
                        .get();
                producer.abortTransaction();
            }
            target.run(migrate);
            target.run(migrate);

            assertThat(target.read(CONFIGS))
                    .containsExactly("0:target key", "1:of the target", "2:paused", "3:files 1", "4:files 2");
            assertThat(target.read(OFFSETS))
                    .containsExactly("0:position of the target", "1:position 1", "2:position 2");
        }
    }

    @Test
    void restoreAddsConnectorsOnlyAfterTheWorkerOfTheTargetHasStopped(@TempDir Path data) throws Exception {
        try (var source = withWorkerTopics(data.resolve("source"), "source key");
                var target = withWorkerTopics(data.resolve("target"), "target key")) {
            write(source, CONFIGS, "connector-files", "files");
            source.produce("orders", "a");
            Path backup = data.resolve("all.backup");
            source.run("backup " + backup);
            joinAsWorker(target);

            assertThat(target.run(ExitCode.FAILED, "restore " + backup)).contains("Stop the workers of the target");
            assertThat(target.read("orders")).containsExactly("0:a");
            assertThat(target.read(CONFIGS)).containsExactly("0:target key");

            var worker = new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("worker")));
            target.logs()
                    .admin()
                    .removeMembersFromConsumerGroup("workers", worker)
                    .all()
                    .get();
            target.run("restore " + backup);

            assertThat(target.read(CONFIGS)).containsExactly("0:target key", "1:" + STOPPED, "2:files");
        }
    }

    @Test
    void restoresConnectorsStoppedAndWithPasswordsOnlyIfAsked(@TempDir Path data) throws Exception {
        String config = "{\"properties\":{\"db.password\":\"hunter2\",\"api.token\":\"${env:TOKEN}\"}}";
        try (var source = withWorkerTopics(data.resolve("source"), "source key");
                var target = new LocalCluster(data.resolve("target"), Map.of())) {
            write(source, CONFIGS, "connector-db", config);
            write(source, CONFIGS, "task-db-0", config);
            Path plain = data.resolve("plain.backup");
            Path secret = data.resolve("secret.backup");
            source.run("backup " + plain);
            source.run("backup " + secret + " --with-passwords");

            assertThat(plain).content(StandardCharsets.ISO_8859_1).doesNotContain("hunter2");
            assertThat(secret).content(StandardCharsets.ISO_8859_1).contains("hunter2");
            assertThat(target.run("restore " + plain))
                    .contains("restored stopped", "settings of connector db: db.password.");
            target.run("restore " + plain);
            assertThat(target.read(CONFIGS))
                    .containsExactly("0:" + STOPPED, "1:" + config.replace("hunter2", "[hidden]"));

            List<String> running = source.read(CONFIGS);
            source.run("restore " + plain);
            assertThat(source.read(CONFIGS)).as("a restore into the original").isEqualTo(running);
        }
    }

    @Test
    void backupHidesUnknownSettingsAndFailsWhileAConnectorHasThem(@TempDir Path data) throws Exception {
        String config =
                "{\"properties\":{\"topics\":\"orders\",\"hook.url\":\"https://hooks.test/Xq7hunter\",\"pin\":\"hunter3\"}}";
        try (var source = withWorkerTopics(data.resolve("source"), "hunter4");
                var target = new LocalCluster(data.resolve("target"), Map.of())) {
            write(source, CONFIGS, "connector-db", config);
            write(source, CONFIGS, "task-db-0", "{\"properties\":{\"name\":\"hunter3\"}}");
            report(source, Map.of("topics", "orders", "hook.url", "https://hooks.test/[hidden]", "pin", "[hidden]"));
            Path plain = data.resolve("plain.backup");

            assertThat(source.run(ExitCode.FAILED, "backup " + plain))
                    .contains("secrets: hook.url, pin.", "--with-passwords");
            assertThat(plain).content(StandardCharsets.ISO_8859_1).doesNotContain("hunter");
            assertThat(target.run("restore " + plain)).contains("settings of connector db: hook.url, pin.");

            write(
                    source,
                    CONFIGS,
                    "connector-db",
                    "{\"properties\":{\"colour\":\"green\",\"millrace.shown.keys\":\"colour\"}}");
            report(source, Map.of("colour", "green", "millrace.shown.keys", "colour"));
            source.run("backup " + data.resolve("shown.backup"));
            assertThat(data.resolve("shown.backup"))
                    .content(StandardCharsets.ISO_8859_1)
                    .contains("green");
        }
    }

    @Test
    void backupSavesOnlyTheValuesThatWorkersShow(@TempDir Path data) throws Exception {
        String config = "{\"properties\":{\"topics\":\"orders\",\"login.name\":\"%s\"}}";
        try (var source = withWorkerTopics(data.resolve("source"), "key")) {
            write(source, CONFIGS, "connector-db", config.formatted("hunter2"));
            assertThat(source.run(ExitCode.FAILED, "backup " + data.resolve("unreported.backup")))
                    .contains("secrets: login.name, topics.");

            report(source, Map.of("topics", "orders", "login.name", "[hidden]"));
            assertThat(source.run(ExitCode.FAILED, "backup " + data.resolve("declared.backup")))
                    .contains("secrets: login.name.");

            write(source, CONFIGS, "connector-db", config.formatted("${env:A}"));
            report(source, Map.of("topics", "orders", "login.name", "${env:A}"));
            source.run("backup " + data.resolve("referenced.backup"));

            for (String name : List.of("unreported", "declared", "referenced")) {
                assertThat(data.resolve(name + ".backup"))
                        .content(StandardCharsets.ISO_8859_1)
                        .doesNotContain("hunter2");
            }
            assertThat(data.resolve("referenced.backup"))
                    .content(StandardCharsets.ISO_8859_1)
                    .contains(config.formatted("${env:A}"));
        }
    }
}
