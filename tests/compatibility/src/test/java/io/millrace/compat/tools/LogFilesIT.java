package io.millrace.compat.tools;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.KafkaTool;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the output of {@code millrace log} and Apache Kafka's DumpLogSegments for the log files of both brokers. */
final class LogFilesIT {
    private static final Map<String, String> ONE_PARTITION =
            Map.of("offsets.topic.num.partitions", "1", "group.initial.rebalance.delay.ms", "0");
    private static final Pattern RECORD = Pattern.compile("\\boffset: (\\d+) .* key: (\\{.*}) payload: (.*)$");
    private static final Pattern MARKER =
            Pattern.compile("\\boffset: (\\d+) .*endTxnMarker: (COMMIT|ABORT) coordinatorEpoch: (\\d+)");
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void toolsAgreeOnLogsOfApacheKafka() throws Exception {
        try (var kafka = StartedBroker.startOracle("log-files", with("transaction.state.log.num.partitions", "1"))) {
            var clients = new JavaClients(kafka.bootstrap());
            var topic = clients.createTopic("files", 2);
            writeTransactions(clients, topic);
            consume(clients, topic);
            Awaitility.await("the last marker")
                    .until(() -> clients.readCommitted(topic, 1).size() == 3);
            kafka.stop();
            var data = kafka.home().resolve("data");

            assertThat(kafkaRecords(data.resolve("__consumer_offsets-0"), "--offsets-decoder"))
                    .hasSizeGreaterThan(3)
                    .isEqualTo(millraceRecords(data.resolve("__consumer_offsets-0")));
            assertThat(kafkaRecords(data.resolve("__transaction_state-0"), "--transaction-log-decoder"))
                    .hasSizeGreaterThan(5)
                    .isEqualTo(millraceRecords(data.resolve("__transaction_state-0")));
            var markers = kafkaMarkers(data.resolve(topic + "-0"));
            assertThat(markers).hasSize(4).isEqualTo(millraceMarkers(data.resolve(topic + "-0")));
            assertThat(millrace("log", "verify", data.toString(), "--records")).contains("no damage found");
        }
    }

    @Test
    void toolsAgreeOnLogsOfTheBrokerUnderTest() throws Exception {
        try (var broker = StartedBroker.start("log-files", ONE_PARTITION)) {
            var clients = new JavaClients(broker.bootstrap());
            var topic = clients.createTopic("files", 2);
            consume(clients, topic);
            broker.stop();
            var offsets = broker.home().resolve("data/topics/__consumer_offsets-0");

            assertThat(kafkaRecords(offsets, "--offsets-decoder"))
                    .hasSizeGreaterThan(3)
                    .isEqualTo(millraceRecords(offsets));
        }
    }

    private static Map<String, String> with(String key, String value) {
        var all = new HashMap<>(ONE_PARTITION);
        all.put(key, value);
        return all;
    }

    /** Commits two transactions and aborts two. */
    private static void writeTransactions(JavaClients clients, String topic) throws Exception {
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", "files"))) {
            producer.initTransactions();
            for (int i = 0; i < 4; i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, 0, "k", "v" + i)).get(30, SECONDS);
                producer.send(new ProducerRecord<>(topic, 1, "k", "v" + i)).get(30, SECONDS);
                if (i % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
    }

    /** Makes a member join a classic group, commit and leave. */
    private static void consume(JavaClients clients, String topic) throws Exception {
        try (KafkaProducer<String, String> producer = clients.producer()) {
            producer.send(new ProducerRecord<>(topic, 0, "k", "last")).get(30, SECONDS);
        }
        try (KafkaConsumer<String, String> consumer = clients.consumer(
                Map.of("group.id", "files", "group.protocol", "classic", "isolation.level", "read_committed"))) {
            consumer.subscribe(List.of(topic));
            assertThat(hasRecords(consumer)).isTrue();
            consumer.commitSync();
        }
    }

    private static boolean hasRecords(KafkaConsumer<String, String> consumer) {
        long deadline = System.nanoTime() + JavaClients.LIMIT.toNanos();
        while (System.nanoTime() < deadline) {
            if (!consumer.poll(Duration.ofMillis(100)).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static List<String> kafkaRecords(Path log, String decoder) throws IOException {
        var lines = new ArrayList<String>();
        for (String line : kafka(log, decoder).lines().toList()) {
            var record = RECORD.matcher(line);
            if (record.find()) {
                var key = JSON.readTree(record.group(2)).path("data");
                var payload = record.group(3);
                var value = payload.startsWith("{") ? JSON.readTree(payload).path("data") : null;
                lines.add(record.group(1) + ' ' + describe(key, value));
            }
        }
        return lines;
    }

    private static String describe(JsonNode key, @Nullable JsonNode value) {
        if (key.has("transactionalId")) {
            return key.path("transactionalId").asText()
                    + ' '
                    + (value == null
                            ? "deleted"
                            : fieldValues(
                                            value,
                                            "producerId",
                                            "producerEpoch",
                                            "transactionTimeoutMs",
                                            "transactionLastUpdateTimestampMs",
                                            "transactionStartTimestampMs")
                                    + value.path("transactionStatus").asText()
                                    + partitions(value));
        }
        if (key.has("topic")) {
            return fieldValues(key, "group", "topic", "partition")
                    + (value == null
                            ? "deleted"
                            : fieldValues(value, "offset", "leaderEpoch", "metadata", "commitTimestamp"));
        }
        return fieldValues(key, "group")
                + (value == null
                        ? "deleted"
                        : fieldValues(value, "protocolType", "generation", "protocol", "leader") + members(value));
    }

    private static String partitions(JsonNode value) {
        var all = new ArrayList<String>();
        value.path("transactionPartitions")
                .forEach(topic -> topic.path("partitionIds")
                        .forEach(id -> all.add(topic.path("topic").asText() + '-' + id.asInt())));
        return all.stream().sorted().toList().toString();
    }

    private static String members(JsonNode value) {
        var all = new ArrayList<String>();
        value.path("members")
                .forEach(member -> all.add(fieldValues(member, "memberId", "groupInstanceId", "clientId", "clientHost")
                        + member.path("rebalanceTimeout")
                                .asText(member.path("rebalanceTimeoutMs").asText())
                        + ' '
                        + member.path("sessionTimeout")
                                .asText(member.path("sessionTimeoutMs").asText())));
        return all.toString();
    }

    private static List<String> millraceRecords(Path log) throws IOException {
        var lines = new ArrayList<String>();
        for (JsonNode record : millraceDump(log)) {
            var key = record.path("key");
            var value = record.path("value").isNull() ? null : record.path("value");
            lines.add(record.path("offset").asText() + ' ' + describeMillrace(key, value));
        }
        return lines;
    }

    private static String describeMillrace(JsonNode key, @Nullable JsonNode value) {
        if (!key.path("type").asText().equals("transaction")) {
            return describe(key, value);
        }
        var all = new ArrayList<String>();
        if (value != null) {
            value.path("partitions").forEach(partition -> all.add(partition.asText()));
        }
        return key.path("transactionalId").asText()
                + ' '
                + (value == null
                        ? "deleted"
                        : fieldValues(
                                        value,
                                        "producerId",
                                        "producerEpoch",
                                        "timeoutMs",
                                        "lastUpdateTimestamp",
                                        "startTimestamp")
                                + value.path("state").asText()
                                + all.stream().sorted().toList());
    }

    private static String fieldValues(JsonNode node, String... fields) {
        var text = new StringBuilder();
        for (String field : fields) {
            text.append(node.path(field).isNull() ? "" : node.path(field).asText())
                    .append(' ');
        }
        return text.toString();
    }

    private static List<String> kafkaMarkers(Path log) {
        return kafka(log, "--print-data-log")
                .lines()
                .map(MARKER::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1) + ' ' + found.group(2) + ' ' + found.group(3))
                .toList();
    }

    private static List<String> millraceMarkers(Path log) throws IOException {
        var markers = new ArrayList<String>();
        for (JsonNode record : millraceDump(log)) {
            var control = record.path("key").path("control");
            if (!control.isMissingNode()) {
                markers.add(record.path("offset").asText()
                        + ' '
                        + control.asText().toUpperCase(Locale.ROOT)
                        + ' '
                        + record.path("value").path("coordinatorEpoch").asText());
            }
        }
        return markers;
    }

    private static List<JsonNode> millraceDump(Path log) throws JsonProcessingException {
        var records = new ArrayList<JsonNode>();
        for (String line : millrace("log", "dump", log.toString(), "--records", "--json")
                .lines()
                .toList()) {
            JSON.readTree(line).path("records").forEach(records::add);
        }
        return records;
    }

    private static String millrace(String... arguments) {
        var command =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString()));
        command.addAll(List.of(arguments));
        return ForkedCommand.of(command).run().assertSucceeded().out();
    }

    private static String kafka(Path log, String option) {
        return KafkaTool.command(
                        "org.apache.kafka.tools.DumpLogSegments", "--deep-iteration", option, "--files", segments(log))
                .run()
                .assertSucceeded()
                .out();
    }

    private static String segments(Path log) {
        try (Stream<Path> files = Files.list(log)) {
            return String.join(
                    ",",
                    files.map(Path::toString)
                            .filter(name -> name.endsWith(".log"))
                            .sorted()
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
