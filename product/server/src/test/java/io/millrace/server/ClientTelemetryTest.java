package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The telemetry reporter of Kafka's Java client, and {@code /metrics} of the broker. */
@Timeout(300)
class ClientTelemetryTest {
    private static final ConfigResource SUBSCRIPTION = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "sends");

    @Test
    void producerPushesTheMetricsThatASubscriptionSelects(@TempDir Path data) throws Exception {
        try (BrokerServer broker = BrokerServer.start(BrokerConfig.of(
                        Map.of(),
                        Map.of(),
                        Map.of("data.dir", data.toString(), "listen", "127.0.0.1:0", "metrics.listen", "0")));
                HttpClient http = HttpClient.newHttpClient()) {
            String bootstrap =
                    "127.0.0.1:" + broker.addresses().values().iterator().next().getPort();
            subscribe(bootstrap);
            try (KafkaProducer<String, String> selected = producer(bootstrap, "orders-1");
                    KafkaProducer<String, String> other = producer(bootstrap, "billing-1")) {
                other.send(new ProducerRecord<>("a", "v")).get();
                for (int i = 0; i < 3; i++) {
                    selected.send(new ProducerRecord<>("a", "v")).get();
                }
                await().untilAsserted(() -> assertThat(metrics(broker, http))
                        .contains("# TYPE kafka_client_producer_record_send_total counter")
                        .anyMatch(line -> line.matches("kafka_client_producer_record_send_total\\{"
                                + "client_id=\"orders-1\",client_instance_id=\"[^\"]{22}\".*} 3.0")));
                assertThat(metrics(broker, http))
                        .noneMatch(line -> line.startsWith("kafka_client_") && line.contains("billing-1"))
                        .noneMatch(line -> line.startsWith("kafka_client_producer_request"));
            }
        }
    }

    private static void subscribe(String bootstrap) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.incrementalAlterConfigs(Map.of(
                            SUBSCRIPTION,
                            List.of(
                                    set("metrics", "org.apache.kafka.producer.record.send"),
                                    set("interval.ms", "100"),
                                    set("match", "client_software_name=apache-kafka-java,client_id=orders-.*"))))
                    .all()
                    .get();
        }
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }

    private static KafkaProducer<String, String> producer(String bootstrap, String clientId) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "client.id", clientId, "enable.metrics.push", true),
                new StringSerializer(),
                new StringSerializer());
    }

    private static List<String> metrics(BrokerServer broker, HttpClient http) throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://127.0.0.1:" + broker.metricsAddress().orElseThrow().getPort() + "/metrics");
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .toList();
    }
}
