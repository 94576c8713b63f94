package io.millrace.compat.faults;

import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Healthy clients of one topic: a plain and a transactional producer, groups of three types, and a consumer that commits without joining. */
final class MixedLoad implements AutoCloseable {
    static final int PARTITIONS = 6;
    static final int GROUPS = 4;

    private final String topic;
    private final KafkaProducer<String, String> plain;
    private final KafkaProducer<String, String> transactional;
    private final List<KafkaConsumer<String, String>> consumers = new ArrayList<>();
    private final KafkaShareConsumer<String, String> worker;
    private int steps;

    MixedLoad(JavaClients clients, String topic) {
        this.topic = topic;
        plain = clients.producer();
        transactional = clients.producer(Map.of("transactional.id", "shop", "transaction.timeout.ms", 600_000));
        for (String protocol : List.of("classic", "consumer")) {
            consumers.add(clients.consumer(Map.of(
                    "group.id",
                    protocol,
                    "group.protocol",
                    protocol,
                    "enable.auto.commit",
                    true,
                    "auto.commit.interval.ms",
                    500)));
            consumers.getLast().subscribe(List.of(topic));
        }
        consumers.add(clients.consumer(Map.of(
                "group.id",
                "assigning",
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                true,
                "auto.commit.interval.ms",
                500)));
        consumers
                .getLast()
                .assign(IntStream.range(0, PARTITIONS)
                        .mapToObj(index -> new TopicPartition(topic, index))
                        .toList());
        worker = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", clients.bootstrap(), "group.id", "workers"),
                new StringDeserializer(),
                new StringDeserializer());
        worker.subscribe(List.of(topic));
        transactional.initTransactions();
    }

    /** Writes a committed and an aborted record, which are both a day old. */
    void writeOldTransactions(String other) throws Exception {
        for (boolean commits : List.of(true, false)) {
            transactional.beginTransaction();
            transactional
                    .send(new ProducerRecord<>(
                            other,
                            0,
                            System.currentTimeMillis() - Duration.ofDays(1).toMillis(),
                            "k",
                            "v"))
                    .get();
            endTransaction(commits);
        }
    }

    /** Lets each client work once. A large record now and then makes the fetches of followers overtake each other. */
    void step() throws Exception {
        steps++;
        String value = "x".repeat(steps % 20 == 0 && steps <= 200 ? 500_000 : 200);
        var writes = IntStream.range(0, PARTITIONS)
                .mapToObj(index -> plain.send(new ProducerRecord<>(topic, index, "k", value)))
                .toList();
        transactional.beginTransaction();
        transactional
                .send(new ProducerRecord<>(topic, steps % PARTITIONS, "k", "v"))
                .get();
        endTransaction(steps % 5 != 0);
        for (var write : writes) {
            write.get();
        }
        consume();
    }

    private void endTransaction(boolean commits) {
        if (commits) {
            transactional.commitTransaction();
        } else {
            transactional.abortTransaction();
        }
    }

    void consume() {
        consumers.forEach(consumer -> consumer.poll(Duration.ofMillis(10)));
        worker.poll(Duration.ofMillis(10));
    }

    @Override
    public void close() {
        plain.close(Duration.ZERO);
        transactional.close(Duration.ZERO);
        consumers.forEach(KafkaConsumer::close);
        worker.close();
    }
}
