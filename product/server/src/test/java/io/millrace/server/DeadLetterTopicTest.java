package io.millrace.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rejects records that do not simply fit into the dead-letter topic. Topic, group and dead-letter topic of a test share a name. */
@Timeout(180)
class DeadLetterTopicTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] SMALL = {1};
    private static BrokerServer broker;
    private static Map<String, Object> client;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = BrokerServer.start(BrokerConfig.of(
                Map.of(
                        "offsets.topic.num.partitions",
                        "1",
                        "share.coordinator.state.topic.num.partitions",
                        "1",
                        "group.share.min.heartbeat.interval.ms",
                        "200",
                        "group.share.heartbeat.interval.ms",
                        "200"),
                Map.of(),
                Map.of("data.dir", data.toString(), "listen", "127.0.0.1:0", "metrics.listen", "0")));
        client = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + broker.addresses().values().iterator().next().getPort(),
                "fetch.max.wait.ms",
                20);
        admin = Admin.create(client);
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void copiesWhatFitsWhileCompressedAndKeepsWhatDoesNotUntilItFits() throws Exception {
        byte[] noise = new byte[1_500_000];
        new Random(1).nextBytes(noise);
        create("large", Map.of());
        produce("large", SMALL, SMALL, new byte[5_000_000], SMALL, noise, SMALL);
        reject("large", 5);

        assertThat(letters("large", 4))
                .extracting(letter -> header(letter, "__dlq.errors.offset"))
                .containsExactly("0", "1", "2", "4");

        configure("dlq.large", "max.message.bytes", "2000000");

        assertThat(letters("large", 5))
                .extracting(ConsumerRecord::serializedValueSize)
                .containsExactly(1, 5_000_000, 1, 1, noise.length);
    }

    @Test
    void keepsOnlyTheLetterThatTheTopicRefuses() throws Exception {
        create("refused", Map.of("cleanup.policy", "compact"));
        produce("refused", new byte[] {1}, SMALL);
        produce("refused", null, SMALL);
        produce("refused", new byte[] {2}, SMALL);
        reject("refused", 3);

        assertThat(letters("refused", 2))
                .extracting(letter -> header(letter, "__dlq.errors.offset"))
                .containsExactly("0", "2");

        configure("dlq.refused", "cleanup.policy", "delete");

        assertThat(header(letters("refused", 3).getLast(), "__dlq.errors.offset"))
                .isEqualTo("1");
        assertThat(metrics()).contains("millrace_share_group_dead_letters_total{result=\"dropped\"} 0.0");
    }

    @Test
    void keepsAJobWhoseLetterFailsSchemaValidation() throws Exception {
        create("validated", Map.of("confluent.value.schema.validation", "true"));
        produce("validated", null, SMALL);
        reject("validated", 1);
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() ->
                        metrics().contains("millrace_topic_schema_rejected_records_total{topic=\"dlq.validated\"}"));

        configure("dlq.validated", "confluent.value.schema.validation", "false");

        assertThat(letters("validated", 1).getFirst().value()).isEqualTo(SMALL);
    }

    private static void configure(String topic, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
    }

    private static String metrics() throws IOException {
        int port = broker.metricsAddress().orElseThrow().getPort();
        try (InputStream metrics =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), UTF_8);
        }
    }

    private static void create(String name, Map<String, String> deadLetterConfig) throws Exception {
        Map<String, String> config = new HashMap<>(deadLetterConfig);
        config.put("errors.deadletterqueue.group.enable", "true");
        admin.createTopics(List.of(
                        new NewTopic(name, 1, (short) 1).configs(Map.of("max.message.bytes", "10000000")),
                        new NewTopic("dlq." + name, 1, (short) 1).configs(config)))
                .all()
                .get();
        List<AlterConfigOp> settings = Map.of(
                        "share.auto.offset.reset", "earliest",
                        "errors.deadletterqueue.topic.name", "dlq." + name,
                        "errors.deadletterqueue.copy.record.enable", "true")
                .entrySet()
                .stream()
                .map(entry ->
                        new AlterConfigOp(new ConfigEntry(entry.getKey(), entry.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), settings))
                .all()
                .get();
    }

    private static void produce(String topic, byte @Nullable [] key, byte[]... values) throws Exception {
        Map<String, Object> config = new HashMap<>(client);
        config.putAll(Map.of("compression.type", "lz4", "max.request.size", 10_000_000));
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (byte[] value : values) {
                producer.send(new ProducerRecord<>(topic, key, value)).get();
            }
        }
    }

    private static void reject(String name, int count) {
        Map<String, Object> config = new HashMap<>(client);
        config.putAll(Map.of("group.id", name, "share.acknowledgement.mode", "explicit"));
        try (var member = new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            member.subscribe(List.of(name));
            for (int left = count; left > 0; member.commitSync()) {
                for (ConsumerRecord<byte[], byte[]> record : member.poll(Duration.ofMillis(200))) {
                    member.acknowledge(record, AcknowledgeType.REJECT);
                    left--;
                }
            }
        }
    }

    private static List<ConsumerRecord<byte[], byte[]>> letters(String name, int count) {
        List<ConsumerRecord<byte[], byte[]>> letters = new ArrayList<>();
        try (var reader = new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            TopicPartition partition = new TopicPartition("dlq." + name, 0);
            reader.assign(List.of(partition));
            reader.seek(partition, 0);
            await().atMost(PATIENCE).until(() -> {
                reader.poll(Duration.ofMillis(100)).forEach(letters::add);
                return letters.size() >= count;
            });
        }
        return letters;
    }

    private static String header(ConsumerRecord<byte[], byte[]> record, String name) {
        Header header = record.headers().lastHeader(name);
        return header == null ? "" : new String(header.value(), UTF_8);
    }
}
