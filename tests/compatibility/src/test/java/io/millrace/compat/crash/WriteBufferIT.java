package io.millrace.compat.crash;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Busy partitions that nobody reads keep their last small batches in memory and in the journal, if Linux is recent enough (decision 0035). */
final class WriteBufferIT {
    private static final int PARTITIONS = 8;
    private static final int RECORDS_PER_PARTITION = 500;

    @ParameterizedTest(name = "killed: {0}")
    @ValueSource(booleans = {false, true})
    void theFirstConsumerGetsAllAcknowledgedRecords(boolean killed) throws Exception {
        try (var broker = StartedBroker.start("write-buffers", Map.of())) {
            var clients = new JavaClients(broker.bootstrap());
            var topic = clients.createTopic("unread", PARTITIONS);
            produce(clients, topic);
            if (killed) {
                broker.kill();
                broker.startAgain();
            }
            assertThat(clients.readAll(topic, PARTITIONS).stream()
                            .filter(read -> read.value().equals(value(read.partition(), read.offset())))
                            .count())
                    .as("intact records")
                    .isEqualTo(PARTITIONS * RECORDS_PER_PARTITION);
        }
    }

    private static void produce(JavaClients clients, String topic) throws Exception {
        try (var producer = clients.producer()) {
            for (int offset : IntStream.range(0, RECORDS_PER_PARTITION).toArray()) {
                var sent = IntStream.range(0, PARTITIONS)
                        .mapToObj(partition ->
                                producer.send(new ProducerRecord<>(topic, partition, "key", value(partition, offset))))
                        .toList();
                producer.flush();
                for (var acknowledgement : sent) {
                    acknowledgement.get(JavaClients.LIMIT.toSeconds(), SECONDS);
                }
            }
        }
    }

    private static String value(int partition, long offset) {
        return "%d:%07d,".formatted(partition, offset).repeat(1_000);
    }
}
