package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.cli.Main;
import io.millrace.cli.command.ExitCode;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.metadata.ClusterImage;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.RawBatches;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A broker in the test's JVM, with the clients and commands that tests of copies need. */
public final class LocalCluster implements AutoCloseable {
    private final BrokerServer broker;
    private final String bootstrap;
    private final ClusterLogs logs;

    public LocalCluster(Path data, Map<String, String> settings) throws IOException {
        broker = BrokerServer.start(BrokerConfig.of(
                settings,
                Map.of(),
                Map.of(
                        "data.dir",
                        data.toString(),
                        "listen",
                        "127.0.0.1:0",
                        "console.listen",
                        "off",
                        "group.initial.rebalance.delay.ms",
                        "0",
                        "share.coordinator.state.topic.num.partitions",
                        "1",
                        "offsets.topic.num.partitions",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1")));
        bootstrap = "127.0.0.1:" + broker.addresses().values().iterator().next().getPort();
        logs = new ClusterLogs(Map.of("bootstrap.servers", bootstrap));
    }

    public String bootstrap() {
        return bootstrap;
    }

    public ClusterImage image() {
        return broker.image();
    }

    /** Needs {@code metrics.listen}. */
    public String metrics() throws IOException {
        var address = URI.create(
                "http://127.0.0.1:" + broker.metricsAddress().orElseThrow().getPort() + "/metrics");
        try (var in = address.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    public RegistryClient registry() {
        return new RegistryClient(broker.registry());
    }

    public RegistryTransport registryTransport() {
        return broker.registry();
    }

    /** Opens a port for the registry. */
    public String registryUrl() throws IOException {
        return broker.openRegistry(0);
    }

    public ClusterLogs logs() {
        return logs;
    }

    /** Runs a command against this broker, and returns all its output. */
    public String run(int exitCode, String command) {
        var output = new StringWriter();
        var writer = new PrintWriter(output);
        String timeout = command.contains(" --timeout ") ? "" : " --timeout 60";
        int actual = Main.run((command + timeout + " --bootstrap " + bootstrap).split(" "), writer, writer);
        assertThat(actual).as(output::toString).isEqualTo(exitCode);
        return output.toString();
    }

    public String run(String command) {
        return run(ExitCode.DONE, command);
    }

    public KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    public void produce(String topic, String... values) throws Exception {
        try (var producer = producer(Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value, value)).get();
            }
        }
    }

    public void produceAt(String topic, Instant time, String value) throws Exception {
        try (var producer = producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, 0, time.toEpochMilli(), value, value))
                    .get();
        }
    }

    /** Waits until retention has deleted a new record of a topic of its own. Needs a short {@code log.retention.check.interval.ms}. */
    public void awaitRetention() throws Exception {
        produceAt("expiring", Instant.ofEpochSecond(1), "old");
        await().atMost(Duration.ofMinutes(1)).until(() -> read("expiring").isEmpty());
    }

    /** Appends a batch without records to partition 0. */
    public void appendGap(String topic, long start, long end) {
        assertThat(logs.append(new TopicPartition(topic, 0), RawBatches.empty(start, end)))
                .isTrue();
    }

    /** Returns the committed records of partition 0 as OFFSET:VALUE. */
    public List<String> read(String topic) {
        var partition = new TopicPartition(topic, 0);
        List<String> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        bootstrap,
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.wait.ms",
                        20),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = logs.endOffset(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(50))
                        .forEach(record -> records.add(record.offset() + ":" + record.value()));
            }
        }
        return records;
    }

    @Override
    public void close() {
        logs.close();
        broker.close();
    }
}
