package io.millrace.broker.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.BrokerConfig;
import io.millrace.broker.BrokerServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the requests of the pages to a broker. */
@Timeout(120)
class ConsoleServerTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static BrokerServer broker;
    private static URI root;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = start(data, Map.of());
        root = console(broker);
    }

    private static BrokerServer start(Path data, Map<String, String> settings) throws IOException {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(Map.of("data.dir", data.toString(), "listen", "127.0.0.1:0", "console.listen", "0"));
        return BrokerServer.start(BrokerConfig.of(Map.of(), Map.of(), all));
    }

    private static URI console(BrokerServer server) throws Exception {
        InetSocketAddress address =
                server.consoleAddress().get(30, TimeUnit.SECONDS).orElseThrow();
        return URI.create("http://127.0.0.1:" + address.getPort());
    }

    @AfterAll
    static void close() {
        broker.close();
        HTTP.close();
    }

    @Test
    void servesPagesThatRunNoForeignScripts() throws Exception {
        HttpResponse<String> page = HTTP.send(HttpRequest.newBuilder(root).build(), BodyHandlers.ofString());
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.body()).contains("<title>Millrace</title>").doesNotContain("<script>");
        assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
    }

    @Test
    void findsProducedRecord() throws Exception {
        post("create-topic", "{\"name\":\"orders\",\"partitions\":3}");
        post("produce", "{\"topic\":\"orders\",\"key\":\"k\",\"value\":\"other\"}");
        post(
                "produce",
                "{\"topic\":\"orders\",\"key\":null,\"value\":\"<b>Order 17</b>\",\"headers\":{\"trace\":\"x\"}}");
        assertThat(get("records?topic=orders&from=oldest&text=ORDER+17"))
                .contains("\"text\":\"<b>Order 17</b>\"", "\"scanned\":2", "\"left\":0")
                .doesNotContain("other");
        assertThat(get("records?topic=orders&from=time&value=" + (System.currentTimeMillis() + 60_000)))
                .contains("\"records\":[]");
        assertThat(get("topics?search=ORD&sort=size")).contains("\"total\":1", "\"name\":\"orders\",\"partitions\":3");
        assertThat(get("overview")).contains("\"problems\":[]", "\"running\":1");
    }

    @Test
    void resetsOffsetsAfterPreview() throws Exception {
        post("create-topic", "{\"name\":\"read\",\"partitions\":1}");
        for (int i = 0; i < 3; i++) {
            post("produce", "{\"topic\":\"read\",\"value\":\"v\"}");
        }
        String reset = "{\"group\":\"<i>g</i>\",\"topic\":\"read\",\"to\":\"offset\",\"value\":1,\"apply\":%s}";
        // The first request for a group creates the topic __consumer_offsets.
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(post("reset-offsets", reset.formatted(false)))
                        .contains("\"before\":null,\"after\":1,\"lag\":2"));
        assertThat(get("groups")).doesNotContain("<i>g</i>");
        post("reset-offsets", reset.formatted(true));
        assertThat(get("group?group=" + URLEncoder.encode("<i>g</i>", StandardCharsets.UTF_8)))
                .contains("\"committed\":1,\"end\":3,\"lag\":2");
        assertThat(get("topic?topic=read")).contains("\"group\":\"<i>g</i>\",\"lag\":2");
    }

    @Test
    void changesTopic() throws Exception {
        post("create-topic", "{\"name\":\"changed\",\"partitions\":1}");
        post("add-partitions", "{\"topic\":\"changed\",\"partitions\":2}");
        post("configure-topic", "{\"topic\":\"changed\",\"key\":\"retention.ms\",\"value\":\"5000\"}");
        assertThat(get("topic?topic=changed"))
                .contains("\"configs\":{\"retention.ms\":\"5000\"}", "\"partition\":1")
                .doesNotContain("\"partition\":2");
        post("configure-topic", "{\"topic\":\"changed\",\"key\":\"retention.ms\",\"value\":\"\"}");
        assertThat(get("topic?topic=changed")).contains("\"configs\":{}");
        String invalid = "{\"topic\":\"changed\",\"key\":\"retention.ms\",\"value\":\"soon\"}";
        assertThat(send("configure-topic", invalid, root.toString()).body()).contains("retention.ms");
    }

    @Test
    void deletesTopicOnlyWithItsName() throws Exception {
        post("create-topic", "{\"name\":\"old\"}");
        assertThat(send("delete-topic", "{\"topic\":\"old\",\"confirm\":\"odl\"}", root.toString())
                        .statusCode())
                .isEqualTo(400);
        assertThat(get("topics")).contains("\"old\"");
        post("delete-topic", "{\"topic\":\"old\",\"confirm\":\"old\"}");
        assertThat(get("topics")).doesNotContain("\"old\"");
    }

    @Test
    void rejectsChangesFromOtherSites() throws Exception {
        HttpResponse<String> rejected = send("create-topic", "{\"name\":\"foreign\"}", "http://other.example");
        assertThat(rejected.statusCode()).isEqualTo(403);
        assertThat(get("topics")).doesNotContain("foreign");
    }

    @Test
    void isOffWhileClientsWithoutLoginAreRestricted(@TempDir Path data) throws Exception {
        try (BrokerServer restricted = start(data, Map.of("super.users", "User:admin"))) {
            HttpResponse<String> refused = HTTP.send(
                    HttpRequest.newBuilder(console(restricted).resolve("/api/topics"))
                            .build(),
                    BodyHandlers.ofString());
            assertThat(refused.statusCode()).isEqualTo(403);
            assertThat(refused.body()).contains("ACLs restrict clients without a login");
        }
    }

    @Test
    void explainsInvalidRequests() throws Exception {
        assertThat(send("produce", "{\"topic\":\"missing\"}", root.toString()).body())
                .contains("There is no topic missing");
        assertThat(send("produce", "{", root.toString()).statusCode()).isEqualTo(400);
        assertThat(send("unknown", "{}", root.toString()).statusCode()).isEqualTo(404);
    }

    private static String get(String request) throws IOException, InterruptedException {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(root.resolve("/api/" + request)).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static String post(String name, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = send(name, body, root.toString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static HttpResponse<String> send(String name, String body, String origin)
            throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(root.resolve("/api/" + name))
                        .header("Content-Type", "application/json")
                        .header("Origin", origin)
                        .POST(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }
}
