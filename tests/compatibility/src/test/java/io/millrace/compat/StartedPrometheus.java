package io.millrace.compat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import java.util.List;
import java.util.Map;

/** A Prometheus server in a separate process, which scrapes ports of this machine. */
public final class StartedPrometheus implements AutoCloseable {
    /** The dashboard and the alert rules of the package. */
    public static final Path FILES = Checkout.root().resolve("packages/distribution/src/main/monitoring");

    public static final Path RULES = FILES.resolve("prometheus-alerts.yml");

    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient http = HttpClient.newHttpClient();
    private final int port = FreePort.next();
    private final ForkedCommand.Running process;

    /** @param jobs the metrics ports of each scrape job. The label {@code broker_index} has the position in the list */
    public StartedPrometheus(Path directory, Path rules, Map<String, List<Integer>> jobs) throws IOException {
        ObjectNode config = json.createObjectNode();
        // The interval is also the time limit of a scrape.
        config.putObject("global").put("scrape_interval", "3s").put("evaluation_interval", "500ms");
        config.putArray("rule_files").add(rules.toString());
        ArrayNode scrapes = config.putArray("scrape_configs");
        jobs.forEach((job, ports) -> {
            ArrayNode targets = scrapes.addObject().put("job_name", job).putArray("static_configs");
            for (int index = 0; index < ports.size(); index++) {
                ObjectNode target = targets.addObject();
                target.putArray("targets").add("127.0.0.1:" + ports.get(index));
                target.putObject("labels").put("broker_index", Integer.toString(index));
            }
        });
        process = ForkedCommand.of(
                        "prometheus",
                        "--config.file=" + Files.writeString(directory.resolve("prometheus.yml"), config.toString()),
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=127.0.0.1:" + port)
                .start();
    }

    /** Returns the labels of each series in the result. Empty while Prometheus starts. */
    public List<JsonNode> query(String expression) throws IOException, InterruptedException {
        return get("/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .findValues("metric");
    }

    public JsonNode rules() throws IOException, InterruptedException {
        return get("/api/v1/rules");
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        try {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            return switch (response.statusCode()) {
                case 200 -> json.readTree(response.body());
                case 503 -> json.createObjectNode();
                default -> throw new IOException(path + ": " + response.body());
            };
        } catch (ConnectException e) {
            if (!process.process().isAlive()) {
                throw new IOException("Prometheus has exited: " + process.errSoFar(), e);
            }
            return json.createObjectNode();
        }
    }

    @Override
    public void close() {
        http.close();
        process.process().destroy();
        process.result(JavaClients.LIMIT);
    }
}
