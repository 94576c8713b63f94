package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.ConnectTopics;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker whose first listener is SASL_PLAINTEXT reads the reports of workers without a connection to itself. */
@Timeout(300)
class ConnectorsWithPlainLoginsTest {
    private static final Map<String, String> SETTINGS =
            Map.of("listen", "SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0", "super.users", "User:ANONYMOUS");

    /** After a restart, the fetch has to wait until the log is open. */
    @Test
    void listsConnectorsAfterARestart(@TempDir Path data) throws Exception {
        String topic = ConnectTopics.REPORTS.topic();
        try (var broker = InProcessCommands.broker(data, SETTINGS)) {
            Map<String, Object> client = Map.of("bootstrap.servers", InProcessCommands.address(broker, "PLAINTEXT"));
            try (Admin admin = Admin.create(client);
                    var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
                admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                        .all()
                        .get();
                producer.send(new ProducerRecord<>(topic, "workers", null)).get();
            }
        }
        try (var broker = InProcessCommands.broker(data, SETTINGS)) {
            var commands = new InProcessCommands("--bootstrap " + InProcessCommands.address(broker, "PLAINTEXT"));

            assertThat(commands.run("connector list")).contains("Start a worker with 'millrace connect'");
        }
    }
}
