package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace sql} against one broker. */
@Timeout(180)
@Tag("system")
class SqlCommandTest {
    @TempDir
    static Path files;

    private static BrokerServer broker;
    private static InProcessCommands commands;

    @BeforeAll
    static void start() throws IOException {
        System.setProperty(
                Contexts.DIRECTORY_PROPERTY, files.resolve("contexts").toString());
        broker = InProcessCommands.broker(files.resolve("data"), Map.of("num.partitions", "1"));
        commands = InProcessCommands.of(broker);
        commands.run("produce orders --key-separator = --file "
                + file("orders", "a={\"n\":1}\nb={\"n\":2}\nb={\"n\":4}\nc={\"n\n"));
    }

    @AfterAll
    static void stop() {
        System.clearProperty(Contexts.DIRECTORY_PROPERTY);
        broker.close();
    }

    private static String file(String name, String text) throws IOException {
        return Files.writeString(files.resolve(name), text).toString();
    }

    @Test
    void limitsTopicsButNotTheStartOfLatestRecords() throws IOException {
        String query =
                file("sums.sql", "SELECT sum(value.n) a, (SELECT sum(value.n) FROM latest.orders) b FROM orders;\n");
        assertThat(commands.run("sql --json --from 1 --to 2 --file " + query)).contains("{\"a\":6,\"b\":5}\n");
        assertThat(commands.run("sql --from end", "SELECT count(value.n) n FROM orders"))
                .contains("n\n0\n");
    }

    @Test
    void readsOnlyCommittedRecordsAndEndsAfterAnAbortedTransaction() {
        commands.run("topic create paid --partitions 2");
        var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers", InProcessCommands.address(broker), "transactional.id", "sql"),
                new StringSerializer(),
                new StringSerializer());
        try {
            producer.initTransactions();
            for (String value : List.of("committed", "aborted", "open")) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("paid", 0, null, value));
                producer.flush();
                if (value.equals("committed")) {
                    producer.commitTransaction();
                } else if (value.equals("aborted")) {
                    producer.abortTransaction();
                }
            }
            assertThat(commands.run("sql --json", "SELECT list(value) l FROM paid"))
                    .contains("[\"committed\"]");
            assertThat(commands.run("sql --json --from 1", "SELECT count(*) n FROM paid"))
                    .contains("{\"n\":0}");
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    @Test
    void timeRangesIgnoreTheTimestampsOfTransactionMarkers() {
        commands.run("topic create replayed -c retention.ms=-1");
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers", InProcessCommands.address(broker), "transactional.id", "replay"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            for (long second = 1; second <= 5; second++) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("replayed", 0, second * 1000, null, "at" + second));
                producer.commitTransaction();
            }
        }
        String range = " --from 1970-01-01T00:00:03Z --to 1970-01-01T00:00:05Z";
        assertThat(commands.run("sql --json" + range, "SELECT list(value) FROM replayed"))
                .contains("[\"at3\",\"at4\"]");
        assertThat(commands.run("consume replayed" + range))
                .contains("at3", "at4")
                .doesNotContain("at2", "at5");
        assertThat(commands.run("consume replayed --from 1d --to end")).doesNotContain("at5");
    }

    @Test
    void printsAndWritesNothingIfTheAnswerCouldBeWrong(@TempDir Path directory) throws IOException {
        commands.run(
                "produce sales --file " + file("sales", "{\"price\":\"9.50\",\"error\":1}\n{\"price\":\"120.00\"}\n"));
        String query = "SELECT max(value.price) AS highest FROM sales";
        assertThat(commands.run(ExitCode.FAILED, "sql", query))
                .contains("value.price::DOUBLE")
                .doesNotContain("highest");
        commands.run(ExitCode.FAILED, "sql -o " + directory.resolve("highest.csv"), query);
        assertThat(directory).isEmptyDirectory();
        assertThat(commands.run("sql --json --from 1", "SELECT count(value.error) n FROM sales"))
                .contains("{\"n\":0}");
        assertThat(commands.run(ExitCode.USAGE, "sql --from 1", "SELECT count(value.eror) FROM sales"))
                .contains("has the field value.eror");
    }

    @Test
    void readsQueryFilesInUtf16() throws IOException {
        Path query = Files.writeString(files.resolve("wide.sql"), "SELECT 'é' a", StandardCharsets.UTF_16);
        assertThat(commands.run("sql --json --file " + query)).contains("{\"a\":\"é\"}");
    }

    @Test
    void replacesAFileOnlyWithACompleteResult(@TempDir Path directory) throws IOException {
        Path output = Files.writeString(directory.resolve("orders.parquet"), "old");
        assertThat(commands.run(ExitCode.FAILED, "sql -o " + output, "FROM orders"))
                .contains("offset 3 of partition 0");
        assertThat(output).hasContent("old");
        assertThat(directory.toFile().list()).hasSize(1);

        assertThat(commands.run("sql --skip-undecodable -o " + output, "FROM orders"))
                .contains("Skipped 1 record.");
        Path joined = directory.resolve("joined.csv");
        commands.run(
                "sql -o " + joined,
                "SELECT name, sum(p.value.n) n FROM orders o JOIN '%s' p USING (\"offset\") JOIN '%s' ON id = o.key GROUP BY ALL"
                        .formatted(output, file("names.csv", "id,name\nb,=Bob\n")));
        assertThat(joined).hasContent("name,n\n'=Bob,6\n");
    }

    @Test
    void watchesUntilItsOutputIsClosed() throws IOException {
        commands.run("topic create growing");
        var text = new StringWriter();
        CompletableFuture<Integer> exitCode;
        try (var out = new PrintWriter(text)) {
            exitCode = commands.start(
                    "sql --watch --json --file " + file("watch.sql", "SELECT sum(value.n) n FROM growing"), out);
            InProcessCommands.eventually(() -> assertThat(text.toString()).contains("{\"n\":null}"));
            commands.run("produce growing --file " + file("growing", "{\"n\":7}\n"));
            InProcessCommands.eventually(() -> assertThat(text.toString()).contains("{\"n\":7}"));
        }
        assertThat(exitCode.join()).isZero();
    }

    @Test
    void limitsTheMemoryOfTheEngine() {
        assertThat(commands.run("sql --json --memory 1gb", "SELECT current_setting('memory_limit') m"))
                .contains("1.0 GiB");
    }

    @Test
    void namesMistakes() {
        assertThat(commands.run(ExitCode.NOT_FOUND, "sql", "FROM missing")).contains("Topic 'missing' does not exist");
        assertThat(commands.run(ExitCode.USAGE, "sql", "SELECT n FROM orders")).contains("\"n\"", "value.NAME");
        assertThat(commands.run(ExitCode.USAGE, "sql --memory 63MB", "SELECT 1"))
                .contains("at least 64MB");
        assertThat(commands.run(ExitCode.NOT_FOUND, "sql --file " + files.resolve("missing.sql")))
                .contains("no such file");
        assertThat(commands.run(ExitCode.USAGE, "sql -o result.xlsx", "SELECT 1"))
                .contains("--format");
    }
}
