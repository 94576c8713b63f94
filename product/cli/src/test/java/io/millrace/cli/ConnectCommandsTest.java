package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.cli.command.ExitCode;
import io.millrace.connect.guard.AccessFilter;
import io.millrace.server.BrokerServer;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;

/** Runs two workers in this JVM, on a broker with logins and ACLs. */
@Tag("system")
@Timeout(600)
@ResourceLock("the host of queries")
class ConnectCommandsTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Queue<String> AUDIT = new ConcurrentLinkedQueue<>();
    private static final List<Thread> WORKERS = new ArrayList<>();
    private static final List<Integer> PORTS = new ArrayList<>();
    private static final String PIN = "s3cr3t-pin";

    @TempDir
    static Path files;

    private static BrokerServer broker;
    private static InProcessCommands root;
    private static InProcessCommands ann;

    @BeforeAll
    static void start() throws Exception {
        Map<String, String> settings = new HashMap<>(TokenLogins.brokerSettings(files));
        settings.putAll(Map.of(
                "sasl.enabled.mechanisms", "SCRAM-SHA-256,OAUTHBEARER",
                "sasl.oauthbearer.user.prefix", "",
                "auto.create.topics.enable", "false",
                "listen", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                "metrics.listen", "127.0.0.1:0",
                "console.listen", "127.0.0.1:0",
                "super.users", "User:ANONYMOUS;User:root"));
        broker = InProcessCommands.broker(files.resolve("data"), settings);
        root = new InProcessCommands("--timeout 60 --bootstrap " + address("PLAINTEXT"));
        for (String user : List.of("root", "ann", "worker")) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", address("PLAINTEXT")))) {
                var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
                admin.alterUserScramCredentials(
                                List.of(new UserScramCredentialUpsertion(user, credential, user + "-password")))
                        .all()
                        .get();
            }
            Files.writeString(files.resolve(user + ".properties"), """
                    bootstrap.servers=%s
                    security.protocol=SASL_PLAINTEXT
                    sasl.mechanism=SCRAM-SHA-256
                    sasl.jaas.config=%s required username="%s" password="%3$s-password";
                    """.formatted(
                            address("SASL_PLAINTEXT"), ScramLoginModule.class.getName(), user));
        }
        ann = new InProcessCommands("--timeout 60 --client-config " + files.resolve("ann.properties"));
        root.run("acl add --user ann --cluster --describe");
        root.run("acl add --user ann --topic * --all");
        for (String resource :
                List.of("--topic __millrace_connect_*", "--topic *", "--group *", "--transactional-id *")) {
            root.run("acl add --user worker --all " + resource);
        }
        assertThat(root.run("connector list")).contains("Start a worker with 'millrace connect'");

        Files.writeString(Files.createDirectory(files.resolve("secrets")).resolve("db.properties"), "pin=from-a-file");
        Files.writeString(
                Files.createDirectory(files.resolve("tables")).resolve("names.csv"), "id,name\n1,one\n2,two\n");
        assertThat(new InProcessCommands("")
                        .run("connect plugin add " + PluginArchive.writeTo(files) + " --plugins "
                                + files.resolve("plugins")))
                .containsPattern("sink +" + FileSink.class.getName() + " +7");
        followAudit();
        startWorker();
        startWorker();
    }

    private static String address(String listener) {
        return InProcessCommands.address(broker, listener);
    }

    private static void followAudit() {
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                AUDIT.add(event.getFormattedMessage().replace('"', '\''));
            }
        };
        appender.start();
        var logger = (Logger) LoggerFactory.getLogger(AccessFilter.AUDIT_LOGGER);
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
    }

    private static void startWorker() throws IOException {
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Path config = Files.writeString(
                files.resolve("connect.properties"), "offset.flush.interval.ms=200\nheartbeat.interval.ms=200\n");
        String[] arguments = new InProcessCommands("--timeout 60")
                .arguments(
                        "connect --client-config %1$s/worker.properties --plugins %1$s/plugins --secrets %1$s/secrets --query-files %1$s/tables"
                                .formatted(files),
                        "--config=" + config,
                        "--listen=127.0.0.1:" + port);
        var output = new StringWriter();
        Thread worker = Thread.ofPlatform()
                .daemon()
                .start(() -> Main.run(arguments, new PrintWriter(output), new PrintWriter(output)));
        WORKERS.add(worker);
        PORTS.add(port);
        eventually(() -> assertThat(output.toString()).isNotEmpty());
        assertThat(output.toString()).contains("has joined the group millrace-connect");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        for (Thread worker : WORKERS.reversed()) {
            worker.interrupt();
            worker.join();
        }
        broker.close();
    }

    private static String sink(String name, String... more) throws IOException {
        ObjectNode config = JSON.createObjectNode()
                .put("connector.class", "FileSink")
                .put("topics", name)
                .put("value.converter", "org.apache.kafka.connect.storage.StringConverter")
                .put("file", files.resolve(name + "/out").toString());
        for (int i = 0; i < more.length; i += 2) {
            config.put(more[i], more[i + 1]);
        }
        return Files.writeString(
                        files.resolve(name + ".json"),
                        JSON.createObjectNode()
                                .put("name", name)
                                .set("config", config)
                                .toString())
                .toString();
    }

    private static Path target(String name) throws IOException {
        return Files.createDirectories(files.resolve(name)).resolve("out");
    }

    private static void produce(String topic, String... lines) throws IOException {
        root.run("produce " + topic + " --file " + Files.write(Files.createTempFile(files, "in", ""), List.of(lines)));
    }

    private static JsonNode describe(String name) {
        try {
            return JSON.readTree(root.run("connector describe --json " + name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static HttpResponse<String> rest(int worker, String user, String request, String body, String... headers)
            throws Exception {
        String[] line = request.split(" ", 2);
        var builder = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PORTS.get(worker) + line[1]))
                .method(line[0], HttpRequest.BodyPublishers.ofString(body))
                .header("Content-Type", "application/json");
        if (!user.isEmpty()) {
            String login = user.contains(":") ? user : user + ':' + user + "-password";
            builder.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(Utils.utf8(login)));
        }
        return HTTP.send(
                (headers.length == 0 ? builder : builder.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String get(Optional<InetSocketAddress> port, String path) {
        URI uri = URI.create("http://127.0.0.1:" + port.orElseThrow().getPort() + path);
        return HTTP.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    private static HttpResponse<String> post(String change, Map<String, Object> body) throws Exception {
        URI uri = URI.create("http://127.0.0.1:"
                + broker.consoleAddress().join().orElseThrow().getPort() + "/api/" + change);
        return HTTP.send(
                HttpRequest.newBuilder(uri)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** The metrics of both workers, as a user who may only describe the cluster gets them. */
    private static String workerMetrics() {
        return assertDoesNotThrow(
                () -> scrape(0, "ann").body() + scrape(1, "ann").body());
    }

    private static HttpResponse<String> scrape(int worker, String user) throws Exception {
        return rest(worker, user, "GET /metrics", "", "Accept", "text/plain;version=0.0.4;q=0.5,*/*;q=0.1");
    }

    @Test
    void commitsAFilteredTombstoneAtTheEndOfAPartition() throws Exception {
        Path out = target("tidy");
        root.run("topic create tidy --partitions 1");
        Map<String, Object> client = Map.of("bootstrap.servers", address("PLAINTEXT"));
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("tidy", "1", "a")).get();
            producer.send(new ProducerRecord<>("tidy", "1", null)).get();
        }
        root.run("connector create " + sink("tidy", "key.converter", "org.apache.kafka.connect.storage.StringConverter")
                + " --set transforms=drop --set transforms.drop.type=org.apache.kafka.connect.transforms.Filter"
                + " --set transforms.drop.predicate=gone --set predicates=gone"
                + " --set predicates.gone.type=org.apache.kafka.connect.transforms.predicates.RecordIsTombstone");

        eventually(() -> assertThat(root.run("connector offsets --json tidy")).contains("\"kafka_offset\":2"));
        eventually(() -> assertThat(describe("tidy").path("lag").asLong(-1)).isZero());
        assertThat(describe("tidy").path("state").asText()).isEqualTo("running");
        assertThat(out).content().hasLineCount(1);
        assertThat(workerMetrics())
                .containsOnlyOnce("millrace_worker_connector_state{connector=\"tidy\",state=\"running\"")
                .containsOnlyOnce("millrace_worker_task_state{connector=\"tidy\",state=\"running\",task=\"0\"")
                .contains("task_records_read_total{connector=\"tidy\",task=\"0\",workers=\"millrace-connect\"} 2.0");

        root.run("connector stop tidy");
        eventually(() -> assertThat(root.run("group describe connect-tidy")).containsIgnoringCase("empty"));
        try (Admin admin = Admin.create(client)) {
            admin.createPartitions(Map.of("tidy", NewPartitions.increaseTo(2)))
                    .all()
                    .get();
        }
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("tidy", 1, "2", "b")).get();
        }
        eventually(() -> assertThat(describe("tidy").path("lag").asLong())
                .as("without a commit in the partition")
                .isOne());
        root.run("connector delete tidy");
    }

    @Test
    void servesMetricsOnlyToUsersWhoMayDescribeTheCluster() throws Exception {
        assertThat(scrape(0, "").statusCode()).isEqualTo(401);
        assertThat(scrape(0, "worker").body()).contains("403", "needs the operation DESCRIBE on the cluster");
        assertThat(scrape(0, "ann").headers().firstValue("Content-Type").orElseThrow())
                .contains("text/plain", "version=0.0.4");
    }

    @Test
    void consoleValidatesCreatesAndEditsAConnectorWithoutLosingItsPassword() throws Exception {
        Path out = target("formed");
        root.run("topic create formed");
        assertThat(get(broker.consoleAddress().join(), "/api/connector-classes?workers=millrace-connect"))
                .contains(FileSink.class.getName());
        var config =
                (ObjectNode) JSON.readTree(new File(sink("formed", "name", "formed", "pin", PIN, "commits", "maybe")))
                        .path("config");
        Map<String, Object> request = Map.of("workers", "millrace-connect", "name", "formed", "config", config);

        String validated = post("validate-connector", request).body();
        assertThat(validated).contains("\"isSecret\":true").doesNotContain(PIN);
        assertThat(JSON.readTree(validated).path("settings"))
                .filteredOn(setting -> !setting.path("errors").isEmpty())
                .extracting(setting -> setting.path("key").asText())
                .containsExactly("commits");
        assertThat(post("create-connector", request).body()).contains("error", "commits");

        config.remove("commits");
        assertThat(post("create-connector", request).body()).isEqualTo("{}");
        assertThat(post("create-connector", request).body()).contains("already exists");
        config.put("pin", "[hidden]2");
        assertThat(post("configure-connector", request).body()).contains("Write the secret instead");
        config.put("pin", "[hidden]").put("file", out + "2");
        assertThat(post("validate-connector", request).statusCode()).isEqualTo(200);
        assertThat(post("configure-connector", request).body()).isEqualTo("{}");

        eventually(() -> {
            assertDoesNotThrow(() -> produce("formed", "d")); // the task may still have the first file
            assertThat(Path.of(out + "2")).exists().content().startsWith("d " + PIN);
        });
        root.run("connector delete formed");
    }

    @Test
    void sendsTheBacklogOfAPausedSinkToItsNewDestination() throws Exception {
        Path old = target("moved");
        Path next = old.resolveSibling("next");
        root.run("topic create moved");
        String file = sink("moved", "pin", PIN);
        root.run("connector create " + file);
        root.run("connector pause moved");
        produce("moved", "a", "b");
        root.run(ExitCode.USAGE, "connector create --replace --set commits=maybe " + file);
        assertThat(root.run("connector create --replace --set file=" + next + ' ' + file))
                .contains("paused");
        assertThat(describe("moved").path("tasks")).isEmpty();
        root.run("connector resume moved");
        eventually(() -> assertThat(next).exists().content().hasLineCount(2));
        assertThat(old).doesNotExist();
        assertThat(root.run("cluster changes"))
                .contains("file: " + old + " -> " + next, "pin was set")
                .doesNotContain(PIN);
        assertThat(post("delete-connector", Map.of("workers", "millrace-connect", "name", "moved"))
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void restartsAFailedSinkAndShowsItsStateEverywhereWithoutItsPassword() throws Exception {
        root.run("topic create flaky");
        assertThat(root.run("connector create " + sink("flaky", "pin", PIN, "tasks.max", "2")))
                .isEqualTo("Connector 'flaky' is running.\n");
        assertThat(describe("flaky").findValuesAsText("worker"))
                .doesNotHaveDuplicates()
                .hasSize(2);

        produce("flaky", "a");
        eventually(() -> assertThat(root.run("connector list"))
                .containsPattern("flaky +sink +failed .*The target is down for \\[hidden]"));
        assertThat(root.run(ExitCode.FAILED, "doctor"))
                .contains("Connector flaky (failed): The target is down")
                .doesNotContain(PIN);
        eventually(() -> assertThat(get(broker.metricsAddress(), "/metrics"))
                .contains("millrace_connector_problem{connector=\"flaky\",workers=\"millrace-connect\"} 1.0"));
        assertThat(get(broker.consoleAddress().join(), "/api/connectors"))
                .contains("\"state\":\"failed\"")
                .doesNotContain(PIN);
        assertThat(get(broker.consoleAddress().join(), "/api/overview")).contains("Connector flaky (failed)");
        for (String page : List.of("", "/status", "/config", "/tasks")) {
            assertThat(rest(1, "root", "GET /connectors/flaky" + page, "").body())
                    .contains("flaky")
                    .doesNotContain(PIN);
        }
        assertThat(rest(0, "root", "GET /connectors?expand=info&expand=status", "")
                        .body())
                .contains("[hidden]")
                .doesNotContain(PIN);

        Path out = target("flaky");
        eventually(() -> assertThat(out).hasContent("a " + PIN));
        eventually(() -> assertThat(describe("flaky").path("lag").asLong(-1)).isZero());
        // The other task can take over the partition and write the record before the failed one restarts.
        eventually(() -> assertThat(describe("flaky").path("restarts").asInt()).isPositive());

        eventually(() -> assertThat(workerMetrics())
                .containsPattern("millrace_worker_connector_restarts_total\\{connector=\"flaky\".*} [1-9]"));

        root.run("connector delete flaky");
        assertThat(root.run(ExitCode.NOT_FOUND, "connector restart flaky")).contains("does not exist");
    }

    @Test
    void leavesASinkFailedThatFailsAgainAtTheSameRecord() throws Exception {
        Path out = target("poison");
        root.run("topic create poison --partitions 1");
        assertThat(root.run(ExitCode.USAGE, "connector create " + sink("poison", "millrace.auto.restart", "no")))
                .contains("millrace.auto.restart must be true or false");
        root.run("connector create " + sink("poison"));
        produce("poison", "good", "bad");

        eventually(() -> assertThat(describe("poison").path("nextStep").asText())
                .contains("do not restart it, because task 0 has failed again"));
        assertThat(Files.readAllLines(out))
                .hasSizeBetween(1, describe("poison").path("restarts").asInt() + 1);
        root.run("connector delete poison");
    }

    /** The stored status is from a worker of a group that the brokers have deleted since, so it has a higher generation. */
    @Test
    void restartsATaskThatFailsAtItsStartAfterTheGenerationsHaveBegunAgain() throws Exception {
        Path needed = files.resolve("needed");
        root.run("topic create late");
        Map<String, Object> client = Map.of("bootstrap.servers", address("PLAINTEXT"));
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            String status = "{\"state\":\"UNASSIGNED\",\"worker_id\":\"gone:8083\",\"generation\":1000}";
            producer.send(new ProducerRecord<>("__millrace_connect_status", "status-task-late-0", status))
                    .get();
        }

        assertThat(root.run(ExitCode.FAILED, "connector create " + sink("late", "needs", needed.toString())))
                .contains("(failed): Cannot start without");
        eventually(() -> assertThat(workerMetrics()).contains("worker_task_state{connector=\"late\",state=\"failed\""));
        Files.createFile(needed);
        eventually(
                () -> assertThat(describe("late").path("runningTasks").asInt()).isEqualTo(1));
        root.run("connector delete late");
    }

    @Test
    void runsASourceAsAUserOfItsOwnWithTheAclsThatTheRefusalNames() throws Exception {
        root.run("topic create own");
        Path input = Files.writeString(files.resolve("own.txt"), "by ann");
        String login = ScramLoginModule.class.getName() + " required username=\"ann\" password=\"ann-password\";";
        String create = "connector create "
                + sink(
                        "own",
                        "connector.class",
                        "FileSource",
                        "file",
                        input.toString(),
                        "producer.override.sasl.jaas.config",
                        login);
        assertThat(root.run(ExitCode.USAGE, create)).contains("offsets.storage.topic", "'millrace-connect-own-*'");

        root.run("acl add --user ann --all --transactional-id millrace-connect-own-*");
        root.run(create + " --set offsets.storage.topic=own.offsets");

        eventually(() -> assertThat(root.run("consume own --until-end -X isolation.level=read_committed"))
                .contains("by ann"));
        root.run("connector delete own");
    }

    @Test
    void stopsASinkAndRepeatsItsTopicAfterAReset() throws Exception {
        Path out = target("again");
        root.run("topic create again --partitions 1");
        root.run("connector create " + sink("again"));
        produce("again", "a");
        eventually(() -> assertThat(root.run("connector offsets --json again"))
                .contains("\"kafka_topic\":\"again\"", "\"offset\":{\"kafka_offset\":1}"));
        assertThat(ann.run(ExitCode.FAILED, "connector offsets again")).contains("DESCRIBE_CONFIGS");
        assertThat(root.run(ExitCode.FAILED, "connector reset again")).contains("millrace connector stop again");

        assertThat(root.run("connector stop again")).contains("is stopped");
        for (String command : List.of("connector reset again", "connector delete again")) {
            assertThat(root.run(command + " --dry-run")).contains("This deletes", "Nothing was changed");
            root.onTerminal("n\n", ExitCode.FAILED, command);
        }
        assertThat(root.run("connector offsets again")).contains("kafka_offset");
        root.run("connector reset again");
        assertThat(root.run("connector offsets again")).contains("no committed offsets");
        root.run("connector resume again");

        eventually(() -> assertThat(out).content().hasLineCount(2));
        root.run("connector delete again");
    }

    @Test
    void createAndResumeReportAnUnreadableRecordUntilItIsSkipped() throws Exception {
        target("junk");
        root.run("topic create junk --partitions 1");
        produce("junk", "no schema id");
        String create = "connector create "
                + sink("junk", "value.converter", "MillraceJsonSchemaConverter", "millrace.auto.restart", "false");

        assertThat(root.run(ExitCode.FAILED, create)).contains("does not start with a schema id");
        root.run("connector stop junk");
        assertThat(root.run(ExitCode.FAILED, "connector resume junk")).contains("does not start with a schema id");

        root.run("connector stop junk");
        root.run("group reset connect-junk --topic junk --from 1");
        assertThat(root.run("connector resume junk")).contains("is running");
        root.run("connector delete junk");
    }

    @Test
    void countsTheSkippedRecordsAndDeadLettersOfASink() throws Exception {
        target("lossy");
        root.run("topic create lossy");
        root.run("connector create " + sink("lossy", "value.converter", "org.apache.kafka.connect.json.JsonConverter")
                + " --set value.converter.schemas.enable=false --set errors.tolerance=all --set errors.deadletterqueue.topic.name=lossy.dead"
                + " --set errors.deadletterqueue.topic.replication.factor=-1"
                + " --set consumer.override.group.protocol=consumer"); // it refuses a session timeout
        produce("lossy", "no JSON", "nor this");

        eventually(() -> assertThat(root.run("connector list"))
                .containsPattern("lossy +sink +running .*Skipped records: 2\\. Dead letters: 2\\."));
        assertThat(describe("lossy").path("skippedRecords").asLong()).isEqualTo(2);
        assertThat(get(broker.consoleAddress().join(), "/api/connectors")).contains("\"deadLetters\":2");
        eventually(() -> assertThat(get(broker.metricsAddress(), "/metrics"))
                .contains("millrace_connector_dead_letters{connector=\"lossy\",workers=\"millrace-connect\"} 2.0"));
        produce("lossy", "1");
        String labels = "_total{connector=\"lossy\",task=\"0\",workers=\"millrace-connect\"} ";
        eventually(() -> assertThat(workerMetrics())
                .contains(
                        "task_records_read" + labels + "3.0",
                        "task_records_written" + labels + "1.0",
                        "task_errors" + labels + "2.0",
                        "task_skipped_records" + labels + "2.0",
                        "task_dead_letters" + labels + "2.0",
                        "task_dead_letter_failures" + labels + "0.0"));
        root.run("connector delete lossy");
        eventually(() -> assertThat(workerMetrics()).doesNotContain("lossy"));
    }

    /** The second worker is not the leader, so its requests travel through the cluster. */
    @Test
    void keepsAHiddenPasswordThatIsWrittenBack() throws Exception {
        Path out = target("kept");
        root.run("topic create kept");
        String url = "jdbc:x://db/shop?password=in-the-url&ssl=true";
        var created =
                rest(1, "root", "POST /connectors", Files.readString(Path.of(sink("kept", "pin", PIN, "url", url))));
        assertThat(created.statusCode()).as(created.body()).isEqualTo(201);
        assertThat(created.body()).contains("password=[hidden]&ssl=true").doesNotContain(PIN, "in-the-url");
        assertThat(AUDIT)
                .anyMatch(
                        line -> line.contains(
                                "'principal':'User:root','operation':'POST /connectors','resource':'connector kept','result':'ok'"));

        String shown = JSON.readTree(created.body()).path("config").toString();
        eventually(() -> assertThat(describe("kept").path("state").asText()).isEqualTo("running"));
        assertThat(rest(1, "root", "PUT /connectors/kept/config", shown.replace("{", "{\"new\":\"1\","))
                        .statusCode())
                .isEqualTo(200);
        assertThat(rest(0, "root", "PUT /connectors/kept/config", shown.replace("db/shop", "other/shop"))
                        .body())
                .contains("Write the secret instead");
        Path described = Files.writeString(
                files.resolve("described.json"), describe("kept").toString().replace("\"new\"", "\"newer\""));
        root.run("connector create --replace " + described);
        assertThat(root.run(ExitCode.USAGE, "connector create --set name=copy " + described))
                .contains("Write the secret instead");

        assertThat(root.run("connector pause kept")).contains("is paused");
        assertThat(root.run("connector resume kept")).contains("is running");
        root.run("connector restart kept");
        produce("kept", "b");
        eventually(() -> assertThat(out).content().startsWith("b " + PIN));
    }

    @Test
    void findsASinkThatCommitsNothingAndTakesOnlyAllowedSecrets() throws Exception {
        Path out = target("stuck");
        root.run("topic create stuck");
        String allowed = "${file:" + files.resolve("secrets/db.properties") + ":pin}";
        for (String forbidden : List.of(
                "${env:PATH}", "${file:" + files.resolve("secrets/../root.properties") + ":sasl.jaas.config}")) {
            assertThat(root.run(ExitCode.USAGE, "connector create " + sink("stuck", "pin", forbidden)))
                    .contains("has no secret " + forbidden);
        }
        assertThat(root.run(ExitCode.USAGE, "connector create " + sink("stuck", "config.providers", "own")))
                .contains("cannot set config.providers");
        String validated = rest(
                        0,
                        "root",
                        "PUT /connector-plugins/FileSink/config/validate",
                        JSON.readTree(new File(sink("stuck", "file", allowed)))
                                .path("config")
                                .toString())
                .body();
        assertThat(validated).contains(allowed).doesNotContain("from-a-file");

        root.run("connector create " + sink("stuck", "pin", allowed, "commits", "false", "millrace.stall.ms", "1000"));
        produce("stuck", "c");

        eventually(() -> assertThat(out).hasContent("c from-a-file"));
        eventually(() ->
                assertThat(root.run("connector describe stuck")).contains("stalled", "without a commit", allowed));
        root.run("connector delete stuck");
    }

    @Test
    void countsTheLagOfASinkWithoutOffsetsUnlessItStartsAtTheEnd() throws Exception {
        root.run("topic create at-end rewound");
        target("at-end");
        target("rewound");
        produce("at-end", "a");
        root.run("connector create "
                + sink(
                        "at-end",
                        "consumer.override.auto.offset.reset",
                        "latest",
                        "commits",
                        "false",
                        "millrace.stall.ms",
                        "1"));
        produce("rewound", "a");
        root.run("connector create " + sink("rewound"));
        eventually(() -> assertThat(root.run("connector list")).containsPattern("rewound +sink +running"));

        root.run("connector stop rewound");
        eventually(() -> root.run("connector reset rewound"));

        eventually(() -> assertThat(root.run("connector list"))
                .containsPattern("rewound +sink +stopped +\\S+ +1\\b")
                .containsPattern("at-end +sink +running"));
        assertThat(root.run(ExitCode.FAILED, "group describe millrace-connect")).contains("millrace connector list");
        produce("at-end", "b");
        eventually(() -> assertThat(root.run("connector list")).containsPattern("at-end +sink +stalled"));
        root.run("connector delete at-end");
        root.run("connector delete rewound");
    }

    /** Each worker has a task, so the leader also learns of the other one. */
    @Test
    void findsASourceThatRetriesOrCannotWrite() throws Exception {
        Path input = files.resolve("lines.txt");
        Path config = Files.write(
                files.resolve("lines.PROPERTIES"),
                List.of(
                        "name=lines",
                        "connector.class=FileSource ",
                        "tasks.max=2",
                        "millrace.stall.ms=1000",
                        "password=" + PIN,
                        "file=" + input));
        var ignored = new PrintWriter(new StringWriter());
        Main.run(
                root.arguments("connector create " + config), ignored, ignored); // it may return before the first error

        eventually(() -> assertThat(describe("lines").findValuesAsText("state"))
                .containsExactly("retrying", "retrying", "retrying"));
        assertThat(describe("lines").findValuesAsText("worker")).doesNotHaveDuplicates();
        assertThat(root.run(ExitCode.FAILED, "doctor"))
                .contains("Connector lines (retrying): Cannot read with [hidden]")
                .doesNotContain(PIN);

        Files.writeString(input, "a");
        eventually(() ->
                assertThat(root.run("connector list")).containsPattern("lines +source +stalled .*unable to write"));

        root.run("topic create lines");
        eventually(() -> assertThat(root.run("connector list")).containsPattern("lines +source +running +2/2"));
        root.run("connector delete lines");
    }

    @Test
    void changesTheLevelOfALoggerOnOneWorkerOrOnAll() throws Exception {
        assertThat(rest(0, "root", "PUT /admin/loggers/shop", "{\"level\":\"DEBUG\"}")
                        .body())
                .isEqualTo("[\"shop\"]");
        assertThat(rest(0, "root", "GET /admin/loggers/shop", "").body()).contains("\"level\":\"DEBUG\"");
        assertThat(rest(0, "root", "PUT /admin/loggers/shop", "{\"level\":\"LOUD\"}")
                        .body())
                .contains("400", "LOUD");

        assertThat(rest(1, "root", "PUT /admin/loggers/shop?scope=cluster", "{\"level\":\"TRACE\"}")
                        .statusCode())
                .isEqualTo(204);
        eventually(() ->
                assertThat(LoggerFactory.getLogger("shop").isTraceEnabled()).isTrue());
    }

    @Test
    void acceptsTheTokensThatTheClusterAccepts() throws Exception {
        long expiryMs = System.currentTimeMillis() + 600_000;
        String valid = "Bearer " + TokenLogins.token("ann", expiryMs, List.of());
        String expired = "Bearer " + TokenLogins.token("ann", 1_000, List.of());

        assertThat(rest(0, "", "GET /connectors", "", "Authorization", valid).statusCode())
                .isEqualTo(200);
        assertThat(rest(0, "", "DELETE /connectors/any", "", "Authorization", valid)
                        .statusCode())
                .isEqualTo(403);
        assertThat(AUDIT).anyMatch(line -> line.contains("'event':'denied','principal':'Token:ann'"));
        assertThat(rest(0, "", "GET /connectors", "", "Authorization", expired).body())
                .contains("401", "refused the token");
        assertThat(rest(0, "", "GET /connectors", "", "Authorization", "Bearer a.bcde.f")
                        .body())
                .contains("401", "JSON Web Token");
    }

    @Test
    void explainsConfigurationsThatItRefuses() throws Exception {
        assertThat(root.run(ExitCode.USAGE, "connector create " + sink("bad", "connector.class", "NoSuchSink")))
                .contains(
                        "no connector class NoSuchSink",
                        "millrace connect plugin add",
                        FileSink.class.getName(),
                        "MirrorSourceConnector");
        assertThat(root.run(ExitCode.USAGE, "connector create --set commits=maybe " + sink("bad")))
                .contains("commits")
                .doesNotContain("endpoint");
        assertThat(root.run(
                        ExitCode.USAGE,
                        "connector create " + sink("bad", "connector.class", "FileSource", "errors.tolerance", "all")))
                .contains("errors.tolerance=all cannot skip");
        Path broken = Files.writeString(files.resolve("broken.json"), "{\"pin\": " + PIN + '}');
        assertThat(root.run(ExitCode.USAGE, "connector create " + broken))
                .contains("not valid JSON in line 1")
                .doesNotContain("s3cr3t");
        assertThat(root.run(ExitCode.FAILED, "connector create --workers others " + sink("bad")))
                .contains("No worker of the group others");
    }

    @Test
    void onlyAdministratorsChangeConnectors() throws Exception {
        String body = Files.readString(Path.of(sink("forbidden")));
        assertThat(rest(0, "", "GET /connectors", "").headers().firstValue("WWW-Authenticate"))
                .isPresent();
        assertThat(rest(0, "root:wrong", "GET /connectors", "").statusCode()).isEqualTo(401);
        assertThat(rest(0, "", "GET /health", "").statusCode()).isNotIn(401, 403);
        assertThat(rest(0, "ann", "GET /connectors?expand=status", "").statusCode())
                .isEqualTo(200);
        assertThat(rest(0, "ann", "GET /connectors?expand=info", "").statusCode())
                .isEqualTo(403);
        assertThat(rest(0, "ann", "POST /connectors", body).body())
                .contains("User:ann needs the operation ALTER on the cluster");
        assertThat(rest(0, "ann", "PUT /admin/loggers/root", "{\"level\":\"DEBUG\"}")
                        .statusCode())
                .isEqualTo(403);
        assertThat(AUDIT)
                .anyMatch(line ->
                        line.contains("'event':'denied','principal':'User:ann','operation':'POST /connectors'"));
        assertThat(rest(0, "", "POST /connectors/any/tasks", "[]").body()).contains("missing required signature");
        assertThat(rest(0, "root", "POST /connectors", body, "Origin", "https://example.com")
                        .statusCode())
                .isEqualTo(403);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), PORTS.getFirst())) {
            socket.getOutputStream()
                    .write(
                            Utils.utf8(
                                    "GET /health HTTP/1.1\r\nHost: example.com\r\nUser-Agent: Mozilla/5.0\r\nConnection: close\r\n\r\n"));
            assertThat(Utils.utf8(socket.getInputStream().readAllBytes())).startsWith("HTTP/1.1 403");
        }

        ann.run("connector list");
        assertThat(ann.run(ExitCode.FAILED, "connector create " + sink("forbidden")))
                .contains("needs the operation ALTER");
        assertThat(ann.run(ExitCode.FAILED, "consume --until-end __millrace_connect_configs"))
                .contains("Not authorized");
    }

    @Test
    void runsPausesAndReplacesASubmittedQuery() throws Exception {
        root.run("topic create ids unread");
        produce("unread", "no part of the lag");
        produce("ids", "{\"id\":1}");
        String submit = "sql --submit --into names --group names";
        assertThat(root.run(
                        ExitCode.USAGE,
                        submit,
                        "SELECT content FROM ids, read_text('" + files.resolve("tables/../root.properties") + "')"))
                .contains("--query-files");
        assertThat(root.run(
                        submit,
                        "SELECT name FROM ids JOIN '" + files.resolve("tables/names.csv") + "' n ON n.id = value.id"))
                .contains("Submitted the query as connector 'sql-names'");
        Supplier<String> rows = () -> root.run("consume names --until-end -X isolation.level=read_committed");
        assertThat(root.run("topic list")).contains("names");
        eventually(() -> assertThat(rows.get()).isEqualTo("{\"name\":\"one\"}\n"));

        assertThat(root.run(submit, "SELECT value.id * 10 AS n FROM ids")).contains("Replaced the query");
        root.run("connector pause sql-names");
        eventually(() -> assertThat(ProcessHandle.current()
                        .children()
                        .filter(child -> child.info().commandLine().orElse("").contains("-Xmx384m")))
                .isEmpty());
        produce("ids", "{\"id\":2}");
        eventually(() -> assertThat(describe("sql-names").path("lag").asLong()).isEqualTo(1));

        root.run("connector resume sql-names");
        eventually(() -> assertThat(rows.get()).isEqualTo("{\"name\":\"one\"}\n{\"n\":20}\n"));
    }
}
