package io.millrace.compat.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;

/** An application that writes to all partitions of a topic and reads them in a consumer group, until it is closed. */
final class RunningClients implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final String name;
    private final int partitions;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private final AtomicIntegerArray consumedByPartition;
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean producing = true;
    private volatile boolean running = true;
    private volatile boolean flushed;

    /** @param name the group, and the prefix of the values */
    RunningClients(JavaClients clients, String name, String topic, int partitions) {
        this.name = name;
        this.partitions = partitions;
        consumedByPartition = new AtomicIntegerArray(partitions);
        thread = Thread.ofPlatform().daemon().name(name).start(() -> run(clients, topic));
    }

    private void run(JavaClients clients, String topic) {
        var producer = clients.producer(Map.of("delivery.timeout.ms", (int) LIMIT.toMillis(), "linger.ms", 200));
        try (var consumer = clients.consumer(Map.of("group.id", name, "enable.auto.commit", true))) {
            consumer.subscribe(List.of(topic));
            for (int number = 0; running; number++) {
                if (producing) {
                    String value = name + '-' + number;
                    var _ = producer.send(
                            new ProducerRecord<>(topic, number % partitions, null, value), (_, failure) -> {
                                if (failure == null) {
                                    acknowledged.add(value);
                                } else {
                                    failures.add(failure);
                                }
                            });
                } else if (!flushed) {
                    producer.flush();
                    flushed = true;
                }
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    if (record.value().startsWith(name) && consumed.add(record.value())) {
                        consumedByPartition.incrementAndGet(record.partition());
                    }
                }
            }
        } catch (RuntimeException e) {
            failures.add(e);
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** Waits until further records of each partition have been written and read. */
    void awaitProgress() {
        for (int index = 0; index < partitions; index++) {
            int partition = index;
            int before = consumedByPartition.get(partition);
            Awaitility.await("progress of " + name)
                    .atMost(LIMIT)
                    .until(() -> !failures.isEmpty() || consumedByPartition.get(partition) > before);
        }
        assertThat(failures).isEmpty();
    }

    /** Stops writing, and returns the acknowledged values when the consumer has read all of them. */
    Set<String> finish() throws InterruptedException {
        producing = false;
        Awaitility.await("the last records of " + name)
                .atMost(LIMIT)
                .until(() -> !failures.isEmpty() || (flushed && consumed.containsAll(acknowledged)));
        close();
        assertThat(thread.join(LIMIT)).isTrue();
        assertThat(failures).isEmpty();
        return acknowledged;
    }

    @Override
    public void close() {
        running = false;
    }
}
