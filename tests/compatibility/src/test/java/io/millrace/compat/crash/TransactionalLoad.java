package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;

/**
 * Runs one transaction after another on its own thread. Each writes its number to all partitions of a topic. Every eighth is aborted. If
 * the result of a commit is unknown, the number must be in all partitions or in none.
 */
final class TransactionalLoad implements AutoCloseable {
    static final String ID = "numbers";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final JavaClients clients;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<BitSet> seen = new ArrayList<>();
    private final KafkaConsumer<String, String> reader;
    private final Thread thread;
    private final MaxLatency maxLatency = new MaxLatency();
    private volatile boolean stopped;
    private volatile int committed = -1;

    TransactionalLoad(JavaClients clients, String topic, int partitionCount) {
        this.clients = clients;
        for (int partition = 0; partition < partitionCount; partition++) {
            partitions.add(new TopicPartition(topic, partition));
            seen.add(new BitSet());
        }
        reader = clients.consumer(Map.of("isolation.level", "read_committed"));
        reader.assign(partitions);
        thread = Thread.ofPlatform().name("transactions").start(this::produce);
    }

    private void produce() {
        int number = 0;
        while (!stopped) {
            var producer = producer();
            try {
                producer.initTransactions();
                for (; !stopped; number++) {
                    produce(producer, number);
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            } catch (KafkaException e) {
                System.out.println("ClusterFaultsIT:     transaction " + number + " failed: " + e);
                number++;
            } finally {
                // Without a limit, close() tries for ever to end an open transaction. The next producer ends it.
                producer.close(Duration.ZERO);
            }
        }
    }

    private KafkaProducer<String, String> producer() {
        return clients.producer(
                Map.of("transactional.id", ID, "max.block.ms", TIMEOUT.toMillis(), "reconnect.backoff.max.ms", 100L));
    }

    private void produce(KafkaProducer<String, String> producer, int number) {
        long startNanos = System.nanoTime();
        producer.beginTransaction();
        for (var partition : partitions) {
            var _ = producer.send(
                    new ProducerRecord<>(partition.topic(), partition.partition(), null, Integer.toString(number)));
        }
        if (number % 8 == 7) {
            producer.flush(); // an abort drops the records that are not sent yet
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            committed = number;
        }
        maxLatency.recordSince(startNanos);
    }

    /** Waits until one more transaction has been committed. */
    void awaitCommit() {
        int before = committed;
        Awaitility.await("a commit after transaction " + before)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> committed > before);
    }

    /** Reads the new records. Checks that committed numbers are present, in order and without duplicates. */
    void verifyNewRecords() {
        int expected = committed;
        var ends = reader.endOffsets(partitions, TIMEOUT);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (partitions.stream().anyMatch(each -> reader.position(each, TIMEOUT) < ends.getOrDefault(each, 0L))
                || seen.stream().anyMatch(numbers -> numbers.length() <= expected)) {
            assertThat(System.nanoTime())
                    .as("time to read all numbers up to %d, seen are %s", expected, seen)
                    .isLessThan(deadline);
            reader.poll(Duration.ofMillis(100)).forEach(this::verifyRecord);
        }
    }

    private void verifyRecord(ConsumerRecord<String, String> record) {
        int number = Integer.parseInt(record.value());
        var numbers = seen.get(record.partition());
        assertThat(number)
                .as("at offset %d of partition %d", record.offset(), record.partition())
                .isGreaterThanOrEqualTo(numbers.length());
        assertThat(number % 8).as("%d modulo 8, where 7 means aborted", number).isNotEqualTo(7);
        numbers.set(number);
    }

    /**
     * Checks that each number is in all partitions or in none. A new producer with the same transactional id first waits until the last
     * transaction has ended.
     */
    void assertAtomic() {
        finish();
        try (var successor = producer()) {
            successor.initTransactions();
        }
        verifyNewRecords();
        assertThat(seen).allSatisfy(numbers -> assertThat(numbers).isEqualTo(seen.getFirst()));
    }

    /** Reads the whole topic again, in this cluster or a restored one. Call it after {@link #assertAtomic}. */
    void assertSameIn(JavaClients cluster) {
        var byPartition = cluster.readCommitted(partitions.getFirst().topic(), partitions.size()).stream()
                .collect(Collectors.groupingBy(
                        ConsumerRecord::partition,
                        Collectors.mapping(each -> Integer.parseInt(each.value()), Collectors.toList())));
        assertThat(byPartition.values())
                .hasSameSizeAs(partitions)
                .containsOnly(seen.getFirst().stream().boxed().toList());
    }

    /** The duration of a transaction. */
    MaxLatency maxLatency() {
        return maxLatency;
    }

    int count() {
        return seen.getFirst().cardinality();
    }

    private void finish() {
        stopped = true;
        try {
            assertThat(thread.join(TIMEOUT))
                    .as("the last transaction has ended")
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Does not wait for the brokers, which may be down after a failure. */
    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
        reader.close();
    }
}
