package io.millrace.compat.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.languages.HttpSenders;
import io.millrace.compat.languages.Login;
import io.millrace.compat.languages.SecuredCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers with TLS stand behind nginx. The workers' database fails, and the broker that serves a browser's stream is killed under load.
 * {@code -Dcompat.outage.seconds=30} makes the outage of the database longer.
 */
class HttpFailoverIT {
    private static final Duration OUTAGE = Duration.ofSeconds(Long.getLong("compat.outage.seconds", 3));
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String GROUP = "workers";
    private static final String PASSWORD = "secret-of-app";
    private static final int PARTITIONS = 3;
    private static final int KEYS = 60;
    private static final int JOBS_AT_ONCE = 10;
    private static final JsonMapper JSON = new JsonMapper();

    private final List<Integer> ports = List.of(FreePort.next(), FreePort.next(), FreePort.next());
    private final int proxyPort = FreePort.next();
    private final int proxyTlsPort = FreePort.next();
    private final String url = "http://127.0.0.1:" + proxyPort;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private int nextJob;

    @AfterEach
    void stop() {
        sender.shutdownNow();
        http.shutdownNow();
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void losesNothingWhenABrokerAndTheDatabaseFail(@TempDir Path folder, @TempDir Path profile) throws Exception {
        Prerequisite.command("chromium");
        Prerequisite.command("python3");
        Prerequisite.command("openssl");
        HttpSenders.requirePrograms();
        try (var cluster = SecuredCluster.start("http-failover", this::settings);
                var _ = proxy(folder);
                var browser = new Browser(profile)) {
            StartedCluster brokers = cluster.brokers();
            cluster.createUser("app", PASSWORD);
            configure(
                    cluster,
                    GROUP,
                    Map.of(
                            "share.delivery.order",
                            "key",
                            "share.retry.backoff.ms",
                            "1000",
                            "share.delivery.count.limit",
                            "10",
                            "share.record.lock.duration.ms",
                            "15000",
                            "share.auto.offset.reset",
                            "earliest"));
            configure(cluster, "slow", Map.of("share.record.lock.duration.ms", "600000"));
            String topic = brokers.createTopic("jobs", PARTITIONS, Map.of());
            openStream(browser, topic);
            var _ = sender.scheduleWithFixedDelay(() -> sendJobs(topic), 0, 400, TimeUnit.MILLISECONDS);
            try (var workers = new QueueWorkers(folder, url, brokers.clients(), GROUP, topic);
                    var senders = new HttpSenders(
                            folder.resolve("senders"),
                            "https://127.0.0.1:" + proxyTlsPort,
                            new Login("app", PASSWORD, folder.resolve("proxy.pem")),
                            brokers.clients())) {
                await().atMost(PATIENCE)
                        .untilAsserted(
                                () -> assertThat(workers.namesOfActiveWorkers()).containsOnly("python", "java"));
                workers.failDatabase(OUTAGE);
                String receipt = receiptFromVictim(cluster);
                senders.awaitProgress();
                brokers.broker(0).kill();
                int before = confirmed.size();
                await("jobs after the kill").atMost(PATIENCE).until(() -> confirmed.size() > before + 2 * KEYS);
                sender.close();
                senders.awaitProgress();
                assertThat(post("/v1/queues/slow/accept?receipt=" + receipt, "").body())
                        .isEqualTo("{\"done\":1}\n");
                await().atMost(PATIENCE)
                        .pollInSameThread()
                        .pollInterval(Duration.ofSeconds(3))
                        .untilAsserted(() -> verify(brokers.clients().readAll(topic, PARTITIONS), browser, workers));
            }
        }
    }

    private Map<String, String> settings(int broker) {
        return Map.of(
                "http.listen",
                "127.0.0.1:" + ports.get(broker),
                "offsets.topic.num.partitions",
                "3",
                "share.coordinator.state.topic.num.partitions",
                "3",
                "group.share.max.record.lock.duration.ms",
                "600000",
                "auto.balance.enable",
                "false",
                "auto.leader.rebalance.enable",
                "false");
    }

    /** Requests go to all brokers in turn. Below {@code /victim} they go to broker 0 while it lives. The proxy logs in for clients without a login. */
    private Nginx proxy(Path folder) throws IOException {
        ForkedCommand.of(("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
                                + " -keyout proxy.key -out proxy.pem -subj /CN=proxy -addext subjectAltName=IP:127.0.0.1")
                        .split(" ", -1))
                .directory(folder)
                .run()
                .assertSucceeded();
        String login = Base64.getEncoder().encodeToString(("app:" + PASSWORD).getBytes(UTF_8));
        String upstreams = """
            map $http_authorization $login { "" "Basic %4$s"; default $http_authorization; }
            upstream brokers { server 127.0.0.1:%1$d; server 127.0.0.1:%2$d; server 127.0.0.1:%3$d; keepalive 16; }
            upstream victim { server 127.0.0.1:%1$d; server 127.0.0.1:%2$d backup; }
            """.formatted(ports.get(0), ports.get(1), ports.get(2), login);
        return new Nginx(folder, proxyPort, upstreams, """
            listen 127.0.0.1:%d ssl;
            ssl_certificate proxy.pem;
            ssl_certificate_key proxy.key;
            proxy_http_version 1.1;
            proxy_set_header Connection "";
            proxy_set_header Host $http_host;
            proxy_set_header Authorization $login;
            location / { proxy_pass https://brokers; }
            location /victim/ { proxy_pass https://victim/; }
            location = /page { default_type text/html; return 200 "<body></body>"; }
            """.formatted(proxyTlsPort));
    }

    private static void configure(SecuredCluster cluster, String group, Map<String, String> keys) {
        var changes = keys.entrySet().stream()
                .map(key -> new AlterConfigOp(new ConfigEntry(key.getKey(), key.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        JavaClients.done(cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all());
    }

    private void openStream(Browser browser, String topic) {
        String path = "/victim/v1/topics/" + topic + "/records?from=beginning";
        browser.open(url + "/page");
        await("the user at broker 0")
                .atMost(PATIENCE)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(browser.evaluate("fetch('" + path + "').then(page => page.text())")
                                .asText())
                        .contains("cursor"));
        browser.evaluate("""
            window.records = [];
            window.opened = 0;
            window.source = new EventSource('%s');
            source.onopen = () => opened++;
            source.onmessage = event => records.push(JSON.parse(event.data));""".formatted(path));
        await("the stream")
                .atMost(PATIENCE)
                .pollInSameThread()
                .until(() -> browser.evaluate("opened > 0").asBoolean());
    }

    /** Runs on the sender's thread. Jobs that are not confirmed may be stored or not. */
    private void sendJobs(String topic) {
        Stream.generate(() -> nextJob++)
                .limit(JOBS_AT_ONCE)
                .map(job -> postAsync("/v1/topics/" + topic + "/records?key=k" + job % KEYS, "job " + job)
                        .handle((response, failure) ->
                                failure == null && response.statusCode() / 100 == 2 && confirmed.add("job " + job)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private CompletableFuture<HttpResponse<String>> postAsync(String path, String body) {
        return http.sendAsync(
                HttpRequest.newBuilder(URI.create(url + path))
                        .timeout(PATIENCE)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> post(String path, String body) {
        return await(path)
                .atMost(PATIENCE)
                .until(() -> postAsync(path, body).join(), response -> response.statusCode() < 500);
    }

    /** Lets broker 0 give out a job of a partition that broker 1 leads. */
    private String receiptFromVictim(SecuredCluster cluster) throws IOException {
        JavaClients.done(cluster.admin()
                .createTopics(List.of(new NewTopic("single", Map.of(0, List.of(1)))))
                .all());
        await().atMost(PATIENCE)
                .until(() -> post("/v1/topics/single/records", "job").statusCode() / 100 == 2);
        String received = await("a job from broker 0")
                .atMost(PATIENCE)
                .until(
                        () -> post("/victim/v1/queues/slow/receive?topic=single&wait=20s", "")
                                .body(),
                        body -> body.contains("receipt"));
        return JSON.readTree(received).requiredAt("/records/0/receipt").asText();
    }

    private void verify(List<ConsumerRecord<String, String>> log, Browser browser, QueueWorkers workers)
            throws IOException {
        assertThat(log.stream().map(ConsumerRecord::value))
                .containsAll(confirmed)
                .doesNotHaveDuplicates();
        assertThat(workers.done())
                .as("the jobs of each key")
                .isEqualTo(log.stream()
                        .collect(groupingBy(ConsumerRecord::key, mapping(ConsumerRecord::offset, toList()))));
        assertThat(browser.evaluate("opened").asInt())
                .as("connections of the stream")
                .isGreaterThan(1);
        Map<Integer, List<String>> streamed = browser.evaluate("records")
                .valueStream()
                .collect(groupingBy(
                        each -> each.get("partition").asInt(),
                        mapping(each -> each.get("value").asText(), toList())));
        assertThat(streamed)
                .isEqualTo(log.stream()
                        .collect(groupingBy(ConsumerRecord::partition, mapping(ConsumerRecord::value, toList()))));
    }
}
