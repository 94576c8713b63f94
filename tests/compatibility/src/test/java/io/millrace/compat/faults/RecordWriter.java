package io.millrace.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Produces numbered records until it is closed, and tracks which were acknowledged. Counts failures and continues. Has its own thread. */
final class RecordWriter implements AutoCloseable {
    private static final int IN_FLIGHT_MAX = 64;
    private static final String PADDING = "x".repeat(4_000);

    private final JavaClients clients;
    private final String topic;
    private final int partitions;
    private final KafkaProducer<String, String> producer;
    private final Map<TopicPartition, Map<Long, String>> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private final Semaphore permits = new Semaphore(IN_FLIGHT_MAX);
    private final Semaphore remaining;
    private final Thread thread;
    private volatile boolean stopped;

    RecordWriter(JavaClients clients, String topic, int partitions, int deliveryTimeoutMs) {
        this(clients, topic, partitions, deliveryTimeoutMs, Integer.MAX_VALUE);
    }

    /** @param records number of records after which it waits for {@link #pauseAfter} */
    RecordWriter(JavaClients clients, String topic, int partitions, int deliveryTimeoutMs, int records) {
        remaining = new Semaphore(records);
        this.clients = clients;
        this.topic = topic;
        this.partitions = partitions;
        producer = clients.producer(Map.of(
                ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
                deliveryTimeoutMs,
                ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG,
                Math.min(5_000, deliveryTimeoutMs),
                ProducerConfig.MAX_BLOCK_MS_CONFIG,
                deliveryTimeoutMs,
                ProducerConfig.LINGER_MS_CONFIG,
                0));
        thread = Thread.ofPlatform().daemon().name("writer of " + topic).start(this::write);
    }

    private void write() {
        for (int number = 0; !stopped; number++) {
            remaining.acquireUninterruptibly();
            permits.acquireUninterruptibly();
            if (stopped) {
                return;
            }
            send(new ProducerRecord<>(topic, number % partitions, null, number + " " + PADDING));
        }
    }

    private void send(ProducerRecord<String, String> record) {
        var _ = producer.send(record, (metadata, failure) -> {
            permits.release();
            if (failure != null) {
                failures.incrementAndGet();
            } else {
                acknowledged
                        .computeIfAbsent(
                                new TopicPartition(topic, metadata.partition()), _ -> new ConcurrentHashMap<>())
                        .put(metadata.offset(), record.value());
                count.incrementAndGet();
            }
        });
    }

    /** Sends so many more records, and then waits for the next call. On a small volume, the result then does not depend on the writer's speed. */
    void pauseAfter(int records) {
        remaining.drainPermits();
        remaining.release(records);
    }

    int acknowledged() {
        return count.get();
    }

    int acknowledged(int partition) {
        return acknowledged
                .getOrDefault(new TopicPartition(topic, partition), Map.of())
                .size();
    }

    /** The acknowledged values of a partition, in the order of their offsets. */
    List<String> acknowledgedIn(int partition) {
        return List.copyOf(
                new TreeMap<>(acknowledged.getOrDefault(new TopicPartition(topic, partition), Map.of())).values());
    }

    int failures() {
        return failures.get();
    }

    /** Checks that each acknowledged record is at its offset, and that there are no duplicates. */
    void assertNothingLost() {
        Map<TopicPartition, Map<Long, String>> stored = new HashMap<>();
        clients.readAll(topic, partitions)
                .forEach(record -> stored.computeIfAbsent(
                                new TopicPartition(topic, record.partition()), _ -> new HashMap<>())
                        .put(record.offset(), record.value()));
        acknowledged.forEach((partition, values) -> {
            Map<Long, String> storedRecords = stored.getOrDefault(partition, Map.of());
            assertThat(storedRecords).as("records of %s", partition).containsAllEntriesOf(values);
            assertThat(storedRecords.values()).as("records of %s", partition).doesNotHaveDuplicates();
        });
    }

    @Override
    public void close() {
        finish();
    }

    /** Stops producing. Returns when each record is acknowledged or has failed. */
    void finish() {
        stopped = true;
        pauseAfter(1);
        permits.release();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        producer.close(JavaClients.LIMIT);
    }
}
