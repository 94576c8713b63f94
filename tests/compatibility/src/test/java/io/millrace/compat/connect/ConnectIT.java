package io.millrace.compat.connect;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Copies lines from a file to a topic, and from there to another file. */
final class ConnectIT {
    private static final int CHUNK_LINES = 1_000;

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.withDefaults();

    /** The source is exactly-once, because lines and source offsets are in one transaction. The sink may repeat lines that it has not committed. */
    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void eachLineIsInTopicOnceDespiteKillsOfWorkerAndBroker() throws IOException {
        var clients = new JavaClients(BROKER.bootstrap());
        var topic = clients.createTopic("lines", 1);
        var source = BROKER.broker().home().resolve("source.txt");
        var sink = BROKER.broker().home().resolve("sink.txt");
        append(source, 0);
        try (var worker = ConnectWorker.withExactlyOnceSources(BROKER.broker())) {
            worker.api().configure("source", source(source, topic));
            worker.api().configure("sink", sink(sink, topic));
            awaitLines(sink, 1);
            append(source, 1);
            worker.killAndRestart();
            append(source, 2);
            awaitLines(sink, 3);
            BROKER.broker().kill();
            append(source, 3);
            BROKER.broker().startAgain();
            awaitLines(sink, 4);
            worker.api().awaitTask("source", "RUNNING");
            worker.api().awaitTask("sink", "RUNNING");
        }
        assertThat(clients.readCommitted(topic, 1))
                .extracting(r -> parseNumber(r.value()))
                .isEqualTo(numbers(0, 4));
    }

    private static Map<String, String> source(Path file, String topic) {
        return Map.of(
                "connector.class", "org.apache.kafka.connect.file.FileStreamSourceConnector",
                "exactly.once.support", "required",
                "batch.size", "50",
                "file", file.toString(),
                "topic", topic);
    }

    private static Map<String, String> sink(Path file, String topic) {
        return Map.of(
                "connector.class",
                "org.apache.kafka.connect.file.FileStreamSinkConnector",
                "file",
                file.toString(),
                "topics",
                topic);
    }

    private static List<Integer> numbers(int fromChunk, int toChunk) {
        return IntStream.range(fromChunk * CHUNK_LINES, toChunk * CHUNK_LINES)
                .boxed()
                .toList();
    }

    /**
     * Appends lines that are so long that the connector's buffer never holds two. Lines that it has read and not sent would stay in
     * the buffer until the file grows.
     */
    private static void append(Path file, int chunk) throws IOException {
        var rest = " " + "x".repeat(600);
        Files.write(file, numbers(chunk, chunk + 1).stream().map(i -> i + rest).toList(), CREATE, APPEND);
    }

    private static int parseNumber(String line) {
        return Integer.parseInt(line.substring(0, line.indexOf(' ')));
    }

    /** Waits until the file has all lines of the first {@code chunks} chunks, in order. Lines may be repeated. */
    private static void awaitLines(Path file, int chunks) throws IOException {
        Awaitility.await("lines in " + file)
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(distinctLines(file)).hasSize(chunks * CHUNK_LINES));
        assertThat(distinctLines(file)).isEqualTo(numbers(0, chunks));
    }

    private static List<Integer> distinctLines(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(ConnectIT::parseNumber)
                .distinct()
                .toList();
    }
}
