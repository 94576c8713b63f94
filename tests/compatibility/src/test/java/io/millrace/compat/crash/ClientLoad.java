package io.millrace.compat.crash;

import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RetriableCommitFailedException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Producers that write consecutive numbers to each partition, and a consumer group that commits increasing offsets. The producers are
 * idempotent with acks=all, and retry while brokers are down. Each client has its own thread.
 */
final class ClientLoad implements AutoCloseable {
    static final int PRODUCERS = 2;
    private static final int VALUE_SIZE_MAX = 2_000;
    private static final int IN_FLIGHT_MAX = 400;

    /** Keeps requests in flight, but leaves CPU to other tests. */
    private static final long PAUSE_NANOS = 500_000;

    private final JavaClients clients;
    private final String topic;
    private final int partitions;
    private final String group;
    private final List<Thread> threads = new ArrayList<>();
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final Map<Integer, Long> committed = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final MaxLatency maxLatency = new MaxLatency();
    private volatile boolean stopped;

    ClientLoad(JavaClients clients, String topic, int partitions, String group) {
        this.clients = clients;
        this.topic = topic;
        this.partitions = partitions;
        this.group = group;
    }

    String topic() {
        return topic;
    }

    /** The time until a record is acknowledged. */
    MaxLatency maxLatency() {
        return maxLatency;
    }

    String group() {
        return group;
    }

    void start(Random random) {
        start(random, PAUSE_NANOS, 1);
    }

    /**
     * @param pauseNanos average pause between two records of a producer. It limits the disk space of long campaigns
     * @param burst records that are sent without a pause. Larger bursts need fewer requests, and leave CPU to starting brokers
     */
    void start(Random random, long pauseNanos, int burst) {
        for (int p = 0; p < PRODUCERS; p++) {
            int producer = p;
            long seed = random.nextLong();
            startThread("producer-" + p, () -> produce(producer, new Random(seed), pauseNanos, burst));
        }
        startThread("committer", () -> commit(burst));
    }

    private void startThread(String name, Runnable work) {
        threads.add(Thread.ofPlatform().name(name).start(() -> {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                failures.add(e);
            }
        }));
    }

    /** The last acknowledged number of each {@code producer/partition}. */
    Map<String, Long> acknowledged() {
        return Map.copyOf(acknowledged);
    }

    /** The last offset of each partition whose commit was acknowledged. */
    Map<Integer, Long> committed() {
        return Map.copyOf(committed);
    }

    List<Throwable> failures() {
        return List.copyOf(failures);
    }

    private void produce(int producer, Random random, long pauseNanos, int burst) {
        var config = Map.<String, Object>of(
                "linger.ms",
                producer,
                "batch.size",
                Math.max(4_000, burst * VALUE_SIZE_MAX / partitions),
                "delivery.timeout.ms",
                600_000,
                "request.timeout.ms",
                5_000,
                "max.block.ms",
                600_000L,
                "reconnect.backoff.max.ms",
                100L,
                "retry.backoff.max.ms",
                100L,
                "compression.type",
                producer == 0 ? "none" : "lz4");
        var next = new long[partitions];
        var inFlight = new AtomicLong();
        try (var client = clients.producer(config)) {
            for (long sent = 1; !stopped; sent++) {
                int partition = random.nextInt(partitions);
                long number = next[partition]++;
                var stream = producer + "/" + partition;
                var value = number + " " + "x".repeat(random.nextInt(VALUE_SIZE_MAX));
                inFlight.incrementAndGet();
                long sentNanos = System.nanoTime();
                var _ = client.send(new ProducerRecord<>(topic, partition, stream, value), (metadata, failure) -> {
                    inFlight.decrementAndGet();
                    maxLatency.recordSince(sentNanos);
                    if (failure == null) {
                        acknowledged.merge(stream, number, Math::max);
                    } else if (!stopped) {
                        failures.add(failure);
                    }
                });
                LockSupport.parkNanos(sent % burst == 0 ? burst * pauseNanos : 0);
                while (inFlight.get() > IN_FLIGHT_MAX && !stopped) {
                    LockSupport.parkNanos(1_000_000);
                }
            }
        }
    }

    private void commit(int burst) {
        var config = Map.<String, Object>of(
                "group.id", group, "reconnect.backoff.max.ms", 100L, "default.api.timeout.ms", 20_000);
        try (var consumer = clients.consumer(config)) {
            for (long offset = 1; !stopped; offset++) {
                commit(consumer, (int) (offset % partitions), offset);
                LockSupport.parkNanos(burst * 2_000_000L);
            }
        }
    }

    /** Remembers only successful commits. A commit that fails may still have been stored. */
    private void commit(KafkaConsumer<String, String> consumer, int partition, long offset) {
        var offsets = Map.of(new TopicPartition(topic, partition), new OffsetAndMetadata(offset));
        try {
            consumer.commitSync(offsets, Duration.ofSeconds(5));
            committed.put(partition, offset);
        } catch (KafkaException e) {
            if (!(e instanceof RetriableException) && !(e instanceof RetriableCommitFailedException)) {
                throw e;
            }
        }
    }

    /** Stops the clients after all records are acknowledged. The brokers must be running. */
    void finish() {
        stopped = true;
        for (var thread : threads) {
            try {
                thread.join(300_000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Does not wait for the brokers, which may be down after a failure. */
    @Override
    public void close() {
        stopped = true;
        threads.forEach(Thread::interrupt);
    }
}
