package io.millrace.compat.javaclient;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;

/** A hanging transaction: its coordinator has lost its state, and will never write the marker. */
final class HangingTransactionIT {
    private static final String TIMEOUT_MS = "1500";

    @Test
    void brokerAbortsHangingTransactionSoThatConsumersContinue() {
        try (var broker = StartedBroker.start("hanging", Map.of("transaction.max.timeout.ms", TIMEOUT_MS))) {
            var clients = new JavaClients(broker.bootstrap());
            var topic = clients.createTopic("t", 1);
            try (var admin = clients.admin()) {
                var hanging = clients.producer(Map.of("transactional.id", "tx", "transaction.timeout.ms", TIMEOUT_MS));
                hanging.initTransactions();
                hanging.beginTransaction();
                var _ = hanging.send(new ProducerRecord<>(topic, "hanging"));
                hanging.flush();
                done(admin.deleteTopics(List.of(Topic.TRANSACTION_STATE_TOPIC_NAME))
                        .all());
                hanging.close(Duration.ZERO);
            }
            try (var producer = clients.producer();
                    var consumer = clients.consumer(Map.of("isolation.level", "read_committed"))) {
                var _ = producer.send(new ProducerRecord<>(topic, "after it"));
                consumer.assign(List.of(new TopicPartition(topic, 0)));

                assertThat(JavaClients.poll(consumer, 1))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("after it");
            }
            assertThat(broker.log()).contains("aborted a hung transaction");
        }
    }
}
