package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Sends 50 records of 1 KB a second to the partitions of a topic in turn, and keeps the time until each is acknowledged. */
final class TimedProducer implements AutoCloseable {
    private static final long INTERVAL_MS = 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final KafkaProducer<String, String> producer;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger sent = new AtomicInteger();
    private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();

    private record Acknowledged(int number, long nanos) {}

    TimedProducer(JavaClients clients, String topic, int partitions) {
        producer = clients.producer(Map.of("delivery.timeout.ms", 600_000));
        var _ = timer.scheduleAtFixedRate(() -> send(topic, partitions), 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void send(String topic, int partitions) {
        int number = sent.getAndIncrement();
        long startNanos = System.nanoTime();
        var record = new ProducerRecord<>(topic, number % partitions, Integer.toString(number), "x".repeat(1_000));
        var _ = producer.send(record, (_, failure) -> {
            if (failure == null) {
                acknowledged.add(new Acknowledged(number, System.nanoTime() - startNanos));
            } else {
                failures.add(failure);
            }
        });
    }

    /** The number of the next record. */
    int position() {
        return sent.get();
    }

    /** Returns the number of the record that is sent some time after another. */
    static int after(int position, Duration time) {
        return position + (int) (time.toMillis() / INTERVAL_MS);
    }

    /** Waits until the records that are sent in some time from a position on are acknowledged, and returns their 99th percentile. */
    Duration p99(int from, Duration time) {
        int to = after(from, time);
        List<Long> nanos = await("acknowledgements")
                .atMost(TIMEOUT)
                .failFast(() -> assertThat(failures).isEmpty())
                .until(
                        () -> acknowledged.stream()
                                .filter(each -> each.number >= from && each.number < to)
                                .map(Acknowledged::nanos)
                                .sorted()
                                .toList(),
                        all -> all.size() == to - from);
        return Duration.ofNanos(nanos.get(nanos.size() * 99 / 100));
    }

    /** Returns the keys of all records, when they are acknowledged. */
    List<String> finish() {
        timer.close();
        producer.flush();
        assertThat(failures).isEmpty();
        return acknowledged.stream().map(each -> Integer.toString(each.number)).toList();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        producer.close(Duration.ZERO);
    }
}
