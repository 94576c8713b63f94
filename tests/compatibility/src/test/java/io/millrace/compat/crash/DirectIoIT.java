package io.millrace.compat.crash;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** Large records that nobody reads bypass the page cache, and are as durable as others. */
final class DirectIoIT {
    private static final int VALUE_BYTES = 300_000;

    private int acknowledged;

    @Test
    void keepsAcknowledgedRecordsOverAPowerFailure() throws Exception {
        BrokerDisk.prerequisite();
        try (var broker = StartedBroker.start(BrokerDisk.hostWithDisk(Host.LOCAL), "direct-io", Map.of())) {
            var clients = new JavaClients(broker.bootstrap());
            var topic = clients.createTopic("unread", 1);
            try (var producer = clients.producer()) {
                await("a segment that is open for direct I/O")
                        .atMost(JavaClients.LIMIT)
                        .pollInterval(Duration.ofMillis(20))
                        .until(() -> {
                            produce(producer, topic);
                            return writesDirectly(broker, topic);
                        });
                for (int i = 0; i < 20; i++) {
                    produce(producer, topic);
                }
            }

            BrokerDisk.losePower(List.of(broker));
            broker.startAgain();

            assertThat(clients.readAll(topic, 1).stream()
                            .filter(read -> read.value().equals(value(read.offset())))
                            .count())
                    .as("intact records")
                    .isEqualTo(acknowledged);
        }
    }

    private void produce(Producer<String, String> producer, String topic) throws Exception {
        producer.send(new ProducerRecord<>(topic, value(acknowledged))).get(JavaClients.LIMIT.toSeconds(), SECONDS);
        acknowledged++;
    }

    private static String value(long offset) {
        return "%09d,".formatted(offset).repeat(VALUE_BYTES / 10);
    }

    /** O_DIRECT has another value on each type of processor. Python knows it. */
    private static boolean writesDirectly(StartedBroker broker, String topic) {
        var listDirectFiles = """
                import glob, os, sys
                for link in glob.glob(f"/proc/{sys.argv[1]}/fd/*"):
                    try:
                        flags = open(link.replace("/fd/", "/fdinfo/")).read().split("flags:")[1].split()[0]
                        if int(flags, 8) & os.O_DIRECT: print(os.readlink(link))
                    except FileNotFoundError: print("closed meanwhile:", link)
                """;
        return ForkedCommand.of("python3", "-c", listDirectFiles, Long.toString(broker.pid()))
                .run()
                .assertSucceeded()
                .out()
                .contains(topic);
    }
}
