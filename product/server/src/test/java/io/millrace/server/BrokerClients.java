package io.millrace.server;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Connects Kafka's own clients to the first listener of a broker in this process. */
record BrokerClients(BrokerServer broker) implements AutoCloseable {
    /** The broker has no console, and internal topics with two partitions. */
    static BrokerClients start(Path data, Map<String, String> flags) throws IOException {
        Map<String, String> all = new HashMap<>(Map.of(
                "data.dir",
                data.toString(),
                "listen",
                "127.0.0.1:0",
                "console.listen",
                "off",
                "group.initial.rebalance.delay.ms",
                "0",
                "offsets.topic.num.partitions",
                "2",
                "transaction.state.log.num.partitions",
                "2"));
        all.putAll(flags);
        return new BrokerClients(BrokerServer.start(BrokerConfig.of(Map.of(), Map.of(), all)));
    }

    int port() {
        return broker.addresses().values().stream()
                .mapToInt(InetSocketAddress::getPort)
                .findFirst()
                .orElseThrow();
    }

    Map<String, Object> clientConfig() {
        return new HashMap<>(Map.of("bootstrap.servers", "127.0.0.1:" + port()));
    }

    Admin admin() {
        return Admin.create(clientConfig());
    }

    Producer<String, String> producer() {
        return new KafkaProducer<>(clientConfig(), new StringSerializer(), new StringSerializer());
    }

    Consumer<String, String> consumer(String group) {
        Map<String, Object> config = clientConfig();
        config.put("group.id", group);
        config.put("auto.offset.reset", "earliest");
        config.put("enable.auto.commit", "false");
        config.put("heartbeat.interval.ms", 200);
        config.put("fetch.max.wait.ms", 20);
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    void create(String topic, int partitions) throws Exception {
        create(topic, partitions, Map.of());
    }

    void create(String topic, int partitions, Map<String, String> configs) throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                    .all()
                    .get();
        }
    }

    TopicDescription description(String topic) throws Exception {
        try (Admin admin = admin()) {
            return Objects.requireNonNull(
                    admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
        }
    }

    void alter(ConfigResource resource, String key, String value) throws Exception {
        try (Admin admin = admin()) {
            AlterConfigOp op = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(resource, List.of(op))).all().get();
        }
    }

    long latest(String topic) throws Exception {
        try (Admin admin = admin()) {
            TopicPartition partition = new TopicPartition(topic, 0);
            return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    RecordMetadata send(String topic, String value) throws ExecutionException, InterruptedException {
        try (Producer<String, String> producer = producer()) {
            return producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    void produce(String topic, int count) throws ExecutionException, InterruptedException {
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

    List<String> consumed(String topic, int count) {
        try (Consumer<String, String> consumer = consumer("reader")) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            return poll(consumer, count);
        }
    }

    static List<String> poll(Consumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        await().until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.size() >= count;
        });
        return values;
    }

    @Override
    public void close() {
        broker.close();
    }
}
