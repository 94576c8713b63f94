package io.millrace.compat.javaclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** Another cluster answers at the address of a running consumer, as after its host name has moved to a copy. */
class GroupInOtherClusterIT {
    @Test
    void consumerWithTheNewProtocolJoinsAgain() throws Exception {
        try (StartedBroker broker = StartedBroker.start("other-cluster", Map.of())) {
            JavaClients clients = new JavaClients(broker.bootstrap());
            try (var consumer = clients.consumer(Map.of("group.id", "g", "group.protocol", "consumer"))) {
                produce(clients, "first", "old");
                consumer.subscribe(List.of("first", "second"));
                JavaClients.poll(consumer, 1);

                broker.kill();
                Files.move(broker.home().resolve("data"), broker.home().resolve("old-data"));
                broker.startAgain();
                produce(clients, "second", "new");

                assertThat(JavaClients.poll(consumer, 1))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("new");
            }
        }
    }

    private static void produce(JavaClients clients, String topic, String value)
            throws ExecutionException, InterruptedException {
        try (var producer = clients.producer()) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }
}
