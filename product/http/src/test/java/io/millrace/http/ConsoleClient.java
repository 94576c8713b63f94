package io.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Sends the requests of the console's pages. JSON has single quotes in both directions. */
public record ConsoleClient(HttpClient http, URI root, String token) {
    public static final Duration PATIENCE = Duration.ofSeconds(60);
    public static final String PASSWORD = "pässword of the test";

    public static ConsoleClient of(HttpClient http, String scheme, InetSocketAddress address) {
        return new ConsoleClient(http, URI.create(scheme + "://127.0.0.1:" + address.getPort()), "none");
    }

    public ConsoleClient logIn(String user) throws Exception {
        return new ConsoleClient(
                http,
                root,
                post("login", "{'user':'%s','password':'%s'}".formatted(user, PASSWORD))
                        .split("'", -1)[3]);
    }

    /** Returns when the topic can be written. */
    public void createTopic(String name, int partitions) throws Exception {
        post("create-topic", "{'name':'%s','partitions':%d,'replicas':1}".formatted(name, partitions));
        awaitText("records?topic=" + name, "'unavailable':0");
    }

    public void awaitText(String request, String... texts) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(get(request)).contains(texts));
    }

    public String get(String request) throws Exception {
        return post(request, "");
    }

    public JsonNode json(String request) throws Exception {
        HttpResponse<String> response = exchange(request, "", root.toString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new JsonMapper().readTree(response.body());
    }

    public String post(String name, String body) throws Exception {
        String answer = send(name, body);
        assertThat(answer).as(name).startsWith("200 ");
        return answer;
    }

    /** Sends a POST, or a GET if the body is empty. Returns the status and the body of the response. */
    public String send(String request, String body) throws Exception {
        return send(request, body, root.toString());
    }

    public String send(String request, String body, String origin) throws Exception {
        HttpResponse<String> response = exchange(request, body, origin);
        return response.statusCode() + " " + response.body().replace('"', '\'');
    }

    private HttpResponse<String> exchange(String request, String body, String origin) throws Exception {
        HttpRequest.Builder built = HttpRequest.newBuilder(root.resolve("/api/" + request))
                .timeout(PATIENCE)
                .headers("Content-Type", "application/json", "Origin", origin, "Authorization", "Bearer " + token);
        if (!body.isEmpty()) {
            built.POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        }
        return http.send(built.build(), HttpResponse.BodyHandlers.ofString());
    }
}
