package io.millrace.compat.languages;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.WakeupException;

/** A Java consumer with default settings that commits what it has read. Has its own thread. */
final class JavaGroupMember implements AutoCloseable {
    private final KafkaConsumer<String, String> consumer;
    private final Queue<String> read = new ConcurrentLinkedQueue<>();
    private final Queue<Exception> failures;
    private final Thread thread;

    JavaGroupMember(JavaClients clients, String topic, Queue<Exception> failures) {
        this.failures = failures;
        consumer = clients.consumer(Map.of("group.id", BrokerUnderTest.unique("java")));
        consumer.subscribe(List.of(topic));
        thread = Thread.ofPlatform().start(this::run);
    }

    private void run() {
        try (consumer) {
            while (true) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
                commit();
            }
        } catch (WakeupException e) {
            // close() was called
        } catch (RuntimeException e) {
            failures.add(e);
        }
    }

    /** A commit may fail during a rebalance. The next owner of the partition then reads the records again. */
    private void commit() {
        try {
            consumer.commitSync();
        } catch (RebalanceInProgressException | CommitFailedException e) {
            // the records are read again
        }
    }

    List<String> read() {
        return new ArrayList<>(read);
    }

    @Override
    public void close() {
        consumer.wakeup();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
