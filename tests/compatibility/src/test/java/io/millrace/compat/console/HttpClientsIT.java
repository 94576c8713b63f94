package io.millrace.compat.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedProgram;
import io.millrace.compat.languages.Node;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Uses the HTTP ports of the started program with real readers of streams, with nginx, and as a load balancer does. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@Timeout(600)
class HttpClientsIT {
    private static final int PORT = FreePort.next();
    private static final int CONSOLE_PORT = FreePort.next();
    private static final int PAGE_PORT = FreePort.next();
    private static final String API = "http://127.0.0.1:" + PORT;

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.with(Map.of(
            "http.listen", "127.0.0.1:" + PORT,
            "console.listen", "127.0.0.1:" + CONSOLE_PORT,
            "http.allowed.origins", "http://127.0.0.1:" + PAGE_PORT,
            "insecure", "true"));

    @AutoClose
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final JavaClients clients = new JavaClients(BROKER.bootstrap());
    private final String topic = clients.createTopic("http", 1);

    private static String records(String topic) {
        return "/v1/topics/" + topic + "/records";
    }

    private HttpResponse<String> send(String method, String url, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(url))
                .timeout(JavaClients.LIMIT)
                .method(method, BodyPublishers.ofString(body));
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private void produce(String value) throws IOException, InterruptedException {
        assertThat(send("POST", API + records(topic), value).statusCode()).isEqualTo(200);
    }

    @Test
    void npmEventsourceLosesNothingWhenItReconnects(@TempDir Path folder) throws Exception {
        Node.requirePackages(22, 22);
        String seen = clients.createTopic("seen", 1);
        String script = Node.home().resolve("stream-reader.js").toString();
        produce("before");
        try (var relay = new StreamRelay(PORT);
                var _ = StartedProgram.of(
                        folder.resolve("node.out"), List.of("node", script, streamAt(relay), API + records(seen)))) {
            assertResumes(relay, seen);
        }
    }

    @Test
    void firefoxLosesNothingWhenItReconnects(@TempDir Path folder) throws Exception {
        Prerequisite.command("firefox-esr");
        String seen = clients.createTopic("seen", 1);
        Path profile = Files.createDirectory(folder.resolve("profile"));
        // Without names, Firefox reaches none of Mozilla's services.
        Files.writeString(profile.resolve("user.js"), """
            user_pref("network.dns.disabled", true);
            user_pref("network.trr.mode", 5);
            user_pref("network.proxy.type", 0);
            user_pref("network.captive-portal-service.enabled", false);
            user_pref("network.connectivity-service.enabled", false);
            user_pref("network.http.speculative-parallel-limit", 0);
            user_pref("network.http.connection-retry-timeout", 0);
            """);
        produce("before");
        try (var relay = new StreamRelay(PORT)) {
            Files.writeString(folder.resolve("page.html"), """
                <script>
                new EventSource('%s').onmessage = event => fetch('%s', {method: 'POST', body: JSON.parse(event.data).value})
                </script>""".formatted(streamAt(relay), API + records(seen)));
            List<String> command = List.of(
                    "env",
                    "HOME=" + folder,
                    "firefox-esr",
                    "--headless",
                    "--no-remote",
                    "--profile",
                    profile.toString(),
                    "http://127.0.0.1:" + PAGE_PORT + "/page.html");
            try (var _ = new Nginx(folder, PAGE_PORT, "root " + folder + "; default_type text/html;");
                    var firefox = StartedProgram.of(folder.resolve("firefox.out"), command)) {
                assertResumes(relay, seen);
                firefox.stop();
            }
        }
    }

    private String streamAt(StreamRelay relay) {
        return "http://127.0.0.1:" + relay.port() + records(topic);
    }

    /** Cuts the stream before its first record and after one, and sends a record each time before the client is back. */
    private void assertResumes(StreamRelay relay, String seen) throws IOException, InterruptedException {
        relay.serveUntil("\nid: ");
        produce("first");
        relay.serveUntil("first");
        produce("second");
        relay.serveUntil("second");

        await().atMost(JavaClients.LIMIT)
                .untilAsserted(() -> assertThat(clients.readAll(seen, 1))
                        .extracting(ConsumerRecord::value)
                        .containsExactlyInAnyOrder("first", "second"));
    }

    @Test
    void nginxOfTheManualPassesTheLargestBody(@TempDir Path folder) throws Exception {
        String manual = Files.readString(Checkout.root().resolve("docs/reference/http-reading.md"));
        Matcher example = Pattern.compile("(?s)```nginx\n(upstream .*?)\nserver \\{(.*?)\n}\n```")
                .matcher(manual);
        assertThat(example.find()).isTrue();
        int port = FreePort.next();
        String upstream = example.group(1).replaceAll("broker-\\d:8082", "127.0.0.1:" + PORT);
        String line = "x".repeat((64 << 10) - 1) + '\n';

        try (var _ = new Nginx(folder, port, upstream, example.group(2).replace("https:", "http:"))) {
            String url = "http://127.0.0.1:" + port;
            assertThat(send("POST", url + records(topic) + "?format=lines", line.repeat(128))
                            .body())
                    .startsWith("{\"count\":128,");
            assertThat(send("GET", url + "/v1/health", "").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void everyServiceAnswersHeadAndNamesItsMethods() throws Exception {
        String console = "http://127.0.0.1:" + CONSOLE_PORT;
        await("the console")
                .atMost(JavaClients.LIMIT)
                .ignoreExceptions()
                .until(() -> send("GET", console, ""), _ -> true);

        for (String url : List.of(API + "/v1/health", console + "/", console + "/registry/schemas/types")) {
            var head = send("HEAD", url, "");
            assertThat(head.statusCode()).as(url).isEqualTo(200);
            assertThat(head.headers().firstValueAsLong("Content-Length"))
                    .hasValue(send("GET", url, "").body().getBytes(UTF_8).length);
            assertThat(send("PUT", url, "").headers().allValues("Allow"))
                    .singleElement()
                    .asString()
                    .startsWith("GET, HEAD");
        }
    }
}
