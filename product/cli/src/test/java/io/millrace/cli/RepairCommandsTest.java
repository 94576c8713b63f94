package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.migration.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that repair a single broker after it has lost its metadata, or the state of its transactions. */
@Timeout(300)
@Tag("system")
class RepairCommandsTest {
    private static final InProcessCommands OFFLINE = new InProcessCommands("");

    @TempDir
    Path data;

    @Test
    void recoversWithoutMetadataAndDiscardsOnlyTheNamedUnknownLogs() throws Exception {
        try (var broker = new LocalCluster(data, Map.of())) {
            broker.run("topic create wanted --partitions 1");
            broker.run("topic create unwanted --partitions 1");
            broker.produce("wanted", "a", "b");
            broker.produce("unwanted", "old record");
        }
        assertThat(OFFLINE.run("log dump", data.toString()))
                .containsPattern(" wanted-0 topicId: \\S+ startOffset: 0 recoveryPoint: 2\n");
        Utils.delete(data.resolve("meta").toFile());

        assertThat(OFFLINE.run("cluster recover --data", data.toString()))
                .contains("0 topic(s)", "Nothing was changed");
        assertThat(OFFLINE.onTerminal("n\n", ExitCode.FAILED, "cluster recover --data " + data))
                .contains("0 topic(s)", "Continue?");
        assertThat(OFFLINE.run("cluster recover --execute --json --data", data.toString()))
                .contains("\"executed\":true");

        try (var broker = new LocalCluster(data, Map.of())) {
            eventually(() -> assertThat(broker.run("topic unknown")).contains("\nwanted ", "\nunwanted "));
            assertThat(broker.run("topic discard unwanted")).contains("Nothing was changed", "1 unknown log(s)");
        }
        assertThat(isInASegment("old record")).isTrue();

        try (var broker = new LocalCluster(data, Map.of())) {
            eventually(() -> assertThat(broker.run("topic unknown")).contains("\nwanted ", "\nunwanted "));
            broker.run("topic create unwanted --partitions 1");
            broker.produce("unwanted", "new");
            assertThat(broker.run("topic discard unwanted --execute")).startsWith("Deleted 1 unknown log(s)");

            eventually(() -> broker.run(ExitCode.NOT_FOUND, "topic discard unwanted --execute"));
            broker.run("topic adopt wanted");
        }
        try (var broker = new LocalCluster(data, Map.of())) {
            assertThat(broker.read("wanted")).containsExactly("0:a", "1:b");
            assertThat(broker.read("unwanted")).containsExactly("0:new");
            assertThat(broker.run("topic unknown")).startsWith("No broker reports");
        }
        assertThat(isInASegment("old record")).isFalse();
    }

    private boolean isInASegment(String value) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith("0.log")).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(value)) {
                    return true;
                }
            }
            return false;
        }
    }

    @Test
    void listsAndAbortsOnlyTheHangingTransaction() throws Exception {
        try (var broker = new LocalCluster(data, Map.of())) {
            broker.run("topic create orders --partitions 1");
            broker.run("topic create payments --partitions 1");
            broker.produce("orders", "before");
            leaveOpenTransaction(broker, "orders");
            broker.produce("orders", "after");
            broker.logs()
                    .admin()
                    .deleteTopics(List.of(Topic.TRANSACTION_STATE_TOPIC_NAME))
                    .all()
                    .get();
        }
        try (var broker = new LocalCluster(data, Map.of())) {
            leaveOpenTransaction(broker, "payments");
            assertThat(broker.run("transaction list --json"))
                    .contains("payments")
                    .doesNotContain("orders");
            assertThat(broker.run("transaction describe payments"))
                    .contains("state Ongoing", "open since")
                    .containsPattern("\npayments +0\n");
            String json = broker.run("transaction list --hung --json");
            assertThat(json).hasLineCount(1).contains("\"topic\":\"orders\",\"partition\":0", "\"startOffset\":1,");
            String producer = json.replaceFirst("(?s).*\"producerId\":(\\d+).*", "$1");
            assertThat(broker.run("transaction list --hung")).containsPattern("\norders +0 +" + producer + " +1\n");

            broker.run(ExitCode.NOT_FOUND, "transaction abort --topic payments --partition 0 --producer " + producer);
            broker.run("transaction abort --topic orders --partition 0 --producer " + producer);

            assertThat(broker.read("orders")).containsExactly("0:before", "2:after");
            assertThat(broker.run("transaction list --hung")).isEqualTo("There are no hanging transactions.\n");
            assertThat(broker.run("transaction list")).containsPattern("payments +Ongoing");
        }
    }

    /** The transactional id is the name of the topic. */
    private static void leaveOpenTransaction(LocalCluster broker, String topic) throws Exception {
        var producer = broker.producer(Map.of("transactional.id", topic, "transaction.timeout.ms", 900_000));
        try {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "open")).get();
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    @Test
    void recoveryKeepsRecordsWhoseLongerRetentionIsLost(@TempDir Path older) throws Exception {
        try (var broker = new LocalCluster(data, Map.of())) {
            broker.run("topic create orders --partitions 1 --config retention.ms=3600000");
            broker.run("topic create plain --partitions 1");
        }
        copyMetadata(older);
        try (var broker = new LocalCluster(data, Map.of())) {
            broker.run("config set retention.ms=30d --topic orders");
        }
        Utils.delete(data.resolve("meta").toFile());
        Files.move(older, data.resolve("meta"));

        List<String> commands = OFFLINE.run("cluster recover --execute --data", data.toString())
                .lines()
                .filter(line -> line.startsWith("  millrace "))
                .map(line -> line.substring("  millrace ".length()))
                .toList();

        try (var broker = new LocalCluster(data, Map.of())) {
            assertThat(broker.run("config get retention.ms --topic orders")).contains("-1");
            assertThat(broker.run("config get retention.ms --topic plain")).contains("-1");
            commands.forEach(broker::run);
            assertThat(broker.run("config get retention.ms --topic orders")).contains("3600000");
            assertThat(broker.run("config get retention.ms --topic plain")).contains("604800000");
        }
    }

    private void copyMetadata(Path older) throws IOException {
        try (var files = Files.list(data.resolve("meta"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, older.resolve(file.getFileName()));
            }
        }
    }

    @Test
    void recoveryNeedsConsentIfItMayUndoARevocation(@TempDir Path older) throws Exception {
        var settings = Map.of("super.users", "User:ANONYMOUS");
        String acl = " --user ann --read --topic orders";
        String recover = "cluster recover --data " + data;
        try (var broker = new LocalCluster(data, settings)) {
            broker.run("acl add" + acl);
        }
        assertThat(OFFLINE.run(recover + " --execute")).doesNotContain("changes of access");
        copyMetadata(older);
        try (var broker = new LocalCluster(data, settings)) {
            broker.run("acl remove" + acl);
        }
        Utils.delete(data.resolve("meta").toFile());
        Files.move(older, data.resolve("meta"));

        assertThat(OFFLINE.run(recover)).contains("changes of access", "--execute, and with --allow-lost-revocations");
        assertThat(OFFLINE.onTerminal("y\n", ExitCode.USAGE, recover + " --execute"))
                .contains("Nothing was changed", "--allow-lost-revocations");
        assertThatThrownBy(() -> new LocalCluster(data, settings).close()).hasMessageContaining("cluster recover");

        OFFLINE.run(recover + " --execute --allow-lost-revocations");
        try (var broker = new LocalCluster(data, settings)) {
            assertThat(broker.run("acl list")).contains("ann");
        }
    }
}
