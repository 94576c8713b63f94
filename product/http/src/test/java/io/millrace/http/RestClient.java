package io.millrace.http;

import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.utils.Utils;

/** Sends requests to the HTTP API as one user. Returns the status and the body as one text. JSON has single quotes in both directions. */
public record RestClient(HttpClient http, String url, String user, String password) {
    public CompletableFuture<HttpResponse<String>> request(
            String method, String path, HttpRequest.BodyPublisher body, String... headers) {
        var request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofMinutes(1))
                .method(method, body)
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(Utils.utf8(user + ':' + password)));
        return http.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    public String post(String path, String body, String... headers) {
        return text(request("POST", path, json(body), headers));
    }

    public String send(String topic, String query, String body, String... headers) {
        return post("/v1/topics/" + topic + "/records?" + query, body, headers);
    }

    public String sendChunked(String topic, byte[] body, String... headers) {
        return text(request(
                "POST",
                "/v1/topics/" + topic + "/records",
                HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)),
                headers));
    }

    public static HttpRequest.BodyPublisher json(String body) {
        return HttpRequest.BodyPublishers.ofString(body.replace('\'', '"'));
    }

    public static String text(CompletableFuture<HttpResponse<String>> response) {
        return response.join().statusCode() + " "
                + response.join().body().strip().replace('"', '\'');
    }
}
