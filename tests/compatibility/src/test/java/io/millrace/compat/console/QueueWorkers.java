package io.millrace.compat.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A Python worker over HTTP and a Java worker in one share group. Their database is a file with a line for each job: worker, key and offset. */
final class QueueWorkers implements AutoCloseable {
    private final Path database;
    private final ForkedCommand.Running python;
    private final CompletableFuture<?> javaWorker;
    private volatile boolean javaHasReleased;
    private volatile boolean closed;

    QueueWorkers(Path folder, String url, JavaClients clients, String group, String topic) throws IOException {
        database = Files.createFile(folder.resolve("database"));
        python = ForkedCommand.of(
                        "python3",
                        Checkout.module() + "/src/test/python/http_worker.py",
                        url + "/v1/queues/" + group,
                        topic,
                        database.toString())
                .start();
        Map<String, Object> config = new HashMap<>(clients.security());
        config.putAll(Map.of(
                "bootstrap.servers",
                clients.bootstrap(),
                "group.id",
                group,
                "share.acknowledgement.mode",
                "explicit",
                "share.acquire.mode",
                "record_limit",
                "max.poll.records",
                3));
        javaWorker = CompletableFuture.runAsync(
                () -> work(config, topic), task -> Thread.ofPlatform().daemon().start(task));
    }

    private void work(Map<String, Object> config, String topic) {
        try (var worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of(topic));
            while (!closed) {
                worker.poll(Duration.ofMillis(200)).forEach(job -> worker.acknowledge(job, store(job)));
            }
        }
    }

    private AcknowledgeType store(ConsumerRecord<String, String> job) {
        try {
            Files.writeString(database, "java " + job.key() + ' ' + job.offset() + '\n', StandardOpenOption.APPEND);
            return AcknowledgeType.ACCEPT;
        } catch (IOException _) {
            javaHasReleased = true;
            return AcknowledgeType.RELEASE;
        }
    }

    /** Takes the database away until both workers have failed, and then for a time. */
    void failDatabase(Duration time) throws IOException {
        Path away = Files.move(database, database.resolveSibling("database-away"));
        await("failures of both workers")
                .atMost(time.plusMinutes(2))
                .during(time)
                .until(() -> javaHasReleased && python.outSoFar().contains("release"));
        Files.move(away, database);
    }

    /** The complete lines of the database. */
    private Stream<String[]> rows() throws IOException {
        String text = Files.readString(database);
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().map(line -> line.split(" ", -1));
    }

    Set<String> namesOfActiveWorkers() throws IOException {
        return rows().map(row -> row[0]).collect(Collectors.toSet());
    }

    /** The offsets of each key, in the order in which they were first done. */
    Map<String, List<Long>> done() throws IOException {
        return rows().map(row -> Map.entry(row[1], Long.valueOf(row[2])))
                .distinct()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    @Override
    public void close() {
        closed = true;
        python.process().destroy();
        assertThat(python.result(JavaClients.LIMIT).err()).isEmpty();
        assertThat(javaWorker).succeedsWithin(JavaClients.LIMIT);
    }
}
