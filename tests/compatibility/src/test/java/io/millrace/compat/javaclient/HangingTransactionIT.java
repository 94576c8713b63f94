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
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A hanging transaction: its coordinator has lost its state, and will never write the marker. */
final class HangingTransactionIT {

    @Test
    void brokerAbortsHangingTransactionSoThatConsumersContinue() {
        try (var broker = StartedBroker.start("hanging", Map.of())) {
            var clients = new JavaClients(broker.bootstrap());
            var topic = clients.createTopic("t", 1);
            try (var admin = clients.admin()) {
                var hanging = clients.producer(Map.of("transactional.id", "tx", "transaction.timeout.ms", 900_000));
                hanging.initTransactions();
                hanging.beginTransaction();
                var _ = hanging.send(new ProducerRecord<>(topic, "hanging"));
                hanging.flush();
                done(admin.deleteTopics(List.of(Topic.TRANSACTION_STATE_TOPIC_NAME))
                        .all());
                hanging.close(Duration.ZERO);
            }
            // With a short timeout from the start, the coordinator could abort the transaction first.
            broker.stop();
            broker.set("transaction.max.timeout.ms", "500");
            broker.startAgain();
            try (var producer = clients.producer();
                    var consumer = clients.consumer(Map.of("isolation.level", "read_committed"))) {
                var _ = producer.send(new ProducerRecord<>(topic, "after it"));
                consumer.assign(List.of(new TopicPartition(topic, 0)));

                assertThat(JavaClients.poll(consumer, 1))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("after it");
            }
            Awaitility.await().untilAsserted(() -> assertThat(broker.log()).contains("aborted a hung transaction"));
        }
    }
}
