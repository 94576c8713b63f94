package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.quorum.local.ClusterFile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts, stops and restarts a broker in this process. {@link RunningBrokerTest} has the tests that can share one. */
@Timeout(300)
class BrokerServerTest {
    @TempDir
    private Path data;

    private final List<BrokerClients> started = new ArrayList<>();

    @AfterEach
    void close() {
        started.forEach(BrokerClients::close);
    }

    @Test
    void returnsRecordsInOrderAfterRestart() throws Exception {
        BrokerClients clients = start(Map.of());
        clients.create("a", 1);
        clients.produce("a", 100);
        clients = restart(Map.of());
        clients.produce("a", 50);
        assertThat(clients.consumed("a", 150))
                .hasSize(150)
                .startsWith("0", "1", "2")
                .endsWith("48", "49");
    }

    @Test
    void keepsPartitionsOfUnmountedDirectoryOffline() throws Exception {
        Path second = data.resolve("second");
        Path unmounted = data.resolve("unmounted");
        Map<String, String> disks = Map.of("data.dir", data + "," + second);
        start(Map.of());
        BrokerClients clients = restart(disks);
        clients.create("first", 1);
        clients.produce("first", 1);
        clients.create("a", 1);
        clients.produce("a", 100);
        clients.close();
        Files.move(second, unmounted);
        Files.createDirectory(second);
        clients = start(disks);
        assertThat(clients.description("first").partitions().getFirst().leader())
                .isNotNull();
        assertThat(clients.description("a").partitions().getFirst().leader()).isNull();
        assertThat(second).isEmptyDirectory();
        clients.close();
        Files.delete(second);
        Files.move(unmounted, second);
        clients = start(disks);
        assertThat(clients.consumed("a", 100)).hasSize(100);
    }

    @Test
    void refusesToStartIfFirstDirectoryIsNotMounted() throws Exception {
        Path first = data.resolve("first");
        Path log = Files.createDirectories(data.resolve("second/topics/a-0"));
        assertThatThrownBy(() -> start(Map.of("data.dir", first + "," + data.resolve("second"))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("mounted");
        assertThat(first).as("the next start has to detect this, too").doesNotExist();
        assertThat(log).exists();
    }

    @Test
    void setsAsideUnknownLogsOfReturnedDirectory() throws Exception {
        Path second = data.resolve("second");
        Map<String, String> disks = Map.of("data.dir", data + "," + second);
        BrokerClients clients = start(disks);
        clients.create("first", 1);
        clients.produce("first", 1);
        clients.create("a", 1);
        clients.produce("a", 1);
        String id = clients.description("a").topicId().toString();
        clients = restart(Map.of("deleted.topic.retention.ms", "0"));
        try (Admin admin = clients.admin()) {
            admin.deleteTopics(List.of("a")).all().get();
        }
        restart(disks);
        assertThat(second.resolve("returned").resolve(id).resolve("a-0")).isDirectory();
    }

    @Test
    void reportsMetricsOfDirectoriesPartitionsAndTraffic() throws Exception {
        BrokerClients clients = start(Map.of("metrics.listen", "0"));
        clients.create("a", 3);
        clients.produce("a", 10);
        URI uri = URI.create("http://127.0.0.1:"
                + clients.broker().metricsAddress().orElseThrow().getPort() + "/metrics");
        try (HttpClient client = HttpClient.newHttpClient()) {
            String text = client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
            assertThat(text.lines())
                    .contains(
                            "millrace_partitions 3.0",
                            "millrace_partitions_offline 0.0",
                            "millrace_log_directories_offline 0.0",
                            "millrace_log_directory_online{directory=\"" + data + "\"} 1.0",
                            "millrace_log_directory_full{directory=\"" + data + "\"} 0.0",
                            "millrace_corrupt_batches_total 0.0")
                    .anyMatch(line -> line.matches("millrace_log_size_bytes\\{topic=\"a\"} [1-9].*"))
                    .anyMatch(line -> line.matches("millrace_network_received_bytes_total [1-9].*"))
                    .anyMatch(line -> line.matches("millrace_network_sent_bytes_total [1-9].*"));
        }
    }

    @Test
    void keepsCommittedOffsetsAfterRestart() throws Exception {
        BrokerClients clients = start(Map.of());
        clients.create("a", 2);
        clients.produce("a", 10);
        try (Consumer<String, String> consumer = clients.consumer("g")) {
            consumer.subscribe(List.of("a"));
            assertThat(BrokerClients.poll(consumer, 10)).hasSize(10);
            consumer.commitSync();
        }
        clients = restart(Map.of());
        clients.produce("a", 5);
        try (Consumer<String, String> consumer = clients.consumer("g")) {
            consumer.subscribe(List.of("a"));
            assertThat(BrokerClients.poll(consumer, 5)).containsExactlyInAnyOrder("0", "1", "2", "3", "4");
        }
    }

    @Test
    void startsNewTopicEmptyWhileFilesOfDeletedOneExist() throws Exception {
        BrokerClients clients = start(Map.of());
        clients.create("a", 1, Map.of("file.delete.delay.ms", "600000"));
        clients.produce("a", 10);
        try (Admin admin = clients.admin()) {
            admin.deleteTopics(List.of("a")).all().get();
        }
        clients = restart(Map.of());
        clients.create("a", 1);
        assertThat(clients.latest("a")).isZero();
    }

    @Test
    void appliesBrokerDefaultForTopicsDynamicallyAndAfterRestart() throws Exception {
        BrokerClients clients = start(Map.of());
        clients.create("a", 1);
        clients.alter(new ConfigResource(ConfigResource.Type.BROKER, "0"), "message.max.bytes", "100");
        assertThatThrownBy(() -> clients.send("a", "x".repeat(1000))).hasCauseInstanceOf(RecordTooLargeException.class);
        BrokerClients restarted = restart(Map.of());
        assertThatThrownBy(() -> restarted.send("a", "x".repeat(1000)))
                .hasCauseInstanceOf(RecordTooLargeException.class);
    }

    @Test
    void refusesToStartWithOtherNodeIdThanDataDirectory() throws IOException {
        start(Map.of()).close();
        assertThatThrownBy(() -> start(Map.of("node.id", "5")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("5");
    }

    /** The configuration of a restart need not have the brokers that this one has joined. */
    @Test
    void refusesToStartMemberWithListenerThatBrokersCannotUse() throws Exception {
        BrokerClients clients = start(Map.of());
        clients.close();
        ClusterFile.create(data.resolve("meta"), clients.broker().clusterId(), 0);
        assertThatThrownBy(() -> start(Map.of("listen", "SASL_PLAINTEXT://127.0.0.1:0")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Use SASL_SSL");
    }

    @Test
    void closesWithoutWaitingForDelayedFetches() throws Exception {
        BrokerClients clients = start(Map.of());
        clients.produce("a", 1);
        Map<String, Object> config = clients.clientConfig();
        config.putAll(Map.of("group.id", "g", "auto.offset.reset", "earliest"));
        config.putAll(Map.of("fetch.max.wait.ms", 600_000, "request.timeout.ms", 700_000));
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.subscribe(List.of("a"));
            BrokerClients.poll(consumer, 1);
            assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
            assertThat(CompletableFuture.runAsync(clients::close)).succeedsWithin(Duration.ofMinutes(1));
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    @Test
    void completesTransactionsOnSaslPlaintextListener() throws Exception {
        BrokerClients clients = start(Map.of("listen", "SASL_PLAINTEXT://127.0.0.1:0"));
        var login = new Properties();
        try (var in = Files.newInputStream(clients.broker().clientProperties().orElseThrow())) {
            login.load(in);
        }
        Map<String, Object> config = clients.clientConfig();
        login.forEach((key, value) -> config.put((String) key, value));
        config.putAll(Map.of("bootstrap.servers", "127.0.0.1:" + clients.port(), "transactional.id", "t"));
        try (Producer<String, String> producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("a", "v"));
            producer.commitTransaction();
        }
    }

    /** Stops the broker that runs, and starts one on the same directory. */
    private BrokerClients restart(Map<String, String> flags) throws IOException {
        close();
        started.clear();
        return start(flags);
    }

    private BrokerClients start(Map<String, String> flags) throws IOException {
        started.add(BrokerClients.start(data, flags));
        return started.getLast();
    }
}
