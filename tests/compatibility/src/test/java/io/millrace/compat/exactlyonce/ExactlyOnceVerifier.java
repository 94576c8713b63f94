package io.millrace.compat.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;

/** Produces the inputs, reads the committed results and checks them. Used by one thread. */
final class ExactlyOnceVerifier implements AutoCloseable {
    private static final int PENDING_MAX = 1_500;

    private final JavaClients clients;
    private final Path home;
    private final ExpectedResults expected;
    private final String input;
    private final String output;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> reader;
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private long sent;
    private long read;

    ExactlyOnceVerifier(StartedCluster cluster, ExpectedResults expected) {
        clients = cluster.clients();
        home = cluster.broker(0).home();
        this.expected = expected;
        input = cluster.createTopic("input", ExpectedResults.INPUT_PARTITIONS, Map.of());
        output = cluster.createTopic("output", ExpectedResults.OUTPUT_PARTITIONS, Map.of("segment.bytes", "1048576"));
        producer = clients.producer(Map.of(
                "delivery.timeout.ms",
                600_000,
                "max.block.ms",
                120_000L,
                "reconnect.backoff.max.ms",
                200L,
                "linger.ms",
                5));
        reader = reader("read_committed");
    }

    private KafkaConsumer<String, String> reader(String isolation) {
        var consumer = clients.consumer(Map.of("isolation.level", isolation, "reconnect.backoff.max.ms", 200L));
        consumer.assign(outputs());
        consumer.seekToBeginning(outputs());
        return consumer;
    }

    private List<TopicPartition> outputs() {
        return partitions(output, ExpectedResults.OUTPUT_PARTITIONS);
    }

    List<TopicPartition> inputs() {
        return partitions(input, ExpectedResults.INPUT_PARTITIONS);
    }

    private static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(p -> new TopicPartition(topic, p))
                .toList();
    }

    String bootstrap() {
        return clients.bootstrap();
    }

    /** The folder for files of the client processes. It is deleted with the data of the first broker. */
    Path home() {
        return home;
    }

    String input() {
        return input;
    }

    String output() {
        return output;
    }

    /** The number of inputs so far. */
    long sent() {
        return sent;
    }

    /** Produces inputs and reads results for this time, and at least once. Limits the inputs whose results are pending. */
    void processFor(long ms) {
        long end = System.nanoTime() + ms * 1_000_000;
        do {
            while (sent - read < PENDING_MAX) {
                produceInput();
            }
            readResults();
        } while (System.nanoTime() < end);
    }

    /** Only reads results for this time. While a broker is down, producing could block the test. */
    void readFor(long ms) {
        for (long end = System.nanoTime() + ms * 1_000_000; System.nanoTime() < end; ) {
            readResults();
        }
    }

    private void produceInput() {
        var _ = producer.send(expected.input(input, sent), (metadata, failure) -> {
            if (failure != null) {
                failures.add(failure);
            }
        });
        sent++;
    }

    private void readResults() {
        for (var record : reader.poll(Duration.ofMillis(50))) {
            expected.verify(record);
            read++;
        }
        assertThat(failures).as("failures of the producer").isEmpty();
    }

    /** Reads until every input so far has its result. */
    void awaitAllResults(Duration timeout) {
        producer.flush();
        awaitResults(sent, timeout);
    }

    /** Reads until there are this many results. */
    void awaitResults(long count, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        while (read < count) {
            assertThat(System.nanoTime())
                    .as("%d of %d results within %s", read, count, timeout)
                    .isLessThan(end);
            readResults();
        }
    }

    /** Reads all committed results again, and checks that they are the same. */
    void assertUnchanged() {
        var again = expected.newInstance();
        assertThat(reread("read_committed", again::verify)).isEqualTo(sent);
    }

    /** Reads the whole output with this isolation level, and returns the number of records. */
    long reread(String isolation, Consumer<ConsumerRecord<String, String>> each) {
        long count = 0;
        try (var again = reader(isolation)) {
            var ends = again.endOffsets(outputs());
            while (outputs().stream().anyMatch(p -> again.position(p) < JavaClients.at(ends, p))) {
                var records = again.poll(Duration.ofMillis(100));
                records.forEach(each);
                count += records.count();
            }
        }
        return count;
    }

    @Override
    public void close() {
        reader.close();
        producer.close(Duration.ZERO);
    }
}
