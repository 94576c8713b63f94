package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.local.ClusterFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a broker in this process and connects Kafka's own clients to it. */
@Timeout(300)
class BrokerServerTest {
    @TempDir
    private Path data;

    private BrokerServer broker;

    @BeforeEach
    void start() throws IOException {
        broker = start(Map.of());
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void advertisesBoundPort() throws Exception {
        try (Admin admin = admin()) {
            List<Node> nodes = List.copyOf(admin.describeCluster().nodes().get());
            assertThat(nodes).hasSize(1);
            assertThat(nodes.getFirst().port()).isEqualTo(port()).isNotZero();
            assertThat(nodes.getFirst().id()).isZero();
            assertThat(admin.describeCluster().clusterId().get())
                    .isEqualTo(broker.clusterId().toString());
        }
    }

    @Test
    void returnsRecordsInOrderAfterRestart() throws Exception {
        create("a", 1);
        produce("a", 100);
        restart(Map.of());
        produce("a", 50);
        assertThat(consumed("a", 150)).hasSize(150).startsWith("0", "1", "2").endsWith("48", "49");
    }

    @Test
    void keepsPartitionsOfUnmountedDirectoryOffline() throws Exception {
        Path second = data.resolve("second");
        Path unmounted = data.resolve("unmounted");
        Map<String, String> disks = Map.of("data.dir", data + "," + second);
        broker.close();
        broker = start(disks);
        create("first", 1);
        produce("first", 1);
        create("a", 1);
        produce("a", 100);
        broker.close();
        Files.move(second, unmounted);
        Files.createDirectory(second);
        broker = start(disks);
        assertThat(description("first").partitions().getFirst().leader()).isNotNull();
        assertThat(description("a").partitions().getFirst().leader()).isNull();
        assertThat(second).isEmptyDirectory();
        broker.close();
        Files.delete(second);
        Files.move(unmounted, second);
        broker = start(disks);
        assertThat(consumed("a", 100)).hasSize(100);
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
        broker.close();
        broker = start(disks);
        create("first", 1);
        produce("first", 1);
        create("a", 1);
        produce("a", 1);
        String id = description("a").topicId().toString();
        restart(Map.of("deleted.topic.retention.ms", "0"));
        try (Admin admin = admin()) {
            admin.deleteTopics(List.of("a")).all().get();
        }
        restart(disks);
        assertThat(second.resolve("returned").resolve(id).resolve("a-0")).isDirectory();
    }

    @Test
    void reportsMetricsOfDirectoriesPartitionsAndTraffic() throws Exception {
        broker.close();
        broker = start(Map.of("metrics.listen", "0"));
        create("a", 3);
        produce("a", 10);
        URI uri = URI.create(
                "http://127.0.0.1:" + broker.metricsAddress().orElseThrow().getPort() + "/metrics");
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
        create("a", 2);
        produce("a", 10);
        try (Consumer<String, String> consumer = consumer("g")) {
            consumer.subscribe(List.of("a"));
            assertThat(poll(consumer, 10)).hasSize(10);
            consumer.commitSync();
        }
        restart(Map.of());
        produce("a", 5);
        try (Consumer<String, String> consumer = consumer("g")) {
            consumer.subscribe(List.of("a"));
            assertThat(poll(consumer, 5)).containsExactlyInAnyOrder("0", "1", "2", "3", "4");
        }
    }

    @Test
    void assignsPartitionsToBothMembersOfGroup() throws Exception {
        create("a", 4);
        try (Consumer<String, String> one = consumer("g");
                Consumer<String, String> two = consumer("g")) {
            one.subscribe(List.of("a"));
            two.subscribe(List.of("a"));
            await().untilAsserted(() -> {
                one.poll(Duration.ofMillis(50));
                two.poll(Duration.ofMillis(50));
                assertThat(one.assignment()).hasSize(2);
                assertThat(two.assignment()).hasSize(2);
            });
        }
    }

    @Test
    void createsTopicOnFirstUse() throws Exception {
        produce("created-automatically", 1);
        assertThat(description("created-automatically").partitions()).hasSize(1);
    }

    @Test
    void acceptsRecordsForNewPartitionsImmediately() throws Exception {
        create("a", 1);
        try (Admin admin = admin();
                Producer<String, String> producer = producer()) {
            admin.createPartitions(Map.of("a", NewPartitions.increaseTo(4)))
                    .all()
                    .get();
            for (int partition = 0; partition < 4; partition++) {
                RecordMetadata written = producer.send(new ProducerRecord<>("a", partition, "k", "v"))
                        .get();
                assertThat(written.offset()).isZero();
            }
        }
    }

    @Test
    void deletesTopicWithItsFiles() throws Exception {
        create("a", 1, Map.of("file.delete.delay.ms", "0"));
        produce("a", 10);
        assertThat(files("a-0")).isNotEmpty();
        try (Admin admin = admin()) {
            admin.deleteTopics(List.of("a")).all().get();
            assertThatThrownBy(() ->
                            admin.describeTopics(List.of("a")).allTopicNames().get())
                    .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
        }
        await().untilAsserted(() -> assertThat(files("a-0")).isEmpty());
    }

    @Test
    void startsNewTopicEmptyWhileFilesOfDeletedOneExist() throws Exception {
        create("a", 1, Map.of("file.delete.delay.ms", "600000"));
        produce("a", 10);
        try (Admin admin = admin()) {
            admin.deleteTopics(List.of("a")).all().get();
        }
        restart(Map.of());
        create("a", 1);
        assertThat(latest("a")).isZero();
    }

    @Test
    void appliesTopicConfigurationDynamically() throws Exception {
        create("a", 1);
        produce("a", 1);
        alter(new ConfigResource(ConfigResource.Type.TOPIC, "a"), "max.message.bytes", "100");
        assertThatThrownBy(() -> send("a", "x".repeat(1000))).hasCauseInstanceOf(RecordTooLargeException.class);
        alter(new ConfigResource(ConfigResource.Type.TOPIC, "a"), "max.message.bytes", "10000");
        assertThat(send("a", "x".repeat(1000)).offset()).isEqualTo(1);
    }

    @Test
    void appliesBrokerDefaultForTopicsDynamicallyAndAfterRestart() throws Exception {
        create("a", 1);
        alter(new ConfigResource(ConfigResource.Type.BROKER, "0"), "message.max.bytes", "100");
        assertThatThrownBy(() -> send("a", "x".repeat(1000))).hasCauseInstanceOf(RecordTooLargeException.class);
        restart(Map.of());
        assertThatThrownBy(() -> send("a", "x".repeat(1000))).hasCauseInstanceOf(RecordTooLargeException.class);
    }

    @Test
    void commitsTransaction() throws Exception {
        create("a", 1);
        Map<String, Object> config = clientConfig();
        config.put("transactional.id", "t");
        try (Producer<String, String> producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var sent = producer.send(new ProducerRecord<>("a", "v"));
            producer.commitTransaction();
            assertThat(sent.get().offset()).isZero();
        }
    }

    @Test
    void listsAndChangesAndDeletesGroups() throws Exception {
        create("a", 1);
        produce("a", 3);
        TopicPartition partition = new TopicPartition("a", 0);
        try (Admin admin = admin()) {
            admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(2)))
                    .all()
                    .get();
            assertThat(admin.listConsumerGroupOffsets("g")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsEntry(partition, new OffsetAndMetadata(2));
            assertThat(admin.listGroups().all().get()).hasSize(1);
            admin.deleteConsumerGroupOffsets("g", Set.of(partition)).all().get();
            admin.deleteConsumerGroups(List.of("g")).all().get();
            assertThat(admin.listGroups().all().get()).isEmpty();
        }
    }

    @Test
    void refusesToStartIfDataDirectoryIsInUse() {
        assertThatThrownBy(() -> start(Map.of()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("in use")
                .hasMessageContaining(data.toString());
    }

    @Test
    void refusesToStartIfAddressIsInUseAndReleasesDataDirectory(@TempDir Path other) throws Exception {
        Map<String, String> flags = Map.of("data.dir", other.toString(), "listen", "127.0.0.1:" + port());
        assertThatThrownBy(() -> start(flags)).isInstanceOf(IOException.class).hasMessageContaining("" + port());
        start(Map.of("data.dir", other.toString())).close();
    }

    @Test
    void refusesToStartWithOtherNodeIdThanDataDirectory() {
        broker.close();
        assertThatThrownBy(() -> start(Map.of("node.id", "5")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("5");
    }

    /** The configuration of a restart need not have the brokers that this one has joined. */
    @Test
    void refusesToStartMemberWithListenerThatBrokersCannotUse() throws Exception {
        broker.close();
        ClusterFile.create(data.resolve("meta"), broker.clusterId(), 0);
        assertThatThrownBy(() -> start(Map.of("listen", "SASL_PLAINTEXT://127.0.0.1:0")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Use SASL_SSL");
    }

    @Test
    void closesWithoutWaitingForDelayedFetches() throws Exception {
        produce("a", 1);
        Map<String, Object> config = clientConfig();
        config.putAll(Map.of("group.id", "g", "auto.offset.reset", "earliest"));
        config.putAll(Map.of("fetch.max.wait.ms", 600_000, "request.timeout.ms", 700_000));
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.subscribe(List.of("a"));
            poll(consumer, 1);
            assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
            assertThat(CompletableFuture.runAsync(broker::close)).succeedsWithin(Duration.ofMinutes(1));
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    @Test
    void completesTransactionsOnSaslPlaintextListener() throws Exception {
        broker.close();
        broker = start(Map.of("listen", "SASL_PLAINTEXT://127.0.0.1:0"));
        var login = new java.util.Properties();
        try (var in = Files.newInputStream(broker.clientProperties().orElseThrow())) {
            login.load(in);
        }
        Map<String, Object> config = clientConfig();
        login.forEach((key, value) -> config.put((String) key, value));
        config.putAll(Map.of("bootstrap.servers", "127.0.0.1:" + port(), "transactional.id", "t"));
        try (Producer<String, String> producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("a", "v"));
            producer.commitTransaction();
        }
    }

    private BrokerServer start(Map<String, String> flags) throws IOException {
        Map<String, String> all = new HashMap<>(
                Map.of("data.dir", data.toString(), "listen", "127.0.0.1:0", "group.initial.rebalance.delay.ms", "0"));
        all.putAll(flags);
        return BrokerServer.start(BrokerConfig.of(Map.of(), Map.of(), all));
    }

    private void restart(Map<String, String> settings) throws IOException {
        broker.close();
        broker = start(settings);
    }

    private int port() {
        return broker.addresses().values().stream()
                .mapToInt(InetSocketAddress::getPort)
                .findFirst()
                .orElseThrow();
    }

    private Map<String, Object> clientConfig() {
        return new HashMap<>(Map.of("bootstrap.servers", "127.0.0.1:" + port()));
    }

    private Admin admin() {
        return Admin.create(clientConfig());
    }

    private Producer<String, String> producer() {
        return new KafkaProducer<>(clientConfig(), new StringSerializer(), new StringSerializer());
    }

    private Consumer<String, String> consumer(String group) {
        Map<String, Object> config = clientConfig();
        config.put("group.id", group);
        config.put("auto.offset.reset", "earliest");
        config.put("enable.auto.commit", "false");
        config.put("heartbeat.interval.ms", 200);
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private void create(String topic, int partitions) throws Exception {
        create(topic, partitions, Map.of());
    }

    private void create(String topic, int partitions, Map<String, String> configs) throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                    .all()
                    .get();
        }
    }

    private TopicDescription description(String topic) throws Exception {
        try (Admin admin = admin()) {
            return Objects.requireNonNull(
                    admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
        }
    }

    private void alter(ConfigResource resource, String key, String value) throws Exception {
        try (Admin admin = admin()) {
            AlterConfigOp op = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(resource, List.of(op))).all().get();
        }
    }

    private long latest(String topic) throws Exception {
        try (Admin admin = admin()) {
            TopicPartition partition = new TopicPartition(topic, 0);
            return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    private RecordMetadata send(String topic, String value) throws ExecutionException, InterruptedException {
        try (Producer<String, String> producer = producer()) {
            return producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    private void produce(String topic, int count) throws ExecutionException, InterruptedException {
        try (Producer<String, String> producer = producer()) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, Integer.toString(i))));
            }
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
        }
    }

    private List<String> consumed(String topic, int count) {
        try (Consumer<String, String> consumer = consumer("reader")) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            return poll(consumer, count);
        }
    }

    private static List<String> poll(Consumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        await().until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.size() >= count;
        });
        return values;
    }

    private List<Path> files(String partition) {
        Path topics = data.resolve("topics");
        try (Stream<Path> all = Files.walk(topics)) {
            return all.filter(file -> topics.relativize(file).toString().startsWith(partition))
                    .toList();
        } catch (IOException | UncheckedIOException gone) {
            return List.of(topics);
        }
    }
}
