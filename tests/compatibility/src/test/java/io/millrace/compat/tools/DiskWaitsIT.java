package io.millrace.compat.tools;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** benchmarks/DiskWaits.java traces a running broker. It relies on the names of the broker's threads. */
final class DiskWaitsIT {
    @Test
    void showsTheWritesAndFlushesOfAcknowledgedRecords() throws Exception {
        try (var broker = StartedBroker.start("disk-waits", Map.of())) {
            var clients = new JavaClients(broker.bootstrap());
            var topic = clients.createTopic("traced", 1, Map.of());
            try (var producer = clients.producer()) {
                var record = new ProducerRecord<String, String>(topic, "value");
                producer.send(record).get(JavaClients.LIMIT.toSeconds(), SECONDS);
                var trace = ForkedCommand.of(
                                Checkout.java(),
                                "-XX:TieredStopAtLevel=1",
                                Checkout.root()
                                        .resolve("benchmarks/DiskWaits.java")
                                        .toString(),
                                Long.toString(broker.pid()),
                                "3")
                        .start();
                while (trace.process().isAlive()) {
                    producer.send(record).get(JavaClients.LIMIT.toSeconds(), SECONDS);
                }

                assertThat(trace.result(JavaClients.LIMIT).assertSucceeded().out())
                        .contains("log-flusher: write *.log", "log-flusher: flush *.", "At the same time:");
            }
        }
    }
}
