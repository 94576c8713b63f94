package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings whose effect can be seen only in a running broker. */
class ConfigurationInUseTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @TempDir
    private Path data;

    @Test
    void expiresIdleProducersAfterDynamicallyChangedTime() throws Exception {
        try (BrokerServer broker = start(Map.of());
                Admin admin = Admin.create(clientConfig(broker))) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
            try (Producer<String, String> producer =
                    new KafkaProducer<>(clientConfig(broker), new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("t", "a")).get();
            }
            assertThat(producers(admin)).isEqualTo(1);

            ConfigResource allBrokers = new ConfigResource(ConfigResource.Type.BROKER, "");
            ConfigEntry expiration = new ConfigEntry("producer.id.expiration.ms", "1");
            admin.incrementalAlterConfigs(
                            Map.of(allBrokers, List.of(new AlterConfigOp(expiration, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();

            await().atMost(60, TimeUnit.SECONDS).until(() -> producers(admin) == 0);
        }
    }

    @Test
    void compressesCommittedOffsetsAndReadsThemAgain() throws Exception {
        Map<String, String> lz4 = Map.of("offsets.topic.compression.codec", "3", "offsets.topic.num.partitions", "1");
        Map<TopicPartition, OffsetAndMetadata> offsets =
                Map.of(PARTITION, new OffsetAndMetadata(7, "compressible ".repeat(100)));
        try (BrokerServer broker = start(lz4);
                Admin admin = Admin.create(clientConfig(broker))) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
            admin.alterConsumerGroupOffsets("g", offsets).all().get();
        }
        assertThat(compressions("__consumer_offsets-0")).containsExactly(CompressionType.LZ4);
        try (BrokerServer broker = start(lz4);
                Admin admin = Admin.create(clientConfig(broker))) {
            assertThat(admin.listConsumerGroupOffsets("g")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEqualTo(offsets);
        }
    }

    private BrokerServer start(Map<String, String> settings) throws IOException {
        Map<String, String> flags = new HashMap<>(Map.of("data.dir", data.toString(), "listen", "127.0.0.1:0"));
        flags.putAll(settings);
        return BrokerServer.start(BrokerConfig.of(Map.of(), Map.of(), flags));
    }

    private static Map<String, Object> clientConfig(BrokerServer broker) {
        InetSocketAddress address = broker.addresses().values().iterator().next();
        return Map.of("bootstrap.servers", "127.0.0.1:" + address.getPort());
    }

    private static int producers(Admin admin) throws Exception {
        return admin.describeProducers(List.of(PARTITION))
                .partitionResult(PARTITION)
                .get()
                .activeProducers()
                .size();
    }

    private Set<CompressionType> compressions(String log) throws IOException {
        Set<CompressionType> found = new HashSet<>();
        try (Stream<Path> files = Files.list(data.resolve("topics").resolve(log))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".log")).toList()) {
                ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
                for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
                    found.add(batch.compressionType());
                }
            }
        }
        return found;
    }
}
