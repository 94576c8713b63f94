package io.millrace.compat.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Produces increasing values for a fixed set of keys, and tracks the latest acknowledged value of each. Has its own thread. */
final class KeyedLoad implements AutoCloseable {
    private static final int KEYS = 150;
    private static final String PADDING = "x".repeat(1_500);

    private final JavaClients clients;
    private final String topic;
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private final Thread thread = Thread.ofPlatform().name("keyed-load").unstarted(this::produce);
    private volatile boolean stopped;

    KeyedLoad(JavaClients clients, String topic) {
        this.clients = clients;
        this.topic = topic;
    }

    void start() {
        thread.start();
    }

    private void produce() {
        try (var producer = clients.producer(Map.of(ProducerConfig.LINGER_MS_CONFIG, 5))) {
            for (long next = 0; !stopped; next++) {
                long value = next;
                var key = "key " + value % KEYS;
                var record = new ProducerRecord<>(topic, key, value + " " + PADDING);
                var _ = producer.send(record, (_, e) -> acknowledged(key, value, e));
                if (value % 50 == 0) {
                    LockSupport.parkNanos(10_000_000); // at most 7.5 MB/s, which leaves CPU and disk to other tests
                }
            }
        }
    }

    private void acknowledged(String key, long value, @Nullable Exception e) {
        if (e != null) {
            failure.compareAndSet(null, e);
        } else {
            acknowledged.merge(key, value, Math::max);
            bytes.addAndGet(PADDING.length());
        }
    }

    /** The size of the acknowledged values. */
    long bytes() {
        return bytes.get();
    }

    /** Stops producing, waits for all acknowledgements, and returns the latest value of each key. */
    Map<String, Long> finish() throws InterruptedException {
        stopped = true;
        thread.join();
        assertThat(failure.get()).isNull();
        assertThat(acknowledged).hasSize(KEYS);
        return Map.copyOf(acknowledged);
    }

    static long parseNumber(String value) {
        return Long.parseLong(value.substring(0, value.indexOf(' ')));
    }

    @Override
    public void close() {
        stopped = true;
    }
}
