package io.millrace.compat.languages;

import io.millrace.compat.JavaClients;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A Java producer with default settings that produces one record per millisecond until it is closed. Has its own thread. */
final class ContinuousProducer implements AutoCloseable {
    private final AtomicInteger completed = new AtomicInteger();
    private final Thread thread;
    private volatile boolean stopped;

    ContinuousProducer(JavaClients clients, String topic, Queue<Exception> failures) {
        thread = Thread.ofPlatform().start(() -> {
            try (KafkaProducer<String, String> producer = clients.producer()) {
                while (!stopped) {
                    var _ = producer.send(new ProducerRecord<>(topic, "x".repeat(100)), (_, failure) -> {
                        completed.incrementAndGet();
                        if (failure != null) {
                            failures.add(failure);
                        }
                    });
                    LockSupport.parkNanos(1_000_000);
                }
            } catch (RuntimeException e) {
                failures.add(e);
            }
        });
    }

    /** The number of records that were acknowledged or have failed. */
    int completed() {
        return completed.get();
    }

    @Override
    public void close() {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
