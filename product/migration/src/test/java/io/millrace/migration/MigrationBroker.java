package io.millrace.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.AdminResponses;
import io.millrace.migration.cluster.CopySettings;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.live.MigrationRun;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.RawBatches;
import io.millrace.network.StandaloneBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A broker in this JVM, with the clients that tests of copies need. */
public final class MigrationBroker implements AutoCloseable {
    private final StandaloneBroker broker;
    private final String bootstrap;
    private final ClusterLogs logs;

    public MigrationBroker(Path data, Map<String, String> settings) throws IOException {
        broker = new StandaloneBroker(data, settings);
        bootstrap = broker.bootstrap();
        logs = new ClusterLogs(broker.client(Map.of()));
    }

    public String bootstrap() {
        return bootstrap;
    }

    public ClusterLogs logs() {
        return logs;
    }

    public void create(String topic, int partitions, Map<String, String> config) {
        AdminResponses.await(logs.admin()
                .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(config)))
                .all());
    }

    /** The settings of a topic that it does not inherit. */
    public Map<String, String> ownConfig(String topic) {
        return broker.metadata().image().configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    /** Copies from a source once, as {@code migrate --once --no-schemas} does. */
    public TransferReport migrate(MigrationBroker source, TopicSelection topics, boolean verifiesAll) {
        var settings = new CopySettings(Optional.empty(), Map.of(), verifiesAll, false);
        return new MigrationRun(source.logs(), Optional.empty(), logs, topics, settings, false, new SilentListener())
                .once();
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
