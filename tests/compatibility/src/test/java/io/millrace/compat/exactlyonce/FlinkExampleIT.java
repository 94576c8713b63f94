package io.millrace.compat.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the join of examples/flink. */
class FlinkExampleIT {
    @Test
    void joinsOrdersWithTheirPayments(@TempDir Path temporary) {
        try (StartedBroker broker = StartedBroker.start("flink", Map.of())) {
            JavaClients clients = new JavaClients(broker.bootstrap());
            try (var admin = clients.admin();
                    var producer = clients.producer()) {
                JavaClients.done(admin.createTopics(Stream.of("orders", "payments", "paid-orders")
                                .map(name -> new NewTopic(name, 1, (short) 1))
                                .toList())
                        .all());
                var _ = producer.send(new ProducerRecord<>("orders", "{\"id\":\"o-1\",\"customer\":\"c-1\"}"));
                var _ = producer.send(new ProducerRecord<>("orders", "{\"id\":\"o-2\",\"customer\":\"c-2\"}"));
                var _ = producer.send(new ProducerRecord<>("payments", "{\"order_id\":\"o-2\",\"cents\":1250}"));
            }
            ForkedCommand.Running flink = ForkedCommand.of(Checkout.quickJava(
                            "-Xmx512m",
                            "-Djava.io.tmpdir=" + temporary,
                            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                            "-cp",
                            Checkout.classpath("flink"),
                            Checkout.root()
                                    .resolve("examples/flink/PaidOrders.java")
                                    .toString(),
                            broker.bootstrap()))
                    .start();
            try (var consumer =
                    clients.consumer(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"))) {
                consumer.assign(List.of(new TopicPartition("paid-orders", 0)));
                await().atMost(Duration.ofMinutes(5))
                        .failFast(() -> assertThat(flink.process().isAlive())
                                .as(flink::errSoFar)
                                .isTrue())
                        .untilAsserted(() -> assertThat(consumer.poll(Duration.ofSeconds(1)))
                                .as(flink::errSoFar)
                                .extracting(ConsumerRecord::value)
                                .containsExactly("{\"id\":\"o-2\",\"customer\":\"c-2\",\"cents\":1250}"));
            } finally {
                flink.result(Duration.ZERO);
            }
        }
    }
}
