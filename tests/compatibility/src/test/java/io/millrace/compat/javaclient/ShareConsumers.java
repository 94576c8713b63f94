package io.millrace.compat.javaclient;

import static io.millrace.compat.JavaClients.done;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A topic with one partition and a share group that reads it from the start. */
record ShareConsumers(JavaClients clients, String topic, String group) {
    static ShareConsumers create(JavaClients clients, Map<String, String> groupConfig) {
        return create(clients, clients.createTopic("jobs", 1), groupConfig);
    }

    /** @param topic an existing one, with one partition */
    static ShareConsumers create(JavaClients clients, String topic, Map<String, String> groupConfig) {
        ShareConsumers created = new ShareConsumers(clients, topic, BrokerUnderTest.unique("share"));
        Map<String, String> config = new HashMap<>(groupConfig);
        config.putIfAbsent("share.auto.offset.reset", "earliest");
        try (var admin = clients.admin()) {
            done(admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, created.group),
                            config.entrySet().stream()
                                    .map(entry -> new AlterConfigOp(
                                            new ConfigEntry(entry.getKey(), entry.getValue()),
                                            AlterConfigOp.OpType.SET))
                                    .toList()))
                    .all());
        }
        return created;
    }

    /** A subscribed consumer that acknowledges each record explicitly. */
    KafkaShareConsumer<String, String> explicit() {
        return consumer(Map.of("share.acknowledgement.mode", "explicit"));
    }

    /** A subscribed consumer that accepts records with the next poll. */
    KafkaShareConsumer<String, String> implicit() {
        return consumer(Map.of());
    }

    KafkaShareConsumer<String, String> consumer(Map<String, Object> config) {
        Map<String, Object> all = new HashMap<>(config);
        all.put("bootstrap.servers", clients.bootstrap());
        all.put("group.id", group);
        var consumer = new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /** Produces one batch with the values {@code r<from>} to {@code r<to - 1>}. */
    void produce(int from, int to) {
        produce(from, to, to - from);
    }

    /** Produces several batches. */
    void produce(int from, int to, int batchSize) {
        try (var producer = clients.producer(Map.of("linger.ms", 60_000, "batch.size", 1_000_000))) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = from; i < to; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, "r" + i)));
                if ((i - from) % batchSize == batchSize - 1) {
                    producer.flush();
                }
            }
            producer.flush();
            for (var each : sent) {
                each.get(30, SECONDS);
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Polls until that many records have come. The polls are long, because each may send a fetch of its own, which locks further records. */
    static List<ConsumerRecord<String, String>> poll(KafkaShareConsumer<String, String> consumer, int count) {
        return poll(consumer, count, JavaClients.LIMIT);
    }

    /** Kafka's client does not end a poll when a renewal completes. */
    static ConsumerRecord<String, String> pollRenewed(KafkaShareConsumer<String, String> consumer) {
        return poll(consumer, 1, Duration.ofMillis(200)).getFirst();
    }

    private static List<ConsumerRecord<String, String>> poll(
            KafkaShareConsumer<String, String> consumer, int count, Duration each) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        long deadline = System.nanoTime() + JavaClients.LIMIT.toNanos();
        while (records.size() < count && System.nanoTime() < deadline) {
            consumer.poll(each).forEach(records::add);
        }
        assertThat(records).hasSize(count);
        return records;
    }

    static void commit(KafkaShareConsumer<String, String> consumer) {
        assertThat(consumer.commitSync(JavaClients.LIMIT).values()).isNotEmpty().allMatch(Optional::isEmpty);
    }
}
