package io.millrace.compat.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Real senders that keep writing to a topic of their own over HTTPS: curl, Alertmanager, syslog-ng, OpenTelemetry's exporters and the CloudEvents
 * library. Each event has an id such as {@code curl-7}. Alertmanager and syslog-ng retry and report nothing, so all their events have to arrive.
 *
 * <p>Call {@link #awaitProgress} before and after a fault, and {@link #assertNothingIsMissing} at the end.
 */
public final class HttpSenders implements AutoCloseable {
    private static final List<String> NAMES =
            List.of("curl", "alert", "syslog", "otlpjson", "otlpproto", "cebinary", "cestructured");
    private static final Pattern ID = Pattern.compile("\\b(" + String.join("|", NAMES) + ")-\\d+\\b");
    private static final Path TOOLS = Checkout.root().resolve("target/tools/senders");
    private static final String ALERTMANAGER = "prometheus-alertmanager";
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int PARTITIONS = 3;
    private static final int ROUND_MS = 500;

    private final Path folder;
    private final Login login;
    private final JavaClients clients;
    private final String topic;
    private final String recordsUrl;
    private final String alertsAddress = "127.0.0.1:" + FreePort.next();
    private final List<StartedProgram> programs = new ArrayList<>();
    private final Set<String> handedOver = ConcurrentHashMap.newKeySet();
    private final HttpClient http = HttpClient.newHttpClient();
    private final ScheduledExecutorService feeder = Executors.newSingleThreadScheduledExecutor();
    private int round;

    /** Skips the test unless all programs are installed. */
    public static void requirePrograms() {
        Prerequisite.command("curl");
        Prerequisite.command(ALERTMANAGER);
        Prerequisite.file(TOOLS.resolve("usr/sbin/syslog-ng"), "syslog-ng, which './check --system' unpacks");
        Node.requirePackages(22, 22);
    }

    /**
     * @param folder for the files of the programs
     * @param url of the load balancer, without a path. The login's CA file has to trust it
     * @param clients of an administrator
     */
    public HttpSenders(Path folder, String url, Login login, JavaClients clients) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.login = login;
        this.clients = clients;
        this.topic = clients.createTopic("http", PARTITIONS);
        this.recordsUrl = url + "/v1/topics/" + topic + "/records";
        String basic = login.user() + ':' + login.password();
        start("curl", "bash", "-c", """
            for n in $(seq 5000); do
              curl -fsS -o /dev/null -m 30 --cacert "$1" -u "$2" "$0?key=$n" -d "curl-$n" && echo "acknowledged curl-$n"
              sleep 0.5
            done""", recordsUrl, login.caFile().toString(), basic);
        start(
                "node",
                "env",
                "NODE_EXTRA_CA_CERTS=" + login.caFile(),
                "node",
                Node.home().resolve("http-senders.js").toString(),
                url,
                topic,
                basic);
        startAlertmanager();
        startSyslog();
        var _ = feeder.scheduleWithFixedDelay(this::feed, 0, ROUND_MS, TimeUnit.MILLISECONDS);
    }

    private void start(String name, String... command) {
        programs.add(StartedProgram.of(folder.resolve(name + ".out"), List.of(command)));
    }

    /** All alerts are in one group. With a request for each, the retries would keep a slow machine from catching up. */
    private void startAlertmanager() throws IOException {
        Path config = Files.writeString(folder.resolve("alertmanager.yml"), """
            route: {receiver: millrace, group_wait: 0s, group_interval: 3s}
            receivers:
              - name: millrace
                webhook_configs:
                  - url: "%s"
                    http_config: {basic_auth: {username: "%s", password: "%s"}, tls_config: {ca_file: "%s"}}
            """.formatted(
                        recordsUrl, login.user(), login.password(), login.caFile()));
        start(
                "alertmanager",
                ALERTMANAGER,
                "--config.file=" + config,
                "--storage.path=" + folder.resolve("alerts"),
                "--web.listen-address=" + alertsAddress,
                "--cluster.listen-address=");
    }

    private void startSyslog() throws IOException {
        Files.writeString(folder.resolve("syslog-ng.conf"), """
            @version: 3.38
            options { time-reopen(1); use-dns(no); };
            log {
              source { file("%s" flags(no-parse) follow-freq(0.2)); };
              destination {
                http(url("%s") user("%s") password("%s") ca-file("%s") headers("Content-Type: application/x-ndjson")
                     body("$(format-json message=$MESSAGE)") batch-lines(100) batch-timeout(700) timeout(30) retries(1000));
              };
              flags(flow-control);
            };
            """.formatted(
                        Files.createFile(folder.resolve("application.log")),
                        recordsUrl,
                        login.user(),
                        login.password(),
                        login.caFile()));
        start(
                "syslog-ng",
                "bash",
                "-c",
                """
            export LD_LIBRARY_PATH=$(printf %s: "$0"/{,usr/}lib/*-gnu)$0/usr/lib/syslog-ng
            exec "$0/usr/sbin/syslog-ng" -Fe --no-caps --module-path "$0"/usr/lib/syslog-ng/[0-9]* -f "$1.conf" -R "$1.persist" -p "$1.pid" -c "$1.ctl"
            """,
                TOOLS.toString(),
                folder.resolve("syslog-ng").toString());
    }

    /** Gives an event to syslog-ng, and one to Alertmanager once that listens. */
    private void feed() {
        String line = "syslog-" + ++round;
        String alert = "alert-" + round;
        try {
            Files.writeString(folder.resolve("application.log"), line + '\n', StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        handedOver.add(line);
        var request = HttpRequest.newBuilder(URI.create("http://" + alertsAddress + "/api/v2/alerts"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("[{\"labels\":{\"alertname\":\"" + alert + "\"}}]"));
        var _ = http.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding())
                .thenAccept(response -> {
                    if (response.statusCode() == 200) {
                        handedOver.add(alert);
                    }
                });
    }

    private static Set<String> ids(Stream<String> texts) {
        return texts.flatMap(text -> ID.matcher(text).results())
                .map(MatchResult::group)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private String output() {
        return programs.stream().map(StartedProgram::log).collect(Collectors.joining("\n"));
    }

    private Set<String> acknowledged() {
        Set<String> ids = ids(output().lines().filter(line -> line.startsWith("acknowledged ")));
        ids.addAll(handedOver);
        return ids;
    }

    /** Waits until each sender has a new event, and until all acknowledged ones are in the topic. */
    public void awaitProgress() {
        Set<String> before = acknowledged();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(acknowledged().stream()
                                .filter(id -> !before.contains(id))
                                .map(id -> id.split("-", 2)[0]))
                        .as(this::output)
                        .containsAll(NAMES));
        assertNothingIsMissing();
    }

    public void assertNothingIsMissing() {
        Set<String> expected = acknowledged();
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(
                                ids(clients.readAll(topic, PARTITIONS).stream().map(ConsumerRecord::value)))
                        .as(this::output)
                        .containsAll(expected));
    }

    @Override
    public void close() {
        feeder.close();
        http.shutdownNow();
        programs.forEach(StartedProgram::close);
    }
}
