package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import io.millrace.sql.continuous.Pipeline;
import io.millrace.sql.continuous.WindowRules;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Continuous queries against one broker. The group of each has the name of its output. */
@Timeout(300)
@Tag("system")
class ContinuousSqlTest {
    private static final long MINUTE_MS = 60_000;

    @TempDir
    static Path files;

    private static long firstMs;
    private static BrokerServer broker;
    private static InProcessCommands commands;
    private static Map<String, Object> connection;
    private static KafkaProducer<String, String> producer;

    private final List<RunningQuery> running = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        firstMs = Instant.now()
                .minus(Duration.ofDays(1))
                .truncatedTo(ChronoUnit.HOURS)
                .toEpochMilli();
        System.setProperty(
                Contexts.DIRECTORY_PROPERTY, files.resolve("contexts").toString());
        broker = InProcessCommands.broker(files.resolve("data"), Map.of("num.partitions", "1"));
        commands = InProcessCommands.of(broker);
        connection = Map.of("bootstrap.servers", InProcessCommands.address(broker));
        producer = new KafkaProducer<>(connection, new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    static void stop() {
        producer.close(Duration.ZERO);
        broker.close();
        System.clearProperty(Contexts.DIRECTORY_PROPERTY);
    }

    @AfterEach
    void stopQueries() {
        running.forEach(RunningQuery::close);
    }

    static LongStream seeds() {
        return LongStream.iterate(Long.getLong("seed", 2), seed -> seed + 1).limit(Integer.getInteger("sql.seeds", 2));
    }

    /** An even seed has a filter before the windows, and an odd seed has shorter windows. The seed chooses the rest. */
    @ParameterizedTest
    @MethodSource("seeds")
    void chainGivesWhatOneQueryGives(long seed) {
        var random = new Random(seed * 1_000_003);
        String input = "in" + seed;
        String middle = "middle" + seed;
        String output = "out" + seed;
        int partitions = random.nextInt(2, 5);
        commands.run("topic create " + input + " --partitions " + partitions);
        commands.run("topic create " + middle + " --partitions " + random.nextInt(1, 4));
        boolean filters = seed % 2 == 0;
        String rows = " FROM " + input + " WHERE value.level = 'ERROR'";
        String key = List.of("key", "value.shop AS key", "NULL AS key").get(random.nextInt(3));
        Pipeline first = filters
                ? pipeline("SELECT " + key + ", value.n, value.shop" + rows, input, middle, 0)
                : pipeline(
                        "SELECT value.shop AS key, value.shop, sum(value.n) AS n" + rows + " GROUP BY ALL",
                        input,
                        middle,
                        1);
        String sums = "value.shop, sum(value.n) AS n";
        Pipeline second = pipeline("SELECT " + sums + " FROM " + middle + " GROUP BY ALL", middle, output, 5);

        int records = 1_500;
        int backlog = List.of(0, records / 2, records).get(random.nextInt(3));
        sendEvents(random, input, partitions, 0, backlog);
        RunningQuery[] processes = {run(first), run(second), random.nextBoolean() ? run(first) : null};
        for (int step = 0; step < 3; step++) {
            int share = (records - backlog) / 3;
            sendEvents(random, input, partitions, backlog + step * share, backlog + (step + 1) * share);
            int index = random.nextInt(2);
            RunningQuery restarted = Objects.requireNonNull(processes[index]);
            eventually(() -> assertThat(restarted.messages()).containsAnyOf("Reading", "Standing by"));
            restarted.close();
            processes[index] = run(index == 0 ? first : second);
        }
        // Only now may idleness close windows, because a pause of this thread would make old records late.
        stopQueries();
        running.clear();
        RunningQuery last = run(withShortIdle(second));
        eventually(() -> assertThat(last.messages()).contains("Reading"));
        run(withShortIdle(first));
        String window =
                "strftime(make_timestamp(epoch_ms(time) // 300000 * 300000000 + %d)::TIMESTAMP, '%%Y-%%m-%%dT%%H:%%M:%%SZ')";
        List<String> once = commands.run(
                        "sql --json",
                        "SELECT %s AS window_start, %s AS window_end, %s%s GROUP BY ALL"
                                .formatted(window.formatted(0), window.formatted(300_000_000), sums, rows))
                .lines()
                .filter(line -> line.startsWith("{"))
                .toList();
        assertThat(once).hasSizeGreaterThan(10);
        awaitValues(output, once);

        last.close();
        long resetMs = firstMs + (random.nextBoolean() ? 10 : 12) * MINUTE_MS;
        commands.run("group reset " + output + " --from " + Instant.ofEpochMilli(resetMs));
        run(withShortIdle(second));
        String firstWindow = "{\"window_start\":\"" + Instant.ofEpochMilli(firstMs + 15 * MINUTE_MS);
        long repeated =
                once.stream().filter(row -> row.compareTo(firstWindow) > 0).count();
        eventually(() -> assertThat(values(output)).hasSizeGreaterThanOrEqualTo(once.size() + (int) repeated));
        assertThat(values(output)).as("no window is written in part").hasSameElementsAs(once);
    }

    /** Records are a second apart, and out of order within the grace period. */
    private static void sendEvents(Random random, String topic, int partitions, int from, int to) {
        for (int n = from; n < to; n++) {
            String level = n % 97 == 0 ? "50" : random.nextInt(4) == 0 ? "\"INFO\"" : "\"ERROR\"";
            var _ = producer.send(new ProducerRecord<>(
                    topic,
                    random.nextInt(partitions),
                    firstMs + n * 1_000L + random.nextInt(5_000),
                    "host" + random.nextInt(50),
                    "{\"level\":%s,\"shop\":\"s%d\",\"n\":%d}".formatted(level, random.nextInt(3), n)));
        }
        producer.flush();
    }

    @Test
    void leavesOutRecordsBeforeItsFirstTimeAlsoAfterARestart() {
        commands.run("topic create unsorted");
        Pipeline recent = pipeline("SELECT valueText AS v FROM unsorted", "unsorted", "recent", 0);
        send("unsorted", 0, firstMs + 1, "a");
        send("unsorted", 0, firstMs, "old");
        RunningQuery query = run(recent, firstMs + 1);
        awaitValues("recent", List.of("{\"v\":\"a\"}"));
        query.close();

        send("unsorted", 0, firstMs, "older");
        send("unsorted", 0, firstMs + 2, "b");
        run(recent, firstMs + 9);
        awaitValues("recent", List.of("{\"v\":\"a\"}", "{\"v\":\"b\"}"));
    }

    @Test
    void writesLateAndFailingRecordsOnceAsDeadLetters() {
        commands.run("topic create amounts");
        send("amounts", 0, firstMs, "{\"n\":\"1\"}", "{\"n\":\"x\"}", "{\"n", "{\"n\":\"2\"}");
        send("amounts", 0, firstMs + 2 * MINUTE_MS, "{\"n\":\"4\"}");
        String sql = "SELECT sum(value.n::INT) AS n FROM amounts";
        var sums = new Pipeline("amounts", "sums", "sums", sql, windows(1, 3_600_000), "rejected");
        RunningQuery query = run(sums);
        eventually(() -> assertThat(read("rejected")).hasSize(2));
        send("amounts", 0, firstMs, "{\"n\":\"8\"}");
        eventually(() -> assertThat(read("rejected")).hasSize(3));
        query.close();
        assertThat(query.messages()).contains("Dead letters of this process so far: 3.");

        run(withShortIdle(sums));
        eventually(() -> assertThat(values("sums"))
                .map(row -> row.replaceFirst(".*:", ""))
                .containsExactly("3}", "4}"));
        assertThat(read("rejected"))
                .map(letter -> header(letter, "offset") + ' ' + header(letter, "reason") + ' ' + letter.value())
                .containsExactly("1 failed {\"n\":\"x\"}", "2 undecodable {\"n", "5 late {\"n\":\"8\"}");
        assertThat(header(read("rejected").getFirst(), "message")).contains("'x'");
        assertThat(commands.run(ExitCode.USAGE, "sql --into sums -g sums --dead-letters amounts", sql))
                .contains("a topic of its own");
    }

    @Test
    void countsUnsortedHistoryAndKeepsLateRecordsByDefault() {
        commands.run("topic create history");
        for (int minute : List.of(9, 0, 5, 0, 1)) {
            send(
                    "history",
                    0,
                    firstMs + minute * MINUTE_MS,
                    Collections.nCopies(60, "{}").toArray(String[]::new));
        }
        RunningQuery query = run(withShortIdle(pipeline("SELECT count(*) AS n FROM history", "history", "visits", 1)));
        eventually(() -> assertThat(values("visits"))
                .map(row -> row.replaceFirst(".*:", ""))
                .containsExactly("120}", "60}", "60}", "60}"));
        assertThat(commands.run("topic list")).doesNotContain("dlq.visits");

        send("history", 0, firstMs, "late");
        awaitValues("dlq.visits", List.of("late"));
        query.close();
        assertThat(query.messages()).contains("They are in 'dlq.visits'");
    }

    @Test
    void refusesRowsThatTheOutputWouldDeleteAtOnce() {
        commands.run("topic create archive");
        commands.run("topic create brief -c retention.ms=3600000");
        send("archive", 0, firstMs, "old");
        Pipeline copy = pipeline("FROM archive", "archive", "brief", 0);

        String refusal = commands.run(ExitCode.FAILED, "sql --into brief -g brief", copy.sql());
        assertThat(values("brief")).isEmpty();
        assertThat(commands.run(
                        ExitCode.FAILED,
                        "sql --into brief -g hours --window 2h --check",
                        "SELECT count(*) FROM archive"))
                .contains("its window starts");

        commands.run(refusal.replaceFirst("(?s).*millrace (config set .*? --topic brief).*", "$1"));
        copyUntil(copy, "old");
    }

    @Test
    void refusesNewQueryWithFieldThatNoStoredRecordHas() {
        commands.run("topic create calls");
        String check = "sql --into failed-calls -g failed-calls --check";
        String sql = "FROM calls WHERE value.error IS NOT NULL";
        commands.run(ExitCode.DONE, check, sql);

        send("calls", 0, firstMs, "{\"n\":1}");
        assertThat(commands.run(ExitCode.USAGE, "sql --into failed-calls -g failed-calls", sql))
                .contains("value.error", "(value->>'$.error')");
        commands.run(ExitCode.DONE, check, "FROM calls WHERE (value->>'$.error') IS NOT NULL");

        send("calls", 0, firstMs, "{\"error\":1}");
        for (int i = 0; i < 150; i++) {
            send("calls", 0, firstMs, "{\"n\":1}");
        }
        commands.run(ExitCode.DONE, check, sql);
    }

    @Test
    void stopsAtTheFirstRecordsOfAnEmptyTopicIfTheyLackAField() {
        commands.run("topic create fresh");
        Pipeline typo = pipeline("SELECT value.total FROM fresh", "fresh", "totals", 0);
        RunningQuery query = run(typo);
        eventually(() -> assertThat(query.messages()).contains("Reading"));
        running.clear();
        send("fresh", 0, firstMs, "{\"sum\":1}");

        eventually(() -> assertThatThrownBy(query::messages).hasMessageContaining("has the field value.total"));
        assertThat(commands.run(ExitCode.USAGE, "sql --into totals -g totals", typo.sql()))
                .contains("value.total");
        copyUntil(pipeline("SELECT value.sum FROM fresh", "fresh", "totals", 0), "{\"sum\":1}");
    }

    @Test
    void refusesAnAbsentFieldInAChangedQueryButNotOneThatHasBecomeRare() {
        commands.run("topic create rare");
        Pipeline errors = pipeline("SELECT value.error FROM rare", "rare", "errors", 0);
        send("rare", 0, firstMs, "{\"error\":1}");
        copyUntil(errors, "{\"error\":1}");
        assertThat(commands.run(ExitCode.USAGE, "sql --into errors -g errors", "SELECT value.code FROM rare"))
                .contains("has the field value.code");

        commands.run("topic purge rare --yes");
        send("rare", 0, firstMs, "{\"n\":1}");
        copyUntil(errors, "{\"error\":1}", "{\"error\":null}");
    }

    @Test
    void copiesRecordsThatHaveExpiredInTheInputToo() {
        commands.run("topic create aged");
        send("aged", 0, firstMs - Duration.ofDays(10).toMillis(), "expired");
        send("aged", 0, firstMs, "young");
        copyUntil(pipeline("FROM aged", "aged", "aged-copy", 0), "expired", "young");
    }

    @Test
    void changedMaskWaitsUntilTheOldOneHasStopped() {
        commands.run("topic create users --partitions 2 -c cleanup.policy=compact");
        RunningQuery old = run(pipeline("FROM users", "users", "masked", 0));
        eventually(() -> assertThat(old.messages()).contains("Reading 2"));
        assertThat(commands.run("topic describe masked")).containsPattern("cleanup.policy\\W+compact");

        RunningQuery mask = run(pipeline("SELECT key, 'hidden' AS value FROM users", "users", "masked", 0));
        eventually(() -> assertThat(mask.messages()).contains("runs another query"));
        assertThat(mask.messages()).doesNotContain("Reading");
        old.close();
        send("users", 0, firstMs, "a");
        send("users", 1, firstMs, "b");
        awaitValues("masked", List.of("hidden", "hidden"));
    }

    @Test
    void neitherSkipsNorRepeatsRecordsAfterLosingItsPlace() throws Exception {
        commands.run("topic create events --partitions 2");
        Pipeline copy = pipeline("FROM events", "events", "copy", 0);
        String command = "sql --into copy -g copy --from end";
        send("events", 0, firstMs, "1");
        send("events", 1, firstMs, "2");
        copyUntil(copy, "1", "2");

        send("events", 0, firstMs, "deleted", "3");
        try (Admin admin = Admin.create(connection)) {
            admin.deleteRecords(Map.of(new TopicPartition("events", 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
        }
        commands.run(advice(commands.run(ExitCode.FAILED, command, copy.sql())));
        try (Admin admin = Admin.create(connection)) {
            admin.createPartitions(Map.of("events", NewPartitions.increaseTo(3)))
                    .all()
                    .get();
        }
        try (var informed = new KafkaProducer<>(connection, new StringSerializer(), new StringSerializer())) {
            informed.send(new ProducerRecord<>("events", 2, "k", "4")).get();
        }
        copyUntil(copy, "1", "2", "3", "4");

        commands.run("group delete copy");
        String refusal = commands.run(ExitCode.USAGE, command, copy.sql());
        commands.run(advice(refusal).replace("START", "end"));
        send("events", 1, firstMs, "5");
        copyUntil(copy, "1", "2", "3", "4", "5");
    }

    private void copyUntil(Pipeline copy, String... expected) {
        RunningQuery query = run(copy);
        awaitValues(copy.output(), List.of(expected));
        query.close();
    }

    private static String advice(String message) {
        return message.substring(message.indexOf("group reset")).strip().replaceFirst("\\.$", "");
    }

    private static Pipeline pipeline(String sql, String input, String output, int windowMinutes) {
        return new Pipeline(
                input, output, output, sql, windowMinutes == 0 ? null : windows(windowMinutes, 3_600_000), null);
    }

    private static WindowRules windows(long minutes, long idleMs) {
        return new WindowRules(minutes * MINUTE_MS, 10_000, idleMs, 0);
    }

    private static Pipeline withShortIdle(Pipeline pipeline) {
        WindowRules rules = pipeline.windows();
        return new Pipeline(
                pipeline.input(),
                pipeline.output(),
                pipeline.group(),
                pipeline.sql(),
                rules == null ? null : windows(rules.sizeMs() / MINUTE_MS, 1_000),
                pipeline.deadLetters());
    }

    private RunningQuery run(Pipeline pipeline) {
        return run(pipeline, 0);
    }

    private RunningQuery run(Pipeline pipeline, long fromMs) {
        running.add(new RunningQuery(InProcessCommands.address(broker), pipeline, files, fromMs));
        return running.getLast();
    }

    private static void send(String topic, int partition, long timeMs, String... values) {
        for (String value : values) {
            var _ = producer.send(new ProducerRecord<>(topic, partition, timeMs, value, value));
        }
        producer.flush();
    }

    private void awaitValues(String topic, List<String> expected) {
        eventually(() -> assertThat(values(topic))
                .as(running.stream()
                        .map(RunningQuery::messages)
                        .toList()
                        .toString()
                        .replace("%", "%%"))
                .hasSizeGreaterThanOrEqualTo(expected.size()));
        assertThat(values(topic)).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static List<String> values(String topic) {
        return read(topic).stream().map(ConsumerRecord::value).toList();
    }

    private static List<ConsumerRecord<String, String>> read(String topic) {
        Map<String, Object> config = new HashMap<>(connection);
        config.putAll(Map.of(
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest",
                "allow.auto.create.topics", false));
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList());
            var ends = consumer.endOffsets(consumer.assignment());
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
        }
        return records;
    }

    private static String header(ConsumerRecord<?, ?> letter, String name) {
        return Utils.utf8(letter.headers().lastHeader("__dlq.errors." + name).value());
    }
}
