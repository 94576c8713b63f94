package io.millrace.compat.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.Checkout;
import io.millrace.compat.FreePort;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A Kafka Connect worker in distributed mode with exactly-once sources. Tests control it through its REST API. */
final class ConnectWorker implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final int port = FreePort.next();
    private final StartedProgram program;

    ConnectWorker(StartedBroker broker) {
        program = StartedProgram.java(
                broker.home().resolve("connect.log"),
                Checkout.classpath("kafka-connect"),
                "org.apache.kafka.connect.cli.ConnectDistributed",
                List.of(writeSettings(broker).toString()));
    }

    private Path writeSettings(StartedBroker broker) {
        var settings = new TreeMap<>(Map.of(
                "bootstrap.servers", broker.bootstrap(),
                "listeners", "http://127.0.0.1:" + port,
                "plugin.discovery", "service_load",
                "key.converter", "org.apache.kafka.connect.storage.StringConverter",
                "value.converter", "org.apache.kafka.connect.storage.StringConverter",
                "exactly.once.source.support", "enabled",
                "consumer.isolation.level", "read_committed",
                "offset.flush.interval.ms", "1000",
                "group.id", "connect"));
        // After a kill, the group soon removes the old worker, and its tasks restart without delay.
        settings.putAll(Map.of(
                "session.timeout.ms", "6000",
                "heartbeat.interval.ms", "1000",
                "consumer.session.timeout.ms", "6000",
                "consumer.heartbeat.interval.ms", "1000",
                "scheduled.rebalance.max.delay.ms", "0",
                "reconnect.backoff.max.ms", "200"));
        for (var topic : List.of("config", "offset", "status")) {
            settings.put(topic + ".storage.topic", "connect-" + topic);
            settings.put(topic + ".storage.replication.factor", "1");
        }
        try {
            return Files.write(
                    broker.home().resolve("connect.properties"),
                    settings.entrySet().stream()
                            .map(e -> e.getKey() + "=" + e.getValue())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates or updates a connector. Retries until the worker accepts the request. */
    void configure(String connector, Map<String, String> config) {
        var request = request("/connectors/" + connector + "/config")
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(json(config)))
                .build();
        await("connector " + connector).untilAsserted(() -> {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode())
                    .as(() -> response.body() + "\n" + program.log())
                    .isIn(200, 201);
        });
    }

    /** Waits until the connector and its only task are running. */
    void awaitRunning(String connector) {
        var request = request("/connectors/" + connector + "/status").build();
        await("connector " + connector + " to run").untilAsserted(() -> {
            var status = JSON.readTree(
                    http.send(request, HttpResponse.BodyHandlers.ofString()).body());
            assertThat(status.at("/connector/state").asText())
                    .as(status.toString())
                    .isEqualTo("RUNNING");
            assertThat(status.at("/tasks/0/state").asText())
                    .as(status.toString())
                    .isEqualTo("RUNNING");
        });
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(30));
    }

    private ConditionFactory await(String what) {
        return Awaitility.await(what)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(IOException.class)
                .failFast(() -> assertThat(program.isAlive()).as(program::log).isTrue());
    }

    private static String json(Map<String, String> config) {
        try {
            return JSON.writeValueAsString(config);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Kills the worker with SIGKILL, and starts it again. */
    void killAndRestart() {
        program.kill();
        program.start();
    }

    @Override
    public void close() {
        program.close();
        http.close();
    }
}
