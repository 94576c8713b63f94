package io.millrace.compat.connect;

import static org.awaitility.Awaitility.await;

import io.millrace.compat.JavaClients;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;

/**
 * One side of a comparison: a worker with the file connectors, and its cluster. A connector reads from the topic or file of its own name, and
 * writes to the other of the two.
 */
record ComparedWorker(ConnectApi api, JavaClients clients, Path directory) {
    /** Stands for a record without a value. */
    static final String TOMBSTONE = "<tombstone>";

    /** @param settings the text of a properties file */
    Map<String, String> sourceConfig(String name, String settings) throws IOException {
        return config(name, "connector.class=FileStreamSource\ntopic=" + name + '\n' + settings);
    }

    private Map<String, String> config(String name, String text) throws IOException {
        var file = new Properties();
        file.load(new StringReader(text));
        file.setProperty("file", directory.resolve(name).toString());
        return file.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, file::getProperty));
    }

    void startSource(String name, String settings, List<String> lines) throws IOException {
        createTopic(name);
        Files.write(directory.resolve(name), lines);
        api.configure(name, sourceConfig(name, settings));
    }

    void startSink(String name, String settings) throws IOException {
        api.configure(name, config(name, "connector.class=FileStreamSink\ntopics=" + name + '\n' + settings));
    }

    void createTopic(String name) {
        try (var admin = clients.admin()) {
            JavaClients.done(admin.createTopics(List.of(new NewTopic(name, Optional.of(1), Optional.empty())))
                    .all());
            JavaClients.awaitLeaders(admin, name, 1);
        }
    }

    /** Writes one batch, so that a sink gets all records in one poll. Each has its position as key and header. */
    void produce(String topic, List<String> values) {
        try (var producer = clients.producer(Map.of("linger.ms", 60_000))) {
            for (int i = 0; i < values.size(); i++) {
                String value = values.get(i).equals(TOMBSTONE) ? null : values.get(i);
                var record = new ProducerRecord<>(topic, Integer.toString(i), value);
                record.headers().add("n" + i, "x".getBytes(StandardCharsets.UTF_8));
                var _ = producer.send(record);
            }
        }
    }

    /** Returns the lines that a sink has written, when there are at least so many. */
    List<String> lines(String name, int count) {
        Path file = directory.resolve(name);
        return awaitCount(count, () -> Files.exists(file) ? Files.readAllLines(file) : List.of());
    }

    /** Returns the committed records of a topic as {@code KEY VALUE HEADERS}, when there are at least so many. */
    List<String> records(String topic, int count) {
        return awaitCount(
                count,
                () -> clients.readCommitted(topic, 1).stream()
                        .map(ComparedWorker::describe)
                        .toList());
    }

    private static List<String> awaitCount(int count, Callable<List<String>> read) {
        return await().atMost(Duration.ofMinutes(3)).until(read, found -> found.size() >= count);
    }

    private static String describe(ConsumerRecord<String, String> record) {
        List<String> parts = new ArrayList<>(List.of(String.valueOf(record.key()), String.valueOf(record.value())));
        Stream.of(record.headers().toArray()).map(ComparedWorker::describe).forEach(parts::add);
        return String.join(" ", parts);
    }

    private static String describe(Header header) {
        String value = header.value() == null ? "null" : new String(header.value(), StandardCharsets.UTF_8);
        return header.key() + '=' + String.join("\n", withoutFrames(value));
    }

    /** Waits until the task has failed, and returns its error with the causes. */
    List<String> failure(String name) {
        return withoutFrames(api.awaitTask(name, "FAILED").path("trace").asText());
    }

    /** The frames of a stack trace differ between versions of Kafka. */
    private static List<String> withoutFrames(String trace) {
        return trace.lines().filter(line -> !line.startsWith("\t")).toList();
    }
}
