package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import io.millrace.api.find.FindCall;
import io.millrace.api.find.FindCall.Page;
import io.millrace.api.find.FindQuery;
import io.millrace.api.find.TimelineEntry;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.ClusterAdmin;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Searches a broker in this JVM with the command, the operation and the HTTP API. A plain consumer judges the answers. */
@Tag("system")
@Timeout(300)
class FindCommandTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final long SEED = Long.getLong("seed", 1);
    private static final long NOW_MS = System.currentTimeMillis();
    private static final int SPREAD_MS = 3_600_000;
    private static final int KEYS = 600;

    private static Path directory;
    private static BrokerServer broker;
    private static InProcessCommands commands;
    private static ClusterAdmin admin;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        broker = InProcessCommands.broker(
                temporary.resolve("data"),
                Map.of(
                        "http.listen", "127.0.0.1:0",
                        "remote.storage.url", "file://" + Files.createDirectory(temporary.resolve("bucket")),
                        "log.retention.check.interval.ms", "200",
                        "log.cleaner.backoff.ms", "200",
                        "remote.log.manager.task.interval.ms", "200"));
        commands = InProcessCommands.of(broker);
        admin = new ClusterAdmin(client(Map.of()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    private static Map<String, Object> client(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", InProcessCommands.address(broker));
        return all;
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(client(settings), new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static void send(String topic, String... keysAndValues) {
        try (var producer = producer(Map.of())) {
            for (String each : keysAndValues) {
                String[] parts = each.split(":", 2);
                var _ = producer.send(new ProducerRecord<>(topic, Utils.utf8(parts[0]), Utils.utf8(parts[1])));
            }
        }
    }

    private static Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "input", ".json"), text);
    }

    private static FindQuery query(String text, String key, String trace, String topics) {
        return new FindQuery(
                text, key, trace, List.of(), "", List.of(topics), Optional.empty(), Optional.empty(), false, 1_000);
    }

    /** Returns the last page, with the entries of all. */
    private static Page search(FindQuery query, long patienceMs) {
        var request = new FindCall.Request(query, "", patienceMs);
        List<TimelineEntry> entries = new ArrayList<>();
        while (true) {
            Page page = admin.call(FindCall.TYPE, request);
            entries.addAll(page.entries());
            if (page.isLast()) {
                return new Page(entries, "", 0, page.summary());
            }
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(page.waitMs()));
            request = request.after(page);
        }
    }

    private static Page search(FindQuery query) {
        return search(query, 60_000);
    }

    private static String trace(int number) {
        return "%032x".formatted(0xabcdef00L + number);
    }

    /** Writes transactions of which a third abort, with timestamps in no order, and each key to any partition. */
    private static void generate(Random random, String codec, int transactions, String... topics) {
        try (var producer =
                producer(Map.of("transactional.id", "generator", "compression.type", codec, "linger.ms", 50))) {
            producer.initTransactions();
            for (int t = 0; t < transactions; t++) {
                producer.beginTransaction();
                for (int i = 0; i < 400 * topics.length; i++) {
                    byte[] noise = new byte[200];
                    random.nextBytes(noise);
                    String value = "{\"order\":\"o-" + random.nextInt(KEYS) + "\",\"pad\":\""
                            + HexFormat.of().formatHex(noise) + "\"}";
                    var next = new ProducerRecord<>(
                            topics[i % topics.length],
                            random.nextInt(2),
                            NOW_MS - random.nextInt(SPREAD_MS),
                            Utils.utf8("k" + random.nextInt(KEYS)),
                            random.nextInt(20) == 0 ? null : Utils.utf8(value));
                    next.headers()
                            .add(
                                    "traceparent",
                                    Utils.utf8("00-" + trace(random.nextInt(KEYS)) + "-00f067aa0ba902b7-01"));
                    var _ = producer.send(next);
                }
                producer.flush();
                if (t % 3 == 1) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
    }

    /** The cleaner waits until a log's own files are flushed. Small appends may be only in the journal, which a large one bypasses. */
    private static void flushSegments(String topic) throws Exception {
        try (var producer = producer(Map.of())) {
            for (int partition : List.of(0, 1)) {
                var large = new ProducerRecord<>(topic, partition, Utils.utf8("large"), new byte[550_000]);
                large.headers().add("traceparent", new byte[0]);
                producer.send(large).get();
            }
        }
    }

    private static List<ConsumerRecord<String, String>> consume(String... topics) throws Exception {
        List<TopicPartition> partitions = Stream.of(topics)
                .flatMap(topic -> Stream.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1)))
                .toList();
        List<ConsumerRecord<String, String>> all = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(
                client(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 10)),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            for (TopicPartition id : partitions) {
                long end = offset(id, OffsetSpec.latest());
                while (consumer.position(id) < end) {
                    consumer.poll(Duration.ofMillis(100)).forEach(all::add);
                }
            }
        }
        return all;
    }

    private static long offset(TopicPartition id, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(id, spec)).partitionResult(id).get().offset();
    }

    private static void judge(FindQuery query, Stream<ConsumerRecord<String, String>> expected) {
        Page found = search(query);

        assertThat(found.summary().gaps()).isEmpty();
        assertThat(found.entries().stream().map(entry -> {
                    ByteBuffer value = entry.record().orElseThrow().value();
                    return entry.topic()
                            + entry.partition()
                            + '@'
                            + entry.offset()
                            + (value == null ? null : Utils.utf8(value));
                }))
                .as("seed %d, %s", SEED, query)
                .containsExactlyElementsOf(expected.sorted(
                                Comparator.<ConsumerRecord<String, String>>comparingLong(ConsumerRecord::timestamp)
                                        .thenComparing(ConsumerRecord::topic)
                                        .thenComparingInt(ConsumerRecord::partition)
                                        .thenComparingLong(ConsumerRecord::offset))
                        .map(each -> each.topic() + each.partition() + '@' + each.offset() + each.value())
                        .toList());
    }

    private static void judgeRandomSearches(Random random, String pattern, String... topics) throws Exception {
        List<ConsumerRecord<String, String>> all = consume(topics);
        for (int i = 0; i < 6; i++) {
            int number = random.nextInt(KEYS);
            String key = "k" + number;
            long from = NOW_MS - random.nextInt(SPREAD_MS);
            long to = from + SPREAD_MS / 2;
            judge(
                    query("", key, "", pattern),
                    all.stream().filter(each -> each.key().equals(key)));
            judge(
                    query("", "", trace(number), pattern),
                    all.stream()
                            .filter(each -> Utils.utf8(each.headers()
                                            .lastHeader("traceparent")
                                            .value())
                                    .contains(trace(number))));
            judge(
                    new FindQuery(
                            "",
                            key,
                            "",
                            List.of(),
                            "",
                            List.of(pattern),
                            Optional.of(from),
                            Optional.of(to),
                            false,
                            1_000),
                    all.stream()
                            .filter(each ->
                                    each.key().equals(key) && each.timestamp() >= from && each.timestamp() < to));
            Map<String, ConsumerRecord<String, String>> byPartition = new TreeMap<>();
            all.stream()
                    .filter(each -> each.key().equals(key))
                    .forEach(each -> byPartition.put(each.topic() + each.partition(), each));
            judge(
                    new FindQuery(
                            "",
                            key,
                            "",
                            List.of(),
                            "",
                            List.of(pattern),
                            Optional.empty(),
                            Optional.empty(),
                            true,
                            1_000),
                    byPartition.values().stream()
                            .collect(Collectors.toMap(
                                    ConsumerRecord::topic,
                                    each -> each,
                                    (one, other) -> one.timestamp() > other.timestamp() ? one : other))
                            .values()
                            .stream());
        }
        judge(
                query("O-17\" ", "", "", pattern),
                all.stream().filter(each -> each.value() != null && each.value().contains("o-17\"")));
    }

    @Test
    void findsWhatAConsumerReadsWhileTheTopicsChange() throws Exception {
        var random = new Random(SEED);
        String[] topics = {"gen.plain", "gen.compacted"};
        commands.run("topic create gen.plain --partitions 2 --config segment.bytes=1048576");
        commands.run("topic create gen.compacted --partitions 2 --config segment.bytes=1048576"
                + " --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0");
        generate(random, "none", 6, topics);
        generate(random, "zstd", 3, topics);
        judgeRandomSearches(random, "gen.*", topics);

        FindCall.Summary later = search(query("", "k-absent", "", "gen.*")).summary();
        assertThat(later.readBytes()).isLessThan(later.skippedBytes() / 4);
        assertThat(later.filterBytes()).isPositive().isLessThan(later.skippedBytes() / 100);

        // These records close the first segments, whose filters exist by now.
        generate(random, "none", 6, topics);
        generate(random, "lz4", 2, "gen.plain");
        flushSegments("gen.compacted");
        admin.deleteRecords(Map.of(new TopicPartition("gen.plain", 0), RecordsToDelete.beforeOffset(1_234)))
                .all()
                .get();
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(consume("gen.compacted").stream()
                                .filter(each -> each.offset() < 100)
                                .collect(Collectors.groupingBy(ConsumerRecord::partition, Collectors.counting()))
                                .values())
                        .allMatch(count -> count < 90));
        judgeRandomSearches(random, "gen.*", topics);

        commands.run("topic delete gen.plain --yes");
        commands.run("topic create gen.plain --partitions 2");
        generate(random, "none", 3, "gen.plain");
        judgeRandomSearches(random, "gen.p*", "gen.plain");
    }

    @Test
    void readsTieredSegments() throws Exception {
        var random = new Random(SEED);
        commands.run(
                "topic create cold --partitions 2 --config segment.bytes=1048576 --config remote.storage.enable=true"
                        + " --config local.retention.bytes=1");
        generate(random, "none", 12, "cold");
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> offset(new TopicPartition("cold", 0), OffsetSpec.earliestLocal()) > 0);

        assertThat(search(query("", "k1", "", "cold")).isComplete()).isTrue();
        judgeRandomSearches(random, "cold", "cold");
    }

    @Test
    void findsAJsonKeyAsItWasPrintedAlsoWithFilters() {
        commands.run("topic create spelled");
        try (var producer = producer(Map.of())) {
            for (int i = 0; i < 300; i++) {
                for (String key : List.of("{\"shop\": \"nl\", \"id\": %d}", "Struct{id=%d}", "[\"nl\", %d]")) {
                    var _ = producer.send(new ProducerRecord<>("spelled", Utils.utf8(key.formatted(i)), new byte[500]));
                }
            }
        }
        assertThat(commands.run(ExitCode.NOT_FOUND, "find --topic spelled --key other"))
                .contains("Not found");

        for (String key : List.of("{\"shop\":\"nl\",\"id\":7}", "7", "[\"nl\",7]")) {
            assertThat(commands.run("find --topic spelled --key " + key)).contains("Found 1 record");
        }
        assertThat(commands.run("find --topic spelled", "\"id\":7}")).contains("Found 1 record");
    }

    @Test
    void findsKeysAndTextInEachFormat() throws IOException {
        String order = "{\"type\":\"record\",\"name\":\"O\",\"fields\":[{\"name\":\"id\",\"type\":\"long\"}]}";
        commands.run("schema register fmt.avro-key " + file(order));
        commands.run("schema register fmt.avro-value " + file(order));
        commands.run("produce fmt.avro --format json --schema fmt.avro-value --key-schema fmt.avro-key --file "
                + file("{\"key\":{\"id\":4711},\"value\":{\"id\":90210}}\n{\"key\":{\"id\":1},\"value\":{\"id\":2}}"));
        Path proto =
                Files.writeString(directory.resolve("o.proto"), "syntax = \"proto3\"; message P { int64 id = 1; }");
        commands.run("schema register fmt.proto-value " + proto);
        commands.run("produce fmt.proto --schema fmt.proto-value --file " + file("{\"id\":90210}"));
        send("fmt.json", "\"4711\":{\"name\":\"M\\u00fcller\"}", "47110:MÜLLER");
        try (var producer = producer(Map.of())) {
            var _ = producer.send(new ProducerRecord<>("fmt.long", Longs.toByteArray(4711), Utils.utf8("binary key")));
        }

        assertThat(commands.run("find --key 4711 --topic fmt.*"))
                .contains(
                        "fmt.avro-0@0  {\"id\":4711}  {\"id\":90210}",
                        "fmt.json-0@0",
                        "binary key",
                        "Found 3 records in 4 topics");
        assertThat(commands.run("find 90210 --topic fmt.*")).contains("fmt.avro-0@0", "fmt.proto-0@0", "Found 2");
        assertThat(commands.run("find --topic fmt.*", "Müller ")).contains("Found 2");
        assertThat(commands.run("find --topic fmt.avro,fmt.json --where value.id==2"))
                .contains("fmt.avro-0@1", "Found 1");
        assertThat(commands.run(ExitCode.FAILED, "find --topic fmt.avro --where value.di==2"))
                .contains("No record has the field value.di");
        assertThat(commands.run(ExitCode.NOT_FOUND, "find 4712 --topic fmt.*")).contains("Not found in 4 topics");
        assertThat(commands.run("consume fmt.json --until-end --contains Müller --format %o"))
                .isEqualTo("0\n");
        assertThat(commands.run("consume fmt.long --until-end --key 4711")).isEqualTo("binary key\n");

        commands.run("produce fmt.avro --format json --file " + file("{\"valueBase64\":\"AAAAAGMCAw==\"}"));
        assertThat(commands.run(ExitCode.FAILED, "find 4712 --topic fmt.*"))
                .contains("Not searched: fmt.avro-0 (offset 2). Schema 99 is not in the registry.")
                .doesNotContain("Not found");
    }

    @Test
    void showsGroupsAndDeadLettersWithoutACopyOfTheRecord() throws Exception {
        send("jobs", "a:first", "b:second");
        commands.run("queue create packing --topic jobs");
        commands.run("config set --group packing errors.deadletterqueue.copy.record.enable=false");
        commands.run("consume jobs --share packing --reject --count 1");
        commands.run("consume jobs --group billing --count 1");

        eventually(() -> assertThat(commands.run("find --key a --topic jobs"))
                .contains(
                        "jobs-0@0  a  first\n    passed by billing, packing\n    given up by packing: dead letter dlq.packing-0@0",
                        "dlq.packing-0@0  null  null\n    dead letter for jobs-0@0, given up by packing",
                        "Found 1 record"));
        JsonNode second = JSON.readTree(commands.run("find --key b --topic jobs --json")
                .lines()
                .findFirst()
                .orElseThrow());
        assertThat(second.get("groups").toString()).isEqualTo("{\"billing\":\"behind\",\"packing\":\"behind\"}");
        assertThat(second.get("deadLetters")).isEmpty();

        commands.run("topic delete jobs --yes");
        send("jobs", "a:again");
        assertThat(commands.run("find --key a --topic jobs")).contains("again").doesNotContain("dead letter");
    }

    private static void sendLetter(String topic, long timeMs, String prefix, String... headers) {
        var letter = new ProducerRecord<byte[], byte[]>(topic, 0, timeMs, null, Utils.utf8("copy"));
        for (String header : headers) {
            String[] parts = header.split("=", 2);
            letter.headers()
                    .add(parts[0].matches("_.*|millrace.*") ? parts[0] : prefix + parts[0], Utils.utf8(parts[1]));
        }
        try (var producer = producer(Map.of())) {
            var _ = producer.send(letter);
        }
    }

    @Test
    void doesNotTakeALetterThatWasSentAgainForAnotherLetter() {
        send("tasks", "task-a:first");
        commands.run("topic create tasks.retry");
        commands.run("queue create sorting --topic tasks");
        commands.run("consume tasks --share sorting --reject --count 1");
        eventually(() ->
                assertThat(commands.run("find --key task-a --topic tasks")).contains("dlq.sorting-0@0"));
        commands.run("replay dlq.sorting --into tasks");
        commands.run("replay dlq.sorting --into tasks.retry");

        assertThat(commands.run("find --key task-a --topic tasks*"))
                .contains("tasks-0@1", "tasks.retry-0@0", "Found 3 records")
                .containsOnlyOnce("dead letter for")
                .containsOnlyOnce("given up by sorting:");
    }

    @Test
    void takesAReplayedLetterOfAQueryOrConnectorForAnOrdinaryRecordUntilItIsGivenUpAgain() {
        for (String prefix : List.of("__dlq.errors.", "__connect.errors.")) {
            String topic = prefix.contains("dlq") ? "late" : "failed";
            String[] origin = {"topic=source", "partition=0", "offset=0"};
            sendLetter(topic, NOW_MS, prefix, origin);
            commands.run("topic create " + topic + ".third");
            commands.run("replay " + topic + " --into " + topic + ".third");
            sendLetter(
                    topic + ".again", NOW_MS, prefix, "millrace.replayed.from=a-0@0", origin[0], origin[1], origin[2]);

            assertThat(search(query("source", "", "", topic + "*")).entries())
                    .hasSize(3)
                    .filteredOn(entry -> entry.deadLetterOf().isPresent())
                    .map(TimelineEntry::topic)
                    .containsExactly(topic, topic + ".again");
        }
    }

    @Test
    void linksLettersWithoutATopicIdOnlyToRecordsOfTheirTime() {
        try (var producer = producer(Map.of())) {
            var _ = producer.send(new ProducerRecord<>("again", 0, NOW_MS, Utils.utf8("k"), Utils.utf8("v")));
        }
        for (long ageMs : List.of(0L, 1_000L)) {
            sendLetter(
                    "dlq.again",
                    NOW_MS + 5,
                    "__dlq.errors.",
                    "topic=again",
                    "partition=0",
                    "offset=0",
                    "group=query" + ageMs,
                    "timestamp=" + (NOW_MS - ageMs));
            sendLetter(
                    "a.letters",
                    NOW_MS - ageMs,
                    "__connect.errors.",
                    "__dlq.errors.topic=other",
                    "__dlq.errors.partition=0",
                    "__dlq.errors.offset=7",
                    "topic=again",
                    "partition=0",
                    "offset=0",
                    "connector.name=sink" + ageMs);
        }
        commands.run("config set errors.deadletterqueue.group.enable=true --topic a.letters");

        List<TimelineEntry> timeline = search(query("", "k", "", "again")).entries();
        assertThat(timeline).map(TimelineEntry::topic).containsExactly("again", "a.letters", "dlq.again");
        assertThat(timeline.getFirst().deadLetters())
                .map(TimelineEntry.Letter::group)
                .containsExactly("connect-sink0", "query0");
    }

    @Test
    void findsATraceHeaderThatIsAJsonString() {
        sendLetter("quoted", NOW_MS, "", "traceparent=\"00-" + trace(1) + "-00f067aa0ba902b7-01\"");

        assertThat(search(query("", "", trace(1), "quoted")).entries()).hasSize(1);
    }

    @Test
    void namesAShortKeyOfAnUnknownSchemaAlsoWithFilters() {
        try (var producer = producer(Map.of())) {
            byte[] avro90210 = HexFormat.of().parseHex("000000004dc4810b");
            var _ = producer.send(new ProducerRecord<>("short", avro90210, new byte[50_000]));
        }

        assertThat(search(query("", "90211", "", "short")).isComplete()).isTrue();
        assertThat(search(query("", "90211", "", "short")).summary().skippedBytes())
                .isPositive();
        assertThat(commands.run(ExitCode.FAILED, "find --key 90210 --topic short"))
                .contains("Not searched: short-0 (offset 0). Schema 77 is not in the registry");
    }

    @Test
    void namesAnEnumKeyWhoseSchemaWasDeletedAlsoWithFilters() throws IOException {
        commands.run("schema register other-value " + file("\"string\""));
        commands.run("schema register state-key "
                + Files.writeString(
                        directory.resolve("s.proto"),
                        "syntax = \"proto3\"; enum S { NEW = 0; SHIPPED = 1; } message K { S state = 1; }"));
        commands.run("produce state --format json --key-schema state-key --file "
                + file("{\"key\":{\"state\":\"SHIPPED\"},\"value\":\"" + "x".repeat(50_000) + "\"}"));
        assertThat(commands.run("find --key SHIPPED --topic state")).contains("Found 1 record");

        commands.run("schema delete state-key --yes");
        commands.run("schema delete state-key --permanent --yes");

        assertThat(search(query("", "20000001", "", "state")).isComplete()).isTrue();
        assertThat(commands.run(ExitCode.FAILED, "find --key SHIPPED --topic state"))
                .contains("Not searched: state-0 (offset 0)", "is not in the registry");
    }

    @Test
    void searchesRandomIntegerKeysCompletelyAndWithFilters() {
        long[] keys = new Random(1).longs(5_000, 1L << 32, 1_000_000_000_000L).toArray();
        try (var producer = producer(Map.of())) {
            for (long key : keys) {
                var _ = producer.send(new ProducerRecord<>("longs", Longs.toByteArray(key), new byte[100]));
            }
        }

        assertThat(commands.run("find --topic longs --key " + keys[4_000])).contains("Found 1 record");
        Page later = search(query("", "alice", "", "longs"));
        assertThat(later.isComplete()).isTrue();
        assertThat(later.summary().skippedBytes()).isPositive();
    }

    @Test
    void onlyAMatchWaitsForAnOpenTransaction() {
        send("open", "a:before");
        try (var producer = producer(Map.of("transactional.id", "open"))) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("open", Utils.utf8("b"), Utils.utf8("undecided")));
            producer.flush();

            assertThat(search(query("", "a", "", "open")).isComplete()).isTrue();
            Page held = search(query("", "b", "", "open"), 0);
            assertThat(held.entries()).isEmpty();
            assertThat(held.summary().gaps())
                    .singleElement()
                    .asString()
                    .contains("open-0 (offset 1). An open transaction");
            producer.commitTransaction();
        }
        assertThat(search(query("", "b", "", "open")).entries()).hasSize(1);
    }

    @Test
    void namesDamagedOffsetsAndSearchesTheRest() throws IOException {
        for (String value : List.of("before", "to-be-damaged", "behind")) {
            send("damaged", "k:" + value);
        }
        try (var files = Files.walk(directory.resolve("data"))) {
            Path segment = files.filter(path -> path.toString().matches(".*/damaged-0[^/]*/0+\\.log"))
                    .findFirst()
                    .orElseThrow();
            try (var channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                int at = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("to-be-damaged");
                channel.write(ByteBuffer.wrap(new byte[] {'X'}), at);
            }
        }

        assertThat(commands.run(ExitCode.FAILED, "find --key k --topic damaged"))
                .contains(
                        "before",
                        "behind",
                        "Not searched: damaged-0 (offset 1). The records are damaged",
                        "incomplete");
    }

    @Test
    void boundsTheTimelineAndSaysSo() throws Exception {
        send("many", IntStream.range(0, 1_200).mapToObj(i -> "k:v" + i).toArray(String[]::new));
        commands.run("topic create large --config max.message.bytes=4000000");
        try (var producer = producer(Map.of("max.request.size", 4_000_000))) {
            for (int size : List.of(3_000_000, 1_500_000, 900_000, 900_000)) {
                producer.send(new ProducerRecord<>("large", Utils.utf8("k"), Utils.utf8("x".repeat(size))))
                        .get();
            }
        }

        assertThat(commands.run(ExitCode.FAILED, "find --key k --topic many"))
                .contains("v200\n", "v1199\n", "Found 1200 records", "Only the newest 1000")
                .doesNotContain("v199\n");
        assertThat(commands.run("find --key k --topic many --limit 2").lines()).hasSize(3);
        assertThat(search(query("", "k", "", "large")).entries())
                .map(entry -> entry.record().map(found -> found.valueSize()).orElse(0))
                .containsExactly(0, 1_500_000, 900_000, 900_000);
    }

    @Test
    void countsTheBytesThatItReadsAgainstTheQuota() {
        send("slow", Collections.nCopies(300, "k:" + "x".repeat(1_000)).toArray(String[]::new));
        commands.run("quota set --client-id slow --consume 1000");
        try (var slow = new ClusterAdmin(client(Map.of("client.id", "slow")))) {
            var request = new FindCall.Request(query("absent", "", "", "slow"), "", 0);
            Page first = slow.call(FindCall.TYPE, request);
            Page second = slow.call(FindCall.TYPE, request.after(first));

            assertThat(first.summary().readBytes()).isBetween(1L, 100_000L);
            assertThat(second.waitMs()).isPositive();
            assertThat(second.summary().gaps()).isEmpty();
            assertThat(search(request.query()).isComplete()).isTrue();
        }
    }

    @Test
    void refusesWhatItCannotSearch() {
        send("refusals", "k:v");

        assertThat(commands.run(ExitCode.USAGE, "find", " ")).contains("Name what to find");
        assertThat(commands.run(ExitCode.USAGE, "find x --latest")).contains("needs a key");
        assertThat(commands.run(ExitCode.USAGE, "find --key k --latest --where value.n==1"))
                .contains("outdated record");
        assertThat(commands.run(ExitCode.USAGE, "find --trace 4711")).contains("32 hex digits");
        assertThat(commands.run(ExitCode.USAGE, "find x --topic (a|b)")).contains("stands for any text");
        assertThat(commands.run(ExitCode.USAGE, "find x --topic __consumer_offsets"))
                .contains("internal topic");
        assertThat(commands.run(ExitCode.NOT_FOUND, "find x --topic refusals,refusal.*"))
                .contains("No topic matches 'refusal.*'");
        assertThatThrownBy(() -> admin.call(FindCall.TYPE, new FindCall.Request(FindQuery.NONE, "e30", 0)))
                .hasMessageContaining("The cursor is not that of a search");
    }

    @Test
    void httpContinuesASearchWithItsCursor() throws Exception {
        send("web.a", "k:{\"n\":1}");
        send("web.b", "k:{\"n\":2}");
        String url = broker.httpUrl().orElseThrow().replaceFirst("/v1/?$", "") + "/v1/find";
        try (var http = HttpClient.newHttpClient()) {
            var first = http.send(
                    HttpRequest.newBuilder(URI.create(url + "?key=k&topic=web.*&wait=0"))
                            .build(),
                    HttpResponse.BodyHandlers.ofString(UTF_8));
            JsonNode start = JSON.readTree(first.body());
            assertThat(start.path("more").asBoolean()).as(first.body()).isTrue();
            assertThat(start.get("complete").asBoolean()).isFalse();

            var next = HttpRequest.newBuilder(URI.create(url))
                    .POST(HttpRequest.BodyPublishers.ofString(
                            start.get("cursor").asText()));
            JsonNode end = JSON.readTree(http.send(next.build(), HttpResponse.BodyHandlers.ofString(UTF_8))
                    .body());
            assertThat(end.path("complete").asBoolean()).as(end.toString()).isTrue();
            assertThat(end.get("records")
                            .valueStream()
                            .map(each -> each.get("topic").asText() + each.get("value")))
                    .containsExactly("web.a{\"n\":1}", "web.b{\"n\":2}");
            assertThat(http.send(
                                    HttpRequest.newBuilder(URI.create(url + "?key=k&topic=none"))
                                            .build(),
                                    HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(404);
        }
    }

    @Test
    void sqlKeepsTheSchemasOfTheTopicsOfAPatternApart() throws IOException {
        String schema = "{'type':'record','name':'Value','fields':[{'name':'topic','type':'string'}%s]}";
        String status = ",{'name':'status','type':'string','default':'paid'}";
        commands.run(
                "schema register apart.a-value " + file(schema.formatted("").replace('\'', '"')));
        commands.run(
                "schema register apart.b-value " + file(schema.formatted(status).replace('\'', '"')));
        commands.run("produce apart.a --schema apart.a-value --file " + file("{\"topic\":\"z\"}"));
        commands.run("produce apart.b --schema apart.b-value --file " + file("{\"topic\":\"a\",\"status\":\"open\"}"));

        assertThat(commands.run("sql --json", "SELECT value.status FROM \"apart.*\" ORDER BY topic")
                        .lines())
                .containsExactly("{\"status\":null}", "{\"status\":\"open\"}");
        assertThat(commands.run(ExitCode.USAGE, "sql", "SELECT value.topic FROM \"apart.*\" ORDER BY topic"))
                .contains("not the selected field");
    }

    @Test
    void sqlReadsAPatternOfTopics() {
        send("sales.eu", "k:{\"n\":1}", "k:{\"n\":2}");
        send("sales.us", "k:{\"n\":30}");
        send("salesmen", "k:{\"n\":400}");

        assertThat(commands.run(
                                "sql --json",
                                "SELECT topic, sum(value.n)::INT AS n FROM \"sales.*\" GROUP BY ALL ORDER BY 1")
                        .lines())
                .containsExactly("{\"topic\":\"sales.eu\",\"n\":3}", "{\"topic\":\"sales.us\",\"n\":30}");
        assertThat(commands.run("sql --json", "SELECT value.n FROM latest.\"sales.*\" ORDER BY topic")
                        .lines())
                .containsExactly("{\"n\":2}", "{\"n\":30}");
        assertThat(commands.run("sql --json", "FROM salesmen")).doesNotContain("topic");
        assertThat(commands.run(ExitCode.NOT_FOUND, "sql", "FROM \"sale.*\"")).contains("No topic matches");
        assertThat(commands.run(ExitCode.USAGE, "sql --into all -g all", "FROM \"sales.*\""))
                .contains("one query for each topic");
    }
}
