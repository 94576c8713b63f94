package io.millrace.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MetricsServerTest {
    private final HttpClient client = HttpClient.newHttpClient();
    private MetricsServer server;

    @BeforeEach
    void start() throws IOException {
        String text = new MetricsText()
                .gauge("millrace_items", "Number of\nitems \\ stored.")
                .sample("place", "a \"b\" \\c\nd", 3)
                .counter("millrace_events_total", "Events.")
                .sample(7)
                .toString();
        server = MetricsServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                () -> text,
                new HealthPages(List::of, () -> List.of("a-0 is not in sync", "b")));
    }

    @AfterEach
    void stop() {
        server.close();
        client.close();
    }

    @Test
    void servesMetricsInPrometheusFormat() throws Exception {
        HttpResponse<String> response = send("GET", "/metrics");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).contains("text/plain; version=0.0.4; charset=utf-8");
        assertThat(response.body()).isEqualTo("""
            # HELP millrace_items Number of\\nitems \\\\ stored.
            # TYPE millrace_items gauge
            millrace_items{place="a \\"b\\" \\\\c\\nd"} 3
            # HELP millrace_events_total Events.
            # TYPE millrace_events_total counter
            millrace_events_total 7
            """);
    }

    @Test
    void reportsReasonsForNotBeingReady() throws Exception {
        assertThat(send("GET", "/health/live").statusCode()).isEqualTo(200);
        HttpResponse<String> ready = send("GET", "/health/ready");
        assertThat(ready.statusCode()).isEqualTo(503);
        assertThat(ready.body()).isEqualTo("a-0 is not in sync\nb\n");
    }

    @Test
    void rejectsOtherPathsAndMethods() throws Exception {
        assertThat(send("GET", "/").statusCode()).isEqualTo(404);
        assertThat(send("GET", "/metrics/more").statusCode()).isEqualTo(404);
        assertThat(send("POST", "/metrics").statusCode()).isEqualTo(405);
    }

    private HttpResponse<String> send(String method, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
