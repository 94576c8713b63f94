package io.millrace.compat.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The REST API of a worker on this machine, of Apache Kafka or of Millrace. */
final class ConnectApi implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final int port;
    private final BooleanSupplier isAlive;
    private final Supplier<String> log;

    ConnectApi(int port, BooleanSupplier isAlive, Supplier<String> log) {
        this.port = port;
        this.isAlive = isAlive;
        this.log = log;
    }

    /** Creates or updates a connector. Retries until the worker accepts the request. */
    void configure(String connector, Map<String, String> config) {
        await("connector " + connector).untilAsserted(() -> {
            var response = put(connector, config);
            assertThat(response.statusCode())
                    .as(() -> response.body() + "\n" + log.get())
                    .isIn(200, 201);
        });
    }

    /** Returns the reason for which the worker refuses a configuration. */
    String refusal(String connector, Map<String, String> config) {
        return await("the refusal of " + connector)
                .until(() -> put(connector, config), response -> response.statusCode() == 400)
                .body();
    }

    private HttpResponse<String> put(String connector, Map<String, String> config)
            throws IOException, InterruptedException {
        var request = request("/connectors/" + connector + "/config")
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(config)))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Waits until the connector runs and its only task has a state, and returns the status of that task. */
    JsonNode awaitTask(String connector, String state) {
        var request = request("/connectors/" + connector + "/status").build();
        return await("the task of " + connector + " to be " + state)
                .until(
                        () -> JSON.readTree(http.send(request, HttpResponse.BodyHandlers.ofString())
                                .body()),
                        status -> status.at("/connector/state").asText().equals("RUNNING")
                                && status.at("/tasks/0/state").asText().equals(state))
                .at("/tasks/0");
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(30));
    }

    private ConditionFactory await(String what) {
        return Awaitility.await(what)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(IOException.class)
                .failFast(() -> assertThat(isAlive.getAsBoolean()).as(log).isTrue());
    }

    @Override
    public void close() {
        http.close();
    }
}
