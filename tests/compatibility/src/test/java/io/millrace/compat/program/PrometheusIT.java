package io.millrace.compat.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Reads the metrics with Prometheus, and evaluates the alert rules and the dashboard of the package on them. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class PrometheusIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path FILES = Checkout.root().resolve("packages/distribution/src/main/monitoring");
    private static final Path RULES = FILES.resolve("prometheus-alerts.yml");

    private final ObjectMapper json = new ObjectMapper();

    @BeforeAll
    static void requiresPrometheus() {
        Prerequisite.command("prometheus");
        Prerequisite.command("promtool");
    }

    @Test
    void alertsFireWhenTheyShould() {
        Path tests = Checkout.root().resolve("packages/distribution/src/test/monitoring/prometheus-alerts-test.yml");
        ForkedCommand.of("promtool", "test", "rules", tests.toString()).run().assertSucceeded();
    }

    @Test
    void everyPanelOfTheDashboardHasData(@TempDir Path directory) throws Exception {
        int metrics = FreePort.next();
        int port = FreePort.next();
        try (StartedBroker broker =
                StartedBroker.start("PrometheusIT", Map.of("metrics.listen", Integer.toString(metrics)))) {
            JavaClients clients = new JavaClients(broker.bootstrap());
            String topic = clients.createTopic("measured", 1);
            ForkedCommand.Running prometheus = start(directory, port, metrics);
            try {
                await("scrapes").atMost(PATIENCE).until(() -> hasData(port, "up == 1"));
                use(clients, topic);
                for (String expression : expressions()) {
                    await(expression).atMost(PATIENCE).until(() -> hasData(port, expression));
                }
                assertThat(get(port, "/api/v1/rules").findValuesAsText("health"))
                        .isNotEmpty()
                        .containsOnly("ok");
            } finally {
                prometheus.process().destroy();
                prometheus.result(PATIENCE);
            }
        }
    }

    private static ForkedCommand.Running start(Path directory, int port, int metrics) throws IOException {
        Path config = Files.writeString(directory.resolve("prometheus.yml"), """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: ["%s"]
            scrape_configs:
              - job_name: millrace
                static_configs: [{targets: ["127.0.0.1:%d"]}]
            """.formatted(RULES, metrics));
        return ForkedCommand.of(
                        "prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.listen-address=127.0.0.1:" + port)
                .start();
    }

    /** Produces while Prometheus scrapes, because a rate needs two values, and leaves a group behind. */
    private static void use(JavaClients clients, String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var producer = clients.producer();
                var consumer = clients.consumer(Map.of("group.id", "behind"))) {
            consumer.assign(List.of(partition));
            for (int i = 0; i < 2; i++) {
                producer.send(new ProducerRecord<>(topic, "value")).get();
                JavaClients.poll(consumer, 1);
            }
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(1)));
        }
    }

    /** The queries of the dashboard, without those for errors, which must have no data here. */
    private List<String> expressions() throws IOException {
        JsonNode dashboard =
                json.readTree(FILES.resolve("grafana-dashboard.json").toFile());
        List<String> expressions = dashboard.findValuesAsText("expr").stream()
                .filter(expression -> !expression.contains("_errors_"))
                .map(expression -> expression.replace("$job", "millrace").replace("$__rate_interval", "1m"))
                .toList();
        assertThat(expressions).hasSizeGreaterThan(10);
        return expressions;
    }

    private boolean hasData(int port, String expression) throws IOException, InterruptedException {
        return !get(port, "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .at("/data/result")
                .isEmpty();
    }

    private JsonNode get(int port, String path) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                    .build();
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            boolean isStarting = response.statusCode() == 503;
            return isStarting ? json.createObjectNode() : json.readTree(response.body());
        } catch (ConnectException e) {
            return json.createObjectNode(); // Prometheus is still starting, too
        }
    }
}
