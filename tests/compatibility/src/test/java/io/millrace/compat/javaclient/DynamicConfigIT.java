package io.millrace.compat.javaclient;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration that is changed at runtime applies from the next append, segment or retention check. */
final class DynamicConfigIT {
    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.with(Map.of("log.retention.check.interval.ms", "200"));

    private static JavaClients clients() {
        return new JavaClients(BROKER.bootstrap());
    }

    /** The scope of a change: one topic, this broker, or the default of all brokers. */
    private static ConfigResource resource(String scope, String topic) {
        return switch (scope) {
            case "topic" -> new ConfigResource(ConfigResource.Type.TOPIC, topic);
            case "broker" -> new ConfigResource(ConfigResource.Type.BROKER, "0");
            default -> new ConfigResource(ConfigResource.Type.BROKER, "");
        };
    }

    private static String key(String scope, String topicKey, String brokerKey) {
        return scope.equals("topic") ? topicKey : brokerKey;
    }

    private static void set(ConfigResource resource, String key, String value) {
        alter(resource, new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
    }

    private static void unset(ConfigResource resource, String key) {
        alter(resource, new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE));
    }

    private static void alter(ConfigResource resource, AlterConfigOp op) {
        try (var admin = clients().admin()) {
            done(admin.incrementalAlterConfigs(Map.of(resource, List.of(op))).all());
        }
    }

    private static RecordMetadata send(String topic, @Nullable Long timestamp, String value) throws Exception {
        try (var producer = clients().producer(Map.of("compression.type", "none"))) {
            return producer.send(new ProducerRecord<>(topic, 0, timestamp, "k", value))
                    .get(30, SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private static List<Path> segments(String topic) throws IOException {
        try (Stream<Path> files = Files.list(BROKER.broker().home().resolve("data/topics/" + topic + "-0"))) {
            return files.filter(path -> path.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    private static long logStartOffset(String topic) {
        try (var admin = clients().admin()) {
            var partition = new TopicPartition(topic, 0);
            return at(
                            done(admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                                    .all()),
                            partition)
                    .offset();
        }
    }

    @Test
    void limitsConnectionsPerAddress() {
        var all = resource("all", "");
        set(all, "max.connections.per.ip.overrides", "127.0.0.2:1");
        Awaitility.await("the second connection to be closed").until(DynamicConfigIT::isSecondConnectionClosed);
        unset(all, "max.connections.per.ip.overrides");
        Awaitility.await("the second connection to be accepted").until(() -> !isSecondConnectionClosed());
    }

    /** Whether the broker closes the second of two connections from 127.0.0.2. */
    private static boolean isSecondConnectionClosed() throws IOException {
        var from = InetAddress.ofLiteral("127.0.0.2");
        int port = BROKER.broker().port();
        try (var _ = new Socket("127.0.0.1", port, from, 0);
                var second = new Socket("127.0.0.1", port, from, 0)) {
            second.setSoTimeout(500);
            return second.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (SocketException e) {
            return true;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "broker", "all"})
    void limitsBatchSize(String scope) throws Exception {
        var topic = clients().createTopic("largest", 1);
        send(topic, null, "x".repeat(5_000));
        var key = key(scope, "max.message.bytes", "message.max.bytes");
        set(resource(scope, topic), key, "4000");
        assertThatThrownBy(() -> send(topic, null, "x".repeat(5_000))).isInstanceOf(RecordTooLargeException.class);
        unset(resource(scope, topic), key);
        send(topic, null, "x".repeat(5_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "broker", "all"})
    void changesTimestampType(String scope) throws Exception {
        var topic = clients().createTopic("time", 1);
        assertThat(send(topic, 1_000L, "v").timestamp()).isEqualTo(1_000);
        var key = key(scope, "message.timestamp.type", "log.message.timestamp.type");
        set(resource(scope, topic), key, "LogAppendTime");
        assertThat(send(topic, 1_000L, "v").timestamp()).isGreaterThan(1_000_000_000_000L);
        unset(resource(scope, topic), key);
        assertThat(send(topic, 1_000L, "v").timestamp()).isEqualTo(1_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "broker", "all"})
    void limitsDifferenceOfTimestamps(String scope) throws Exception {
        var topic = clients().createTopic("skew", 1);
        long now = System.currentTimeMillis();
        assertThatThrownBy(() -> send(topic, now + 7_200_000, "v")).isInstanceOf(InvalidTimestampException.class);
        var after = key(scope, "message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms");
        set(resource(scope, topic), after, "9223372036854775807");
        send(topic, now + 7_200_000, "v");
        unset(resource(scope, topic), after);
        assertThatThrownBy(() -> send(topic, now + 7_200_000, "v")).isInstanceOf(InvalidTimestampException.class);
        var before = key(scope, "message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms");
        send(topic, now - 7_200_000, "v");
        set(resource(scope, topic), before, "3600000");
        assertThatThrownBy(() -> send(topic, now - 7_200_000, "v")).isInstanceOf(InvalidTimestampException.class);
        unset(resource(scope, topic), before);
        send(topic, now - 7_200_000, "v");
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "broker", "all"})
    void changesSegmentSize(String scope) throws Exception {
        var topic = clients().createTopic("size", 1);
        for (int i = 0; i < 3; i++) {
            send(topic, null, "x".repeat(600_000));
        }
        assertThat(segments(topic)).hasSize(1);
        var key = key(scope, "segment.bytes", "log.segment.bytes");
        set(resource(scope, topic), key, "1048576");
        for (int i = 0; i < 3; i++) {
            send(topic, null, "x".repeat(600_000));
        }
        assertThat(segments(topic)).hasSize(4);
        unset(resource(scope, topic), key);
        send(topic, null, "x".repeat(600_000));
        assertThat(segments(topic)).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "broker", "all"})
    void changesSegmentAge(String scope) throws Exception {
        var topic = clients().createTopic("age", 1);
        long now = System.currentTimeMillis();
        send(topic, now - 100_000, "v");
        send(topic, now, "v");
        assertThat(segments(topic)).hasSize(1);
        var key = key(scope, "segment.ms", "log.roll.ms");
        set(resource(scope, topic), key, "50000");
        send(topic, now, "v");
        assertThat(segments(topic)).hasSize(2);
        unset(resource(scope, topic), key);
    }

    @Test
    void changesIndexSize() throws Exception {
        var topic = clients().createTopic("index", 1, Map.of("index.interval.bytes", "0"));
        for (int i = 0; i < 5; i++) {
            send(topic, null, "v");
        }
        assertThat(segments(topic)).hasSize(1);
        set(resource("topic", topic), "segment.index.bytes", "24");
        send(topic, null, "v");
        assertThat(segments(topic)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "broker", "all"})
    void deletesOldSegments(String scope) throws Exception {
        var topic = clients().createTopic("old", 1);
        send(topic, System.currentTimeMillis() - 100_000, "v");
        var key = key(scope, "retention.ms", "log.retention.ms");
        set(resource(scope, topic), key, "50000");
        Awaitility.await().until(() -> logStartOffset(topic) == 1);
        unset(resource(scope, topic), key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "broker", "all"})
    void deletesSegmentsAboveTopicSize(String scope) throws Exception {
        var topic = clients().createTopic("large", 1, Map.of("segment.bytes", "1048576"));
        for (int i = 0; i < 4; i++) {
            send(topic, null, "x".repeat(600_000));
        }
        assertThat(logStartOffset(topic)).isZero();
        var key = key(scope, "retention.bytes", "log.retention.bytes");
        set(resource(scope, topic), key, "1300000");
        Awaitility.await().until(() -> logStartOffset(topic) == 1);
        unset(resource(scope, topic), key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "broker", "all"})
    void changesCompressionType(String scope) throws Exception {
        var topic = clients().createTopic("small", 1);
        send(topic, null, "x".repeat(50_000));
        assertThat(Files.size(segments(topic).getFirst())).isGreaterThan(50_000);
        set(resource(scope, topic), "compression.type", "gzip");
        long before = Files.size(segments(topic).getFirst());
        send(topic, null, "x".repeat(50_000));
        long gzip = Files.size(segments(topic).getFirst()) - before;
        assertThat(gzip).isLessThan(5_000);
        set(resource(scope, topic), "compression.type", "zstd");
        send(topic, null, "x".repeat(50_000));
        unset(resource(scope, topic), "compression.type");
        assertThat(clients().readAll(topic, 1))
                .hasSize(3)
                .allMatch(r -> r.value().length() == 50_000);
    }

    @Test
    void changesCompressionLevel() throws Exception {
        var topic =
                clients().createTopic("level", 1, Map.of("compression.type", "gzip", "compression.gzip.level", "1"));
        var words = new StringBuilder();
        var random = new Random(1);
        while (words.length() < 200_000) {
            words.append(Integer.toString(random.nextInt(1_000), 36)).append(' ');
        }
        send(topic, null, words.toString());
        long quick = Files.size(segments(topic).getFirst());
        set(resource("topic", topic), "compression.gzip.level", "9");
        send(topic, null, words.toString());
        assertThat(Files.size(segments(topic).getFirst()) - quick).isLessThan(quick);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "broker", "all"})
    void changesDurability(String scope) throws Exception {
        if (BrokerUnderTest.isApacheKafka()) {
            return; // Apache Kafka does not have this key
        }
        var topic = clients().createTopic("durable", 1);
        for (int i = 0; i < 4; i++) {
            set(resource(scope, topic), "durability", i % 2 == 0 ? "memory" : "disk");
            send(topic, null, "v" + i);
        }
        unset(resource(scope, topic), "durability");
        assertThat(clients().readAll(topic, 1)).hasSize(4);
    }
}
