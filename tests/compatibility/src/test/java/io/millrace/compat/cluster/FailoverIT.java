package io.millrace.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Kills or pauses each of three brokers in turn, while a client with default settings produces. */
class FailoverIT {
    private static final int PARTITIONS = 3;
    private static final int RECORDS_PER_STEP = 300;

    private final Queue<StoredRecord> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean done = new AtomicBoolean();

    private record StoredRecord(int partition, long offset, String value) {}

    @AfterEach
    void stopProducer() {
        done.set(true);
    }

    @Test
    void acknowledgedRecordsSurviveLossOfTheirLeader() throws Exception {
        try (StartedCluster cluster = StartedCluster.start("failover", 3, Map.of())) {
            String topic = cluster.createTopic("t", PARTITIONS, Map.of("min.insync.replicas", "2"));

            Thread producer = Thread.ofPlatform().start(() -> produce(cluster.clients(), topic));
            for (StartedBroker broker : cluster.brokers()) {
                int before = acknowledged.size();
                awaitAcknowledged(before + RECORDS_PER_STEP);
                if (broker.equals(cluster.broker(1))) {
                    broker.pause(); // when it resumes, it still considers itself the leader
                    awaitAcknowledged(acknowledged.size() + RECORDS_PER_STEP);
                    broker.resume();
                } else {
                    broker.kill();
                    awaitAcknowledged(acknowledged.size() + RECORDS_PER_STEP);
                    broker.startAgain();
                }
                cluster.awaitInSync(topic);
            }
            done.set(true);
            producer.join();

            assertThat(cluster.broker(1).millrace("cluster", "changes").out())
                    .as("changes of the broker with the lowest id")
                    .containsPattern("broker +0 +went down")
                    .containsPattern("broker +0 +became available");
            assertThat(failures).isEmpty();
            List<StoredRecord> stored = cluster.clients().readAll(topic, PARTITIONS).stream()
                    .map(each -> new StoredRecord(each.partition(), each.offset(), each.value()))
                    .toList();
            Set<StoredRecord> lost = new HashSet<>(acknowledged);
            stored.forEach(lost::remove);
            assertThat(lost).as("acknowledged records that are missing").isEmpty();
            assertThat(stored.stream().map(StoredRecord::value).distinct().count())
                    .as("distinct values")
                    .isEqualTo(stored.size());
        }
    }

    private void awaitAcknowledged(int count) throws InterruptedException {
        long deadline = System.nanoTime() + 60_000_000_000L;
        while (acknowledged.size() < count) {
            assertThat(System.nanoTime())
                    .as("time until %d records are acknowledged", count)
                    .isLessThan(deadline);
            Thread.sleep(5);
        }
    }

    private void produce(JavaClients clients, String topic) {
        try (KafkaProducer<String, String> producer = clients.producer()) {
            for (int i = 0; !done.get(); i++) {
                String value = Integer.toString(i);
                var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, value), (metadata, failure) -> {
                    if (failure == null) {
                        acknowledged.add(storedRecord(metadata, value));
                    } else {
                        failures.add(failure);
                    }
                });
                if (i % 30 == 0) {
                    Thread.sleep(100);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static StoredRecord storedRecord(RecordMetadata metadata, String value) {
        return new StoredRecord(metadata.partition(), metadata.offset(), value);
    }
}
